package conformance

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// nodeScenarios play the drill on real nodes.
var nodeScenarios = []Scenario{
	{Name: "kill", About: "continues on the standby after kill -9 of its node", run: killNode, heavy: true},
	{Name: "freeze", About: "notices a node that hangs and continues on the standby", run: freezeNode, heavy: true},
	{Name: "drain", About: "follows a redirect, and a match that is migrated", run: drainNode, heavy: true},
	{Name: "large-payloads", About: "sends commands and shows texts of 16 KiB, also after a failover (optional)",
		run: largePayloads, heavy: true},
	{Name: "suspend", About: "resumes after the program was suspended for 12 s", run: suspendClient},
	{Name: "play", About: "shows rows, texts and nearby rows; delivers commands and messages once", run: play},
	{Name: "cut", About: "resumes after the connection breaks", run: cutConnection},
	{Name: "pause", About: "stays in a match that an operator pauses", run: pauseMatch},
	{Name: "idle", About: "keeps its connection, ticks and input while nothing changes", run: idleMatch, timed: true},
	{Name: "quickplay", About: "enters a match as a guest through the HTTP API", run: quickplay},
	{Name: "tls", About: "plays over TLS, and refuses an untrusted certificate", run: playTLS},
	{Name: "finish", About: "gets the result when the game finishes", run: finishMatch},
	{Name: "end", About: "gets the result when an operator ends the match", run: endMatch},
	{Name: "kick", About: "stops with the reason when it is kicked", run: kick},
}

// join starts a driver in the match and waits until it plays.
func (r *rig) join(job task) *driver {
	if job.URL == "" {
		job.URL = r.owner.playURL()
	}
	job.Token = r.token("ann")
	d := r.t.start(job)
	d.awaitPlaying("the client did not start to play")
	return d
}

// awaitPlaying waits until frames arrive, commands are echoed and the player has moved.
func (d *driver) awaitPlaying(mistake string) {
	d.awaitFrames(15, mistake+": it reports no state frames")
	var echoes int
	d.t.locked(func() { echoes = len(d.messages("echo ")) })
	d.t.await(mistake+": its commands do not reach the game", func() bool {
		return len(d.messages("echo ")) > echoes+1
	})
	d.t.await(mistake+": its row is missing, or its input does not reach the game in time", func() bool {
		return slices.ContainsFunc(d.last("frame").rows("runner"), func(r row) bool { return r.number(1) != postGap })
	})
}

// awaitWelcome waits for a further welcome after fault has run.
func (d *driver) awaitWelcome(fault func(), mistake string) {
	var before int
	d.t.locked(func() { before = len(d.events["welcome"]) })
	fault()
	d.await("welcome", before, mistake)
	d.awaitPlaying(mistake)
}

// startChatter waits until the player's own rows, texts and messages are in one compressed stream with the shared rows.
func (r *rig) startChatter(d *driver) {
	r.order("chatter")
	d.awaitMessage(chatter(30), "reliable messages stopped when the server began to compress them")
}

// conclude lets the last commands arrive and then checks everything that the driver has printed.
func (r *rig) conclude(d *driver) {
	r.order("quiet")
	d.awaitMessage("quiet", "a reliable message was not delivered")
	r.t.await("a command was lost", func() bool { return len(d.messages("echo ")) >= len(d.messages("command ")) })
	r.t.locked(d.checkDrill)
}

// checkDrill checks the events of a client that has played the drill.
func (d *driver) checkDrill() {
	t := d.t
	for prefix, what := range map[string]string{"command ": "reliable messages", "echo ": "commands"} {
		for i, text := range d.messages(prefix) {
			if want := fmt.Sprint(prefix, i+1); text != want {
				t.fail("%s are not delivered exactly once and in order: got %q, want %q", what, text, want)
			}
		}
	}
	for i, text := range d.messages("chatter ") {
		if text != chatter(i+1) {
			t.fail("compressed messages are not delivered exactly once and in order: got %.20q as number %d", text, i+1)
		}
	}
	player := d.events["welcome"][0].Player
	if last := d.last("welcome").Player; last != player {
		t.fail("the client lost its seat: it was player %d and is now player %d", player, last)
	}
	var tick uint32
	for _, f := range d.events["frame"] {
		if f.Tick < tick {
			t.fail("the state went back from tick %d to %d", tick, f.Tick)
		}
		tick = f.Tick
		d.checkDrillFrame(f, player)
	}
}

