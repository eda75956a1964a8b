package conformance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// The test binary is also the driver of a minimal client, which makes the mistake that its argument names, and a node.
func TestMain(m *testing.M) {
	switch {
	case IsNode():
		fmt.Fprintln(os.Stderr, ServeNode())
	case os.Getenv(taskVariable) != "":
		(&toy{flaw: os.Args[1]}).run()
	default:
		m.Run()
	}
}

func runToy(t *testing.T, flaw string, timeout time.Duration, names ...string) (results []Result) {
	scenarios, err := Select(names)
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{
		Driver: []string{os.Args[0], flaw}, Node: os.Args[:1], Scenarios: scenarios, Parallel: 4, Timeout: timeout,
	}
	Run(t.Context(), cfg, func(r Result) { results = append(results, r) })
	if len(results) != len(scenarios) {
		t.Fatalf("%d results of %d scenarios", len(results), len(scenarios))
	}
	return results
}

var flaws = []struct{ flaw, scenario, mistake string }{
	{"pings early", "hello", "between its hello and the welcome"},
	{"keeps the first token", "resume", `want "fresh-token"`},
	{"repeats messages", "messages", "not delivered exactly once"},
	{"ignores close codes", "close-stop", "reconnected after close code 4000"},
	{"ignores epochs", "old-epoch", "state of an earlier epoch"},
	{"ignores hashes", "wrong-hash", "accepted a frame with a wrong hash"},
	{"keeps channels", "mistakes", "after a resume the first frame of All drops"},
	{"keeps texts", "texts", "does not replace an earlier one"},
	{"trusts offsets", "malformed", "the driver exited"},
	{"numbers from 1", "stale-token", "do not continue from the welcome's number"},
}

func TestBrokenClientsFail(t *testing.T) {
	for _, c := range flaws {
		t.Run(c.flaw, func(t *testing.T) {
			t.Parallel()
			if testing.Short() && (c.flaw == "keeps texts" || c.flaw == "numbers from 1") {
				t.Skip("waits for a timeout")
			}
			r := runToy(t, c.flaw, 5*time.Second, c.scenario)[0]
			if r.Verdict != Failed || !strings.Contains(r.Reason, c.mistake) {
				t.Errorf("%s: %s %q, want a failure with %q", c.scenario, r.Verdict, r.Reason, c.mistake)
			}
		})
	}
}

// Without a flaw the same client passes, so each failure above is due to its flaw.
func TestCorrectClientPasses(t *testing.T) {
	t.Parallel()
	names := []string{"kick"}
	for _, c := range flaws {
		names = append(names, c.scenario)
	}
	for _, r := range runToy(t, "none", 20*time.Second, names...) {
		if r.Verdict != Passed {
			t.Errorf("%s: %s %s\n%s", r.Scenario.Name, r.Verdict, r.Reason, strings.Join(r.Output, "\n"))
		}
	}
}

func TestPageListsEveryScenario(t *testing.T) {
	page, err := os.ReadFile("../../../../netcode/conformance/README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range Scenarios() {
		if !strings.Contains(string(page), "`"+s.Name+"`") {
			t.Errorf("the manual does not list the scenario %s", s.Name)
		}
	}
}

// toy is the least of a client that the scenarios above need.
type toy struct {
	gws.BuiltinEventHandler
	flaw    string
	writer  schema.ClientWriter
	hello   schema.Hello
	welcome schema.Welcome
	state   *delta.State
	bye     schema.Bye
	sample  uint32
	command uint32
}

func emit(e event) { _ = json.NewEncoder(os.Stdout).Encode(e) }

