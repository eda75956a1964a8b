package conformance

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance/tavern"
	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// transferScenarios check that a client enters named matches, and follows its player into another match.
var transferScenarios = []Scenario{
	{Name: "travel-kill", About: "follows a transfer whose node is killed before the bye", run: travelKill, heavy: true},
	{Name: "travel", About: "follows transfers on a real node, also if it misses the bye", run: travel},
	{Name: "named", About: "meets those who enter the same name, and no others", run: named},
	{Name: "transfer", About: "follows a transfer, and takes nothing of the old match along", run: transfer},
	{Name: "transfer-resume", About: "follows a transfer that it learns of as it resumes", run: transferResume},
	{Name: "transfer-stall", About: "follows a transfer that happens during a long frame", run: transferStall},
	{Name: "transfer-tree", About: "has a game's tree only while the player is in that game", run: transferTree},
}

const featureTransfers = "transfers"

// transfer ends the connection as for a transferred player. The script then plays the other match from its start.
func (p *peer) transfer(match, game string) {
	s := p.s
	s.t.locked(func() {
		p.departed, p.streaming = true, false
		s.match, s.game, s.began, s.epoch = match, game, time.Now(), 1
		s.deaf, s.sample, s.command, s.message, s.standby = false, 0, 0, 0, ""
	})
	p.closeWith(schema.Bye{
		Code: uint16(schema.CloseRemoved), Reason: "transferred", Match: match, Game: game, Token: "token of " + match,
	})
}

// follow waits until the client has reported the script's match, and has asked an endpoint for its seat there.
func (d *driver) follow(e *endpoint) *peer {
	t, s := d.t, e.s
	p := e.accept("the client did not connect after a transfer")
	h := p.hello
	if h.Token != "token of "+s.match || h.Resume != "" || h.Epoch+h.Tick+h.Message != 0 {
		t.fail("after a transfer the hello has token %q, resume %q, epoch %d, tick %d and message %d, "+
			"want only the token of the bye", h.Token, h.Resume, h.Epoch, h.Tick, h.Message)
	}
	t.await("the client did not report the new match and its game", func() bool {
		moved := d.last("moved")
		if len(moved.Rows) > 0 {
			t.fail("the client reports a transfer while it still shows the state of the old match")
		}
		return moved.Match == s.match && moved.Game == s.game
	})
	return p
}

// arrive welcomes a connection, and waits until the client reports its frames.
func (d *driver) arrive(p *peer) {
	p.welcome()
	p.stream()
	d.t.await("the client reports no state frames of the match that it was transferred to", func() bool {
		tick := d.last("frame").Tick
		return tick > p.issued.Tick+2 && tick <= p.tick && d.last("status").Phase == "playing"
	})
}

func transfer(t *trial) {
	s := t.script()
	s.began, s.epoch, s.deaf = time.Now().Add(-time.Hour), 5, true
	d, p := s.play(featureTransfers)
	p.say("command old")
	p.expectCommands("a command was not sent", "1 old")
	p.say("last words")
	p.transfer("floor", "drill") // with the same field tables and row ids
	p = d.follow(s.home)
	d.awaitMessage("last words", "a message that came before a transfer was not delivered")
	d.arrive(p)
	p.say("command new")
	p.expectCommands("after a transfer, messages or commands do not start at 1", "1 new")
	t.await("the client sends no samples after a transfer", func() bool { return len(p.samples) > 0 })
	t.locked(func() {
		if first := p.samples[0]; len(p.commands) > 1 || first.Seq != 1 || first.Tick > first.at+scriptHz {
			t.fail("the new match got the commands %q, and first sample %d for tick %d at tick %d",
				p.commands, first.Seq, first.Tick, first.at)
		}
	})

	p.transfer("cave", "dungeon")
	t.locked(func() {
		s.kinds = loop.Kinds(game.Def{Kinds: []game.Kind{{Name: "bat", Fields: []game.Field{{Name: "n", Bits: 8}}}}})
		s.populate = func(r *game.Rows, _ uint32) { r.Add(game.All, runnerID, 0, 42) }
	})
	p = d.follow(s.home)
	d.arrive(p)
	p.cut()
	s.home.accept("the client did not reconnect to the new match").expectToken(p.issued.Resume, "in the new match")
	t.locked(func() {
		if bats := d.last("frame").rows("bat"); len(bats) != 1 || bats[0].number(0) != 42 {
			t.fail("in another game the rows are %v, want one bat with n 42", d.last("frame").Rows)
		}
		var got []string
		for _, e := range d.all {
			if e.Event == "added" || e.Event == "removed" || e.Event == "moved" {
				got = append(got, e.Event)
			}
		}
		want := []string{"moved", "moved"}
		if slices.Contains(d.last("ready").Features, "row-events") {
			want = []string{"added", "removed", "moved", "added", "removed", "moved"}
		}
		if !slices.Equal(got, want) {
			t.fail("two transfers cause the events %q, want %q", got, want)
		}
	})
}

func transferResume(t *trial) {
	s := t.script()
	d, p := s.play(featureTransfers)
	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	for i := range 2 { // the second match has passed the player on meanwhile
		p.transfer(fmt.Sprint("floor-", i), "drill")
		p = d.follow(s.home)
	}
	other := s.listen()
	p.send(func(w *schema.ServerWriter) []byte { return w.Move(schema.Move{URL: other.url}) })
	p.close(schema.CloseMoved, other.url)
	p = d.follow(other)

	t.locked(func() { s.standby = s.home.url })
	d.arrive(p)
	other.stop() // the node fails right after its bye
	p.transfer("last", "drill")
	d.arrive(d.follow(s.home))
}

