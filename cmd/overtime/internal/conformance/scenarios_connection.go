package conformance

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// connectionScenarios check, on a scripted server, how a client enters, resumes and stops.
var connectionScenarios = []Scenario{
	{Name: "close-stop", About: "stops with the reason after close codes that are final", run: closeStop},
	{Name: "close-resume", About: "resumes after close codes that are temporary", run: closeResume},
	{Name: "silence", About: "leaves a silent server for the standby that was named last", run: silence},
	{Name: "hello", About: "sends a hello, and nothing else before the welcome", run: hello},
	{Name: "resume", About: "resumes with the newest token, its epoch, tick and last message", run: resume},
	{Name: "resend", About: "sends unanswered commands again under their numbers", run: resend},
	{Name: "messages", About: "delivers messages that come again only once, and accepts a gap", run: repeatedMessages},
	{Name: "move", About: "follows a move, with or without a token", run: move},
	{Name: "stale-token", About: "falls back on the player token and continues its numbering", run: staleToken},
	{Name: "other-device", About: "stops if another device has taken its seat while it was away", run: otherDevice},
	{Name: "old-epoch", About: "does not play on a node of an earlier epoch", run: oldEpoch},
	{Name: "new-kinds", About: "reads the field tables of every welcome", run: newKinds},
	{Name: "leave", About: "gives up its seat", run: leave},
	{Name: "last-commands", About: "sends commands and leave again if the connection breaks", run: lastCommands},
	{Name: "refusals", About: "reports a refusal, and not an address that is dead", run: refusals},
}

// playAgain welcomes a connection and waits until the client reports its frames.
func playAgain(d *driver, p *peer, after string) {
	p.welcome()
	p.stream()
	p.s.t.await("the client reports no state frames after "+after, func() bool {
		return len(p.previous) > 0 && d.last("frame").Tick > p.issued.Tick+2
	})
}

func (p *peer) expectToken(want, when string) {
	if got := credential(p.hello); got != want {
		p.s.t.fail("%s the hello has the token %q, want %q", when, got, want)
	}
}

func hello(t *trial) {
	s := t.script()
	d, p := s.start("")
	if p.hello.Token != playerToken || p.hello.Resume != "" {
		t.fail("the first hello has token %q and resume %q, want only the player token", p.hello.Token, p.hello.Resume)
	}
	t.pause(1200 * time.Millisecond) // longer than the interval of pings
	playAgain(d, p, "a late welcome")
	if e := d.await("welcome", 0, "the driver printed no welcome"); e.Player != scriptPlayer {
		t.fail("the player's number is %d, want %d", e.Player, scriptPlayer)
	}
	t.await("the status is not playing", func() bool { return d.last("status").Phase == "playing" })
}

func resume(t *trial) {
	s := t.script()
	s.epoch = 5
	d, p := s.play("")
	p.send(func(w *schema.ServerWriter) []byte { return w.Resume("fresh-token") })
	t.locked(func() { p.streaming = false })
	p.sync(d)
	p.cut()
	next := s.home.accept("the client did not reconnect after its connection broke")
	next.expectToken("fresh-token", "after the server sent a new resume token")
	t.locked(func() {
		want := schema.Hello{Epoch: s.epoch, Tick: p.tick, ViewHash: p.previous[game.All].Hash(), Message: s.message}
		h := next.hello
		if got := (schema.Hello{Epoch: h.Epoch, Tick: h.Tick, ViewHash: h.ViewHash, Message: h.Message}); got != want {
			t.fail("the hello of a resume has epoch %d, tick %d, hash %d and message %d, want %d, %d, %d and %d",
				h.Epoch, h.Tick, h.ViewHash, h.Message, want.Epoch, want.Tick, want.ViewHash, want.Message)
		}
	})
	t.await("the status never said reconnecting", func() bool {
		return slices.ContainsFunc(d.events["status"], func(e event) bool { return e.Phase == "reconnecting" })
	})
	playAgain(d, next, "a resume")
	next.cut()
	s.home.accept("the client did not reconnect a second time").
		expectToken(next.issued.Resume, "after a second welcome")
}

func (p *peer) expectCommands(mistake string, want ...string) {
	t := p.s.t
	t.await(mistake, func() bool { return slices.Contains(p.commands, want[len(want)-1]) })
	t.locked(func() {
		// A server drops what it has applied already, so that may come again.
		if got := p.commands[max(0, len(p.commands)-len(want)):]; !slices.Equal(got, want) {
			t.fail("%s: got %q, want %q", mistake, p.commands, want)
		}
	})
}

func resend(t *trial) {
	s := t.script()
	s.deaf = true
	d, p := s.play("")
	for _, text := range []string{"a", "b", "c"} {
		p.say("command " + text)
	}
	p.expectCommands("commands are not numbered from 1 in order", "1 a", "2 b", "3 c")
	t.await("the client sends no samples", func() bool { return len(p.samples) > 3 })
	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	t.locked(func() { s.deaf, s.command, s.sample = false, 1, 2 })
	playAgain(d, p, "a resume")
	p.say("command d")
	p.expectCommands("unanswered commands are not sent again under their numbers", "2 b", "3 c", "4 d")
	t.await("the client sends no samples after a resume", func() bool { return s.sample > 10 })
}