func (c *toy) run() {
	var job task
	_ = json.Unmarshal([]byte(os.Getenv(taskVariable)), &job)
	emit(event{Event: "ready"})
	c.hello = schema.Hello{Version: schema.Version, Token: job.Token}
	for {
		header := http.Header{"Sec-Websocket-Protocol": {schema.Subprotocol}}
		conn, _, err := gws.NewClient(c, &gws.ClientOption{Addr: job.URL, RequestHeader: header})
		if err != nil {
			return
		}
		if c.bye = (schema.Bye{}); c.state != nil {
			c.hello.Tick, c.hello.ViewHash = c.state.Tick(), c.state.Hash()
		}
		send(conn, c.writer.Hello(&c.hello))
		if c.flaw == "pings early" {
			send(conn, c.writer.Ping(1))
		}
		conn.ReadLoop()
		switch code := schema.CloseCode(c.bye.Code); {
		case code == schema.CloseResumeToken:
			c.hello.Resume = ""
		case code.Action() >= schema.ActionLobby && c.flaw != "ignores close codes":
			emit(event{Event: "status", Phase: "ended", Code: int(code), Text: c.bye.Reason})
			return
		}
		emit(event{Event: "status", Phase: "reconnecting"})
	}
}

func send(conn *gws.Conn, b []byte) { _ = conn.WriteMessage(gws.OpcodeBinary, b) }

func (c *toy) OnMessage(conn *gws.Conn, message *gws.Message) {
	m, err := schema.VerifyServer(message.Bytes())
	if c.flaw == "trusts offsets" {
		m = *wire.GetRootAsServerMessage(message.Bytes(), 0)
	} else if err != nil {
		return
	}
	if w, ok := schema.ReadWelcome(&m); ok {
		c.enter(conn, w)
	}
	if token, ok := schema.ReadResume(&m); ok && c.flaw != "keeps the first token" {
		c.hello.Resume = token
	}
	if bye, ok := schema.ReadBye(&m); ok {
		c.bye = bye
	}
	for _, text := range schema.AppendTexts(nil, &m) {
		if c.flaw != "keeps texts" || c.state.Text(int32(text.ID)) == "" {
			c.state.SetText(int32(text.ID), text.Text)
		}
	}
	for _, x := range schema.AppendMessages(nil, &m) {
		if x.Number <= c.hello.Message && c.flaw != "repeats messages" {
			continue
		}
		c.hello.Message = max(c.hello.Message, x.Number)
		emit(event{Event: "message", Kind: x.Kind, Text: string(x.Data)})
		if command, ok := strings.CutPrefix(string(x.Data), "command "); ok {
			c.command++
			send(conn, c.writer.Command(c.command, []byte(command)))
		}
	}
	if schema.IsFrame(&m) && c.state != nil {
		c.frame(conn, &m)
	}
}

func (c *toy) enter(conn *gws.Conn, w schema.Welcome) {
	if w.Epoch < c.hello.Epoch && c.flaw != "ignores epochs" {
		c.state = nil
		conn.NetConn().Close()
		return
	}
	if c.state == nil {
		c.state, _ = delta.NewState(delta.KindsFromWire(w.Kinds), int(w.Every))
	}
	if c.flaw != "keeps channels" {
		c.state.Resumed()
	}
	if c.flaw != "numbers from 1" {
		c.sample, c.command = w.Sample, w.Command
	}
	c.welcome, c.hello.Epoch, c.hello.Resume = w, w.Epoch, w.Resume
	emit(event{Event: "welcome", Player: w.Player})
	emit(event{Event: "status", Phase: "playing"})
}

func (c *toy) frame(conn *gws.Conn, m *wire.ServerMessage) {
	result, err := c.state.Apply(m)
	switch {
	case err == delta.ErrHash && c.flaw == "ignores hashes":
		emit(event{Event: "frame", Tick: c.state.Tick() + 1})
	case err != nil:
		send(conn, c.writer.Keyframe())
	case result.Clock:
		e := event{Event: "frame", Tick: result.Tick}
		for k, kind := range c.welcome.Kinds {
			c.state.Each(uint8(k), func(id uint32, values []int32) {
				r := row{id, kind.Name, make([]any, len(values))}
				for i, v := range values {
					if r.Values[i] = v; kind.Fields[i].Text {
						r.Values[i] = c.state.Text(v)
					}
				}
				e.Rows = append(e.Rows, r)
			})
		}
		emit(e)
		c.sample++
		samples := []schema.Sample{{Seq: c.sample, Tick: result.Tick + 2, Axes: wantAxes}}
		send(conn, c.writer.Samples(samples, result.Tick, c.hello.Message))
	}
}