// checkDrillFrame checks the rows of a frame.
func (d *driver) checkDrillFrame(f event, player uint32) {
	t := d.t
	boards := f.rows("board")
	if len(boards) != 1 {
		t.fail("tick %d has %d rows of kind board, want 1", f.Tick, len(boards))
	}
	if got, want := boards[0].text(1), boardText(int32(boards[0].number(0))); got != want {
		t.fail("a text field is %q at tick %d, want %q", got, f.Tick, want)
	}
	for _, p := range f.rows("post") {
		if x, y := postPosition(p.ID); p.number(0) != float64(x) || p.number(1) != float64(y) {
			t.fail("nearby row %d is %v at tick %d, want [%d %d]", p.ID, p.Values, f.Tick, x, y)
		}
	}
	own := slices.DeleteFunc(f.rows("runner"), func(r row) bool { return r.number(0) != float64(player) })
	if len(own) == 0 {
		return // the player has not joined yet
	}
	if len(own) > 1 || len(f.rows("secret")) != 1 || len(f.rows("post")) == 0 {
		t.fail("tick %d has %d own runners, %d private rows and %d nearby rows, want 1, 1 and some: "+
			"the rows of all channels must be shown, once each",
			f.Tick, len(own), len(f.rows("secret")), len(f.rows("post")))
	}
}

func play(t *trial) {
	r := t.single(nodeConfig{}, 300) // with more than 255 seats the roster comes as changes
	d := r.join(task{})
	t.await("the roster does not list the player", func() bool {
		members := d.last("roster").Members
		return len(members) == 1 && members[0].Name == "ann" && members[0].Online
	})
	r.order("big")
	d.awaitMessage(strings.Repeat("x", bigMessage), "a reliable message of 16 KiB was not delivered")
	r.startChatter(d)
	d.awaitFrames(45, "state frames stopped")
	r.conclude(d)
}

func quickplay(t *trial) {
	d := t.start(task{Server: t.startNode(nodeConfig{}).Players})
	d.awaitPlaying("the client did not enter a match")
	d.awaitFrames(15, "state frames stopped")
	t.locked(d.checkDrill)
}

func playTLS(t *trial) {
	cert, key := t.certificate()
	r := t.single(nodeConfig{Cert: cert, Key: key}, 0)
	url := strings.Replace(r.owner.playURL(), "127.0.0.1", "localhost", 1)
	d := t.start(task{URL: url, Token: r.token("bob")})
	t.await("the status does not say that the connection failed", func() bool {
		if len(d.events["welcome"]) > 0 {
			t.fail("the client accepted a certificate that it has no reason to trust")
		}
		return d.last("status").Text != ""
	})
	_ = d.process.Kill()
	t.driver = nil
	r.conclude(r.join(task{URL: url, CA: cert}))
}

func cutConnection(t *trial) {
	r := t.single(nodeConfig{}, 0)
	link := t.relay(r.owner)
	d := r.join(task{URL: link.url})
	d.awaitWelcome(link.cut, "the client did not resume after its connection broke")
	for range 3 { // the client may now use the node's own address, so these need not hit
		link.cut()
		d.awaitPlaying("the client did not resume after its connection broke again")
	}
	r.conclude(d)
}

func suspendClient(t *trial) {
	if !launch.CanSuspend {
		t.skip("this system cannot suspend a process")
	}
	r := t.single(nodeConfig{}, 0)
	d := r.join(task{})
	d.awaitWelcome(func() {
		t.must(d.process.Suspend())
		t.pause(12 * time.Second) // the server closes a silent connection after 10 s
		t.must(d.process.Resume())
	}, "the client did not resume after it was suspended")
	r.conclude(d)
}

func pauseMatch(t *trial) {
	r := t.single(nodeConfig{}, 0)
	d := r.join(task{})
	r.do("pause", map[string]any{"paused": true})
	t.pause(3 * time.Second)
	r.do("pause", map[string]any{"paused": false})
	d.awaitPlaying("the client did not continue after a pause")
	r.conclude(d)
}

// idleMatch passes for clients that accept quiet matches, and for those that go on sending their input.
func idleMatch(t *trial) {
	r := t.single(nodeConfig{}, 0)
	d := r.join(task{})
	var before int
	t.locked(func() { before = len(d.events["frame"]) })
	r.order("rest")
	t.pause(8 * time.Second) // several heartbeats
	r.order("wake")
	t.await("a reliable message was not delivered", func() bool { return len(d.messages("rested ")) > 0 })
	t.locked(func() {
		var ticks, pressed int
		_, err := fmt.Sscanf(d.messages("rested ")[0], "rested %d %d", &ticks, &pressed)
		t.must(err)
		switch frames := len(d.events["frame"]) - before; {
		case len(d.events["welcome"]) > 1:
			t.fail("the client took a quiet match for a lost connection")
		case pressed < ticks*9/10:
			t.fail("the game had the player's input in %d of %d ticks", pressed, ticks)
		case frames < ticks/2:
			t.fail("the client reported %d frames in %d ticks; count those that the server leaves out", frames, ticks)
		}
	})
	d.awaitPlaying("the client did not continue after a quiet time")
	r.conclude(d)
}

