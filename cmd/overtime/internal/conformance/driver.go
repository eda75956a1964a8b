package conformance

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/textfile"
)

// taskVariable is the environment variable that carries a driver's task.
const taskVariable = "CONFORMANCE_TASK"

// task tells a driver where to play.
type task struct {
	URL     string `json:"url,omitempty"`
	Token   string `json:"token,omitempty"`
	Server  string `json:"server,omitempty"` // instead of URL and Token: enter through quickplay
	CA      string `json:"ca,omitempty"`     // file with the certificate to trust
	Feature string `json:"feature,omitempty"`
	FPS     int    `json:"fps,omitempty"` // with the feature shots

	Texts [][]rune `json:"texts,omitempty"` // with the feature unicode

	ClientVersion uint32 `json:"client_version,omitempty"`
	MatchName     string `json:"match_name,omitempty"` // with Server: enter this match instead of any

	Guest  string   `json:"guest,omitempty"`  // with MatchName: the player's token
	Rejoin []string `json:"rejoin,omitempty"` // and the games whose seats win

	// With Server and the feature pending.
	Match  string `json:"match_id,omitempty"` // join this match instead of any
	Queue  string `json:"queue,omitempty"`    // or enter this queue
	Folder string `json:"folder,omitempty"`   // where the client stores its player
	Unused int    `json:"unused,omitempty"`   // places to get and drop first; one more follows the welcome
}

// The controls that every driver sends.
var wantAxes = [game.NumAxes]int16{16384, -32767, 1, -2}

const wantButtons = 0x8001

// event is a line that a driver prints. Which fields are set depends on Event.
type event struct {
	Event    string   `json:"event"`
	Features []string `json:"features,omitempty"` // ready
	Player   uint32   `json:"player,omitempty"`   // welcome
	Tick     uint32   `json:"tick,omitempty"`     // frame
	Rows     []row    `json:"rows,omitempty"`     // frame, draw, state, message
	ID       uint32   `json:"id,omitempty"`       // added, changed, removed
	Kind     uint8    `json:"kind,omitempty"`     // message
	Text     string   `json:"text,omitempty"`     // message, status, answered
	Members  []member `json:"members,omitempty"`  // roster
	Phase    string   `json:"phase,omitempty"`    // status
	Code     int      `json:"code,omitempty"`     // status

	Match       string `json:"match_id,omitempty"`     // moved, welcome
	Game        string `json:"game,omitempty"`         // moved
	GameVersion uint32 `json:"game_version,omitempty"` // welcome
	Outdated    bool   `json:"outdated,omitempty"`     // status

	State map[string]any `json:"state,omitempty"` // tree, tree-draw, typed-rows
	Path  string         `json:"path,omitempty"`  // tree-add, tree-remove, tree-change
	Key   any            `json:"key,omitempty"`
	Value any            `json:"value,omitempty"`
	Old   any            `json:"old,omitempty"`

	Time game.Time `json:"time,omitempty"` // time, step

	at time.Time // when it was read
}

type row struct {
	ID     uint32 `json:"id"`
	Kind   string `json:"kind"`
	Values []any  `json:"values"` // float64, or string for a text field
}

type member struct {
	Number uint32 `json:"number"`
	Name   string `json:"name"`
	Team   uint32 `json:"team"`
	Online bool   `json:"online"`
}

// number returns a numeric field, 0 if there is none.
func (r row) number(i int) (v float64) {
	if i < len(r.Values) {
		v, _ = r.Values[i].(float64)
	}
	return v
}

// text returns a text field, "" if there is none.
func (r row) text(i int) (s string) {
	if i < len(r.Values) {
		s, _ = r.Values[i].(string)
	}
	return s
}

// rows returns the event's rows of a kind.
func (e event) rows(kind string) []row {
	return slices.DeleteFunc(slices.Clone(e.Rows), func(r row) bool { return r.Kind != kind })
}

// driver is a running driver process. Its fields are guarded by the trial's mutex; methods that do not wait expect the
// caller to hold it.
type driver struct {
	t       *trial
	process *launch.Process
	events  map[string][]event // by name
	all     []event
	output  []string // the last lines, without frames
	exit    string   // how the process ended; empty while it runs
}

const (
	keptLines = 12
	maxEvents = 200_000 // a driver that prints more is in a loop
)