// transferStall has the bye and the close frame wait together for a client that does not run. If its library then
// discards the bye, it must resume to hear it again.
func transferStall(t *trial) {
	if !launch.CanSuspend {
		t.skip("this system cannot suspend a process")
	}
	s := t.script()
	d, p := s.play(featureTransfers)
	bye := schema.Bye{
		Code: uint16(schema.CloseRemoved), Reason: loop.TransferredText, Match: "floor", Game: "drill", Token: "onward",
	}
	t.must(d.process.Suspend())
	p.closeWith(bye)
	t.pause(100 * time.Millisecond)
	p.OnPong(nil, nil) // sends the close frame, as a server does that has waited long enough
	t.pause(100 * time.Millisecond)
	t.must(d.process.Resume())
	const mistake = "the client did not follow a transfer that happened while it did not run"
	if p = s.home.accept(mistake); p.hello.Token != bye.Token {
		p.closeWith(bye)
		p = s.home.accept(mistake)
	}
	if p.hello.Token != bye.Token {
		t.fail("%s: its hello has the token %q", mistake, p.hello.Token)
	}
}

// transferTree leads from a tavern to another, into a game that has the same tables under another name, and back.
func transferTree(t *trial) {
	s, def := t.script(), tavern.Crowd(scriptPlayer, 1, 1)
	m, err := def.New(game.Setup{Seed: 1, Hz: scriptHz})
	t.must(err)
	s.game, s.kinds = def.Name, loop.Kinds(def)
	s.populate = func(r *game.Rows, tick uint32) {
		m.Step(&game.Tick{N: tick, Rand: new(game.Rand)})
		m.Rows(r)
	}
	d, p := s.play(featureTree)
	if !slices.Contains(d.await("ready", 0, "").Features, featureTransfers) {
		t.skip("the client does not have the feature " + featureTransfers)
	}
	var want []string
	expect := func(events ...string) {
		want = append(want, events...)
		t.await(fmt.Sprintf("the events of the tree's players are not %q", want), func() bool {
			var got []string
			for _, e := range d.all {
				if e.Path == "players" || e.Event == "moved" {
					got = append(got, e.Event)
				}
			}
			return slices.Equal(got, want)
		})
	}
	visit := func(match, game string, events ...string) {
		p.transfer(match, game)
		p = d.follow(s.home)
		var before int
		t.locked(func() { before = len(d.events["tree"]) + len(d.events["tree-draw"]) })
		d.arrive(p)
		d.awaitFrames(10, "state frames stopped")
		expect(events...)
		t.locked(func() {
			if shown := len(d.events["tree"])+len(d.events["tree-draw"]) > before; shown != (game == def.Name) {
				t.fail("in the game %s, the tree of %s is loaded: %t", game, def.Name, shown)
			}
			if player := d.last("tree-draw").Player; player != scriptPlayer {
				t.fail("after a transfer the player's own element has the number %d, want %d", player, scriptPlayer)
			}
		})
	}
	expect("tree-add")
	visit("second", def.Name, "tree-remove", "moved", "tree-add")
	visit("cave", "dungeon", "tree-remove", "moved")
	visit("third", def.Name, "moved", "tree-add")
}

func named(t *trial) {
	n := t.startNode(nodeConfig{})
	for i, c := range []struct {
		name    string
		members int
	}{{"Häfen 1", 1}, {"cave", 1}, {"Häfen 1", 2}} {
		d := t.start(task{Feature: featureTransfers, Server: n.Players, MatchName: c.name})
		d.awaitFrames(5, "the client did not enter a named match")
		t.await(fmt.Sprintf("client %d is not one of %d in the match %q", i+1, c.members, c.name), func() bool {
			return len(d.last("roster").Members) == c.members
		})
	}
}

// travel has the game send its players to a new match, and waits until that has seated them.
func (r *rig) travel() {
	r.order("travel")
	r.retry(func() error {
		var m struct{ Players int }
		if err := r.request(r.owner, "matches/"+r.match, nil, &m); err != nil || m.Players == 0 {
			return err
		}
		return errors.New("the game has not transferred its players")
	})
}

// awaitArrival waits until the client plays after a transfer with the given index, and turns to that match.
func (r *rig) awaitArrival(d *driver, index int, mistake string) {
	moved := d.await("moved", index, mistake)
	if moved.Match == r.match || moved.Game != "drill" {
		r.t.fail("the client reports a transfer to the match %q of the game %q", moved.Match, moved.Game)
	}
	r.match = moved.Match
	d.awaitPlaying(mistake)
}

func travel(t *trial) {
	r := t.single(nodeConfig{}, 0)
	d := r.join(task{Feature: featureTransfers})
	r.travel()
	r.awaitArrival(d, 0, "the client did not follow a transfer")
	_ = d.process.Kill()

	r.create(nodeConfig{}, 0)
	link := t.relay(r.owner)
	d = r.join(task{Feature: featureTransfers, URL: link.url})
	link.stallFirst(func() { r.travel(); link.cut() })
	r.awaitArrival(d, 0, "the client did not follow a transfer whose bye it had missed")
	r.travel()
	r.awaitArrival(d, 1, "the client did not follow a second transfer")
}

func travelKill(t *trial) {
	r := t.cluster(nodeConfig{})
	link := t.relay(r.owner)
	d := r.join(task{Feature: featureTransfers, URL: link.url})
	r.protected(d)
	link.stallFirst(func() {
		r.travel()
		r.owner.down = true
		t.must(r.owner.Kill())
		link.cut()
	})
	r.awaitArrival(d, 0, "the client did not follow a transfer after its node was killed")
}