func repeatedMessages(t *trial) {
	s := t.script()
	d, p := s.play("")
	numbered := func(numbers ...uint32) func(*schema.ServerWriter) []byte {
		return func(w *schema.ServerWriter) []byte {
			var list []schema.Message
			for _, n := range numbers {
				list = append(list, schema.Message{Number: n, Data: fmt.Append(nil, "m", n)})
				s.message = max(s.message, n)
			}
			return w.Messages(list)
		}
	}
	p.send(numbered(1, 2, 3))
	d.awaitMessage("m3", "reliable messages were not delivered")
	t.await("reliable messages are not acknowledged", func() bool { return p.ackMessage == 3 })
	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	p.welcome(func(w *schema.Welcome) { w.Message = 1 }) // the acknowledgement was lost
	p.stream()
	p.send(numbered(2, 3, 4))
	p.send(numbered(9))
	d.awaitMessage("m9", "a message after a gap in the numbers was not delivered")
	t.locked(func() {
		if got, want := d.messages("m"), []string{"m1", "m2", "m3", "m4", "m9"}; !slices.Equal(got, want) {
			t.fail("reliable messages are not delivered exactly once: got %q, want %q", got, want)
		}
	})
}

func move(t *trial) {
	s := t.script()
	second, third := s.listen(), s.listen()
	d, p := s.start("")
	p.send(func(w *schema.ServerWriter) []byte { return w.Move(schema.Move{URL: second.url}) })
	p.close(schema.CloseMoved, second.url)
	p = second.accept("the client did not follow a move that came instead of the welcome")
	p.expectToken(playerToken, "after a move without a token")
	playAgain(d, p, "a move")

	p.send(func(w *schema.ServerWriter) []byte { return w.Move(schema.Move{URL: third.url, Token: "moved-token"}) })
	p.sync(d)
	p.close(schema.CloseMoved, third.url)
	p = third.accept("the client did not follow a move")
	p.expectToken("moved-token", "after a move with a token")
	playAgain(d, p, "a move")
}

func staleToken(t *trial) {
	s := t.script()
	d, p := s.play("")
	p.cut()
	s.home.accept("the client did not reconnect after its connection broke").close(schema.CloseResumeToken, "")
	p = s.home.accept("the client did not try its player token after 4006")
	p.expectToken(playerToken, "after 4006")
	if p.hello.Epoch == 0 {
		t.fail("the hello after 4006 has no epoch, so a server takes it for a new client and drops its messages")
	}
	t.locked(func() { s.sample, s.command = 500, 7 })
	playAgain(d, p, "entering with the player token")
	p.say("command a")
	p.expectCommands("commands do not continue from the welcome's number, so a server drops them", "8 a")
	t.await("samples do not continue from the welcome's number, so a server drops them", func() bool {
		return s.sample > 500
	})
}

func otherDevice(t *trial) {
	s := t.script()
	standby := s.listen()
	s.standby = standby.url
	d, p := s.play("")
	p.cut()
	for refused, ended := 0, false; !ended; {
		var waiting []*peer
		t.await("the client neither reconnects nor ends", func() bool {
			waiting, s.home.waiting, standby.waiting = slices.Concat(s.home.waiting, standby.waiting), nil, nil
			_, ended = d.ended()
			return ended || len(waiting) > 0
		})
		for _, p := range waiting {
			p.close(schema.CloseReplaced, "replaced by a newer connection")
			refused++
		}
		if refused > 8 {
			t.fail("the client still reconnects after %d refusals with close code 4005", refused)
		}
	}
	d.awaitEnd(int(schema.CloseReplaced), "repeated refusals with close code 4005")
}

func oldEpoch(t *trial) {
	const staleID = 666
	s := t.script()
	s.epoch = 7
	d, p := s.play("")
	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	current := s.populate
	t.locked(func() { s.populate = func(r *game.Rows, _ uint32) { r.Add(game.All, staleID, kindPost, 1, 1) } })
	p.welcome(func(w *schema.Welcome) { w.Epoch = 6 })
	p.stream()
	t.await("the client stays on a node of an earlier epoch", func() bool {
		if len(d.last("frame").rows("post")) > 0 {
			t.fail("the client shows the state of an earlier epoch")
		}
		return len(s.home.waiting) > 0
	})
	p.cut()
	t.locked(func() { p.streaming, s.populate, s.epoch = false, current, 8 })
	if p = s.home.accept("the client gave up after a node of an earlier epoch"); p.hello.Epoch != 7 {
		t.fail("the hello has epoch %d, want the highest one seen, 7", p.hello.Epoch)
	}
	playAgain(d, p, "a failover")
}