// start starts a driver and waits until it is ready. It skips the scenario if the client lacks the task's feature.
func (t *trial) start(job task) *driver {
	encoded, err := json.Marshal(job)
	t.must(err)
	d := &driver{t: t, events: map[string][]event{}}
	cmd := exec.Command(t.cfg.Driver[0], t.cfg.Driver[1:]...)
	cmd.Env = append(os.Environ(), taskVariable+"="+string(encoded))
	if job.Folder != "" { // for an engine that chooses its folder by itself
		cmd.Env = append(cmd.Env, "XDG_DATA_HOME="+job.Folder)
	}
	stdout, stdoutW := io.Pipe()
	stderr, stderrW := io.Pipe()
	cmd.Stdout, cmd.Stderr = stdoutW, stderrW
	d.process, err = launch.Start(cmd)
	t.must(err)
	t.cleanup(func() { _ = d.process.Kill() })
	read := make(chan struct{})
	t.background.Go(func() { d.read(stdout, true); close(read) })
	t.background.Go(func() { d.read(stderr, false) })
	t.background.Go(func() {
		state := d.process.State()
		stdoutW.Close()
		stderrW.Close()
		<-read
		t.locked(func() { d.exit = state.String() })
	})
	t.driver = d
	ready := d.await("ready", 0, `the driver did not print {"event":"ready"}`)
	if job.Feature != "" && !slices.Contains(ready.Features, job.Feature) {
		t.skip("the client does not have the feature " + job.Feature)
	}
	return d
}

func (d *driver) read(r io.Reader, events bool) {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 16<<20)
	whole := true // a driver that is killed may be in the middle of a line
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		whole = bytes.IndexByte(data, '\n') >= 0
		return bufio.ScanLines(data, atEOF)
	})
	for lines.Scan() {
		text, _ := textfile.Decode(lines.Bytes()) // a banner may be anything, and the scenarios compare texts
		line := strings.TrimSpace(string(text))
		e := event{at: time.Now()}
		var err error
		if events && strings.HasPrefix(line, "{") { // engines print banners too
			err = json.Unmarshal([]byte(line), &e)
		}
		d.t.locked(func() {
			switch {
			case err != nil && !whole:
			case err != nil:
				d.t.notice("the driver printed an invalid event (%v): %.200s", err, line)
			case len(d.all) == maxEvents:
				d.t.notice("the driver printed more than %d events", maxEvents)
			case e.Event != "":
				d.all, d.events[e.Event] = append(d.all, e), append(d.events[e.Event], e)
			}
			frequent := slices.Contains([]string{"frame", "draw", "state", "time", "step"}, e.Event) || e.State != nil
			if line != "" && !frequent {
				d.output = append(d.output[max(0, len(d.output)-keptLines+1):], fmt.Sprintf("%.200s", line))
			}
		})
	}
	_, _ = io.Copy(io.Discard, r) // after a line that is too long
}

// checkAlive fails if the process is gone although its client has not ended.
func (d *driver) checkAlive() {
	if _, ended := d.ended(); d.exit != "" && !ended {
		d.t.fail("the driver exited (%s) before its client had ended", d.exit)
	}
}

// ended returns the final status, if there is one.
func (d *driver) ended() (event, bool) {
	e := d.last("status")
	return e, e.Phase == "ended"
}

// lastStatus describes the client's status as an addition to a mistake.
func (d *driver) lastStatus() string {
	if d == nil {
		return ""
	}
	if e := d.last("status"); e.Text != "" || e.Phase == "ended" {
		return fmt.Sprintf(" (its status is %s, code %d, %q)", e.Phase, e.Code, e.Text)
	}
	return ""
}

// last returns the newest event of a name, or the zero event.
func (d *driver) last(name string) event {
	if list := d.events[name]; len(list) > 0 {
		return list[len(list)-1]
	}
	return event{}
}

// messages returns the texts of the reliable messages that begin with prefix.
func (d *driver) messages(prefix string) (texts []string) {
	for _, e := range d.events["message"] {
		if strings.HasPrefix(e.Text, prefix) {
			texts = append(texts, e.Text)
		}
	}
	return texts
}

// await waits for the event of a name with the given index.
func (d *driver) await(name string, index int, mistake string) (e event) {
	d.t.await(mistake, func() bool {
		if len(d.events[name]) > index {
			e = d.events[name][index]
		}
		return e.Event != ""
	})
	return e
}

// awaitFrames waits for n more state frames and returns the last.
func (d *driver) awaitFrames(n int, mistake string) event {
	var have int
	d.t.locked(func() { have = len(d.events["frame"]) })
	return d.await("frame", have+n-1, mistake)
}

func (d *driver) awaitMessage(text, mistake string) {
	d.t.await(mistake, func() bool { return slices.Contains(d.messages(text), text) })
}

// awaitEnd waits for the final status and checks its close code.
func (d *driver) awaitEnd(code int, cause string) (e event) {
	d.t.await("the client did not end after "+cause, func() (ok bool) { e, ok = d.ended(); return ok })
	if e.Code != code {
		d.t.fail("after %s the final status has code %d, want %d", cause, e.Code, code)
	}
	return e
}