func finishMatch(t *trial) { awaitResult(t, func(r *rig) { r.order("finish") }) }

func endMatch(t *trial) {
	awaitResult(t, func(r *rig) { r.do("end", map[string]any{"result": map[string]string{"winner": "ann"}}) })
}

func awaitResult(t *trial, end func(*rig)) {
	r := t.single(nodeConfig{}, 0)
	d := r.join(task{})
	end(r)
	d.awaitEnd(int(schema.CloseMatchOver), "the end of the match")
	t.locked(func() {
		// Messages that the game sends in its last tick may follow the result.
		isResult := func(m event) bool { return m.Kind == schema.MessageResult && m.Text == drillResult }
		if !slices.ContainsFunc(d.events["message"], isResult) {
			t.fail("the result was not delivered as a message of kind %d", schema.MessageResult)
		}
	})
}

func kick(t *trial) {
	r := t.single(nodeConfig{}, 0)
	d := r.join(task{})
	r.do("kick", map[string]any{"player": "ann", "reason": "tür zu"})
	if e := d.awaitEnd(int(schema.CloseRemoved), "a kick"); !strings.Contains(e.Text, "tür zu") {
		t.fail("the final status says %q, want the server's reason %q", e.Text, "tür zu")
	}
}

// protected waits until the match has a standby and returns the id of the node that hosts it.
func (r *rig) protected(d *driver) (owner string) {
	r.retry(func() error {
		var m struct {
			Owner     string
			Protected bool
		}
		if err := r.request(r.owner, "matches/"+r.match, nil, &m); err != nil {
			return err
		}
		if owner = m.Owner; !m.Protected {
			return errors.New("the match has no standby")
		}
		return nil
	})
	d.awaitFrames(30, "state frames stopped") // meanwhile the client is told about the standby
	return owner
}

func killNode(t *trial) {
	r := t.cluster(nodeConfig{})
	d := r.join(task{})
	r.protected(d)
	d.awaitWelcome(func() {
		_ = r.owner.Kill()
		r.owner.down = true
	}, "the client did not continue on the standby after its node was killed")
	r.conclude(d)
}

func largePayloads(t *trial) {
	r := t.cluster(nodeConfig{Large: true})
	d := r.join(task{Feature: "large-payloads"})
	r.protected(d)
	r.conclude(d) // no other commands follow
	var want []string
	exchange := func(when string) {
		r.order("large")
		for _, text := range largeCommands() {
			want = append(want, "echo "+text)
		}
		t.await("large commands do not reach the game"+when, func() bool {
			return len(d.messages("echo a")) >= len(want)
		})
		board := d.awaitFrames(2, "state frames stopped").rows("board")
		t.locked(func() {
			if !slices.Equal(d.messages("echo a"), want) {
				t.fail("large commands are not delivered whole, exactly once and in order%s", when)
			}
			if len(board) != 1 || board[0].text(1) != largeText(game.MaxLargePayload) {
				t.fail("a text of %d bytes is not shown whole%s", game.MaxLargePayload, when)
			}
		})
	}
	exchange("")
	t.locked(func() {
		if len(d.events["welcome"]) > 1 {
			t.fail("the client lost its connection over large commands%s", d.lastStatus())
		}
	})
	_ = r.owner.Kill()
	r.owner.down = true
	d.await("welcome", 1, "the client did not continue on the standby after its node was killed")
	exchange(" after a failover")
}

func freezeNode(t *trial) {
	if !launch.CanSuspend {
		t.skip("this system cannot suspend a process")
	}
	r := t.cluster(nodeConfig{})
	d := r.join(task{})
	r.protected(d)
	d.awaitWelcome(func() {
		t.must(r.owner.Suspend())
		r.owner.down = true
	}, "the client did not continue on the standby after its node froze")
	r.conclude(d)
}

func drainNode(t *trial) {
	r := t.cluster(nodeConfig{})
	other := r.nodes[(slices.Index(r.nodes, r.owner)+1)%len(r.nodes)]
	d := r.join(task{URL: other.playURL()})
	owner := r.protected(d)
	d.awaitWelcome(func() { r.admin("nodes/"+owner+"/drain", struct{}{}, nil) },
		"the client did not follow its match to another node")
	r.conclude(d)
}