func newKinds(t *trial) {
	s := t.script()
	d, p := s.play("")
	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	t.locked(func() {
		fields := []game.Field{{Name: "a", Bits: 8, Signed: true}, {Name: "b", Bits: 8}}
		kinds := make([]game.Kind, game.MaxKinds)
		if p.hello.ExtendedKinds {
			kinds = make([]game.Kind, game.MaxExtendedKinds)
		}
		for i := range kinds {
			kinds[i] = game.Kind{Name: "unused" + strconv.Itoa(i), Fields: fields}
		}
		last := uint8(len(kinds) - 1)
		kinds[last].Name = "fresh"
		s.kinds = loop.Kinds(game.Def{Kinds: kinds})
		s.populate = func(r *game.Rows, _ uint32) { r.Add(game.All, runnerID, last, -5, 6) }
	})
	playAgain(d, p, "a welcome with other kinds")
	f := d.awaitFrames(1, "state frames stopped")
	if rows := f.rows("fresh"); len(rows) != 1 || rows[0].number(0) != -5 || len(f.rows("runner")) > 0 {
		t.fail("after a welcome with other kinds the rows are %v, want one of kind fresh with [-5 6]", f.Rows)
	}
}

func silence(t *trial) {
	s := t.script()
	first, second := s.listen(), s.listen()
	s.standby = first.url
	d, p := s.play("")
	p.send(func(w *schema.ServerWriter) []byte { return w.Standby(second.url) })
	p.sync(d)
	t.locked(func() { p.silent, s.epoch, s.standby = true, 2, "" })
	next := second.accept("the client did not try the standby that was named last when its server fell silent")
	next.expectToken(p.issued.Resume, "at the standby")
	playAgain(d, next, "a failover")
}

func closeStop(t *trial) {
	for _, code := range []schema.CloseCode{
		schema.CloseMatchFailed, schema.CloseMatchOver, schema.CloseReplaced, schema.CloseVersion, schema.CloseRemoved,
	} {
		s := t.script()
		d, p := s.play("")
		reason := fmt.Sprint("reason ", int(code))
		p.close(code, reason)
		t.await(fmt.Sprintf("the client did not end after close code %d", code), func() bool {
			if len(s.home.waiting) > 0 {
				t.fail("the client reconnected after close code %d (%s)", int(code), code)
			}
			_, ended := d.ended()
			return ended
		})
		if e := d.awaitEnd(int(code), fmt.Sprintf("close code %d", code)); !strings.Contains(e.Text, reason) {
			t.fail("after close code %d the status says %q, want the server's reason %q", code, e.Text, reason)
		}
		_ = d.process.Kill()
	}
	d, p := t.script().start("")
	p.close(schema.CloseToken, "token expired")
	d.awaitEnd(int(schema.CloseToken), "a refused player token")
}

func closeResume(t *trial) {
	s := t.script()
	d, p := s.play("")
	for _, code := range []schema.CloseCode{
		schema.CloseSequence, schema.CloseRateLimit, schema.CloseNoHeartbeat, schema.CloseTooSlow,
		schema.CloseUnavailable, schema.CloseGoingAway, 4999,
	} {
		after := fmt.Sprintf("close code %d", code)
		p.close(code, "")
		next := s.home.accept("the client did not reconnect after " + after)
		next.expectToken(p.issued.Resume, "after "+after)
		p = next
		playAgain(d, p, after)
	}
}

func leave(t *trial) {
	d, p := t.script().play("")
	p.say("leave")
	t.await("the client did not send leave", func() bool { return p.left })
	t.await("the client did not end after it left", func() bool { _, ended := d.ended(); return ended })
}

func lastCommands(t *trial) {
	s := t.script()
	s.deaf = true
	_, p := s.play("last-commands")
	p.say("command a")
	p.say("command b")
	p.expectCommands("commands are not numbered from 1 in order", "1 a", "2 b")
	t.locked(func() { p.losesLeave, s.command = true, 1 })
	p.say("leave")
	t.await("the client did not send leave", func() bool { return p.left })
	p.cut()
	next := s.home.accept("the client did not come back, although the server had not confirmed its leave")
	next.expectToken(p.issued.Resume, "in order to leave")
	next.welcome()
	t.await("the client did not send its leave again", func() bool { return next.left })
	next.expectCommands("the unanswered commands do not precede the leave", "2 b")
}

func refusals(t *trial) {
	const reason = "the match is full"
	s := t.script()
	standby := s.listen()
	s.standby = standby.url
	d, p := s.play("refusals")
	s.home.stop()
	p.cut()
	for began := time.Now(); time.Since(began) < 8*time.Second; {
		standby.accept("the client did not try again after close code 4013").close(schema.CloseUnavailable, reason)
	}
	t.locked(func() {
		all := d.events["status"]
		first := slices.IndexFunc(all, func(e event) bool { return e.Text == reason })
		if first < 0 {
			t.fail("no status has the server's reason %q", reason)
			return
		}
		for _, e := range all[first:] {
			if e.Text != reason {
				t.fail("while a node refuses the player with %q, the status says %q", reason, e.Text)
			}
		}
	})
}
