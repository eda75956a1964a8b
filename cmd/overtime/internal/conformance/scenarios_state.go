package conformance

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// The optional features that these scenarios need.
const (
	featureState = "state"
	featureLarge = "large-states"
)

// stateScenarios check that a game sees only states that existed, and sees them before their messages.
var stateScenarios = []Scenario{
	{Name: "state-failover", About: "has the state first after a failover (optional)", run: stateFailover, heavy: true},
	{Name: "thin-link", About: "shows whole states and plays on at 64 kbit/s (optional)", run: thinLink,
		timed: true},
	{Name: "state-first", About: "has a message's state first, with Every or idle too (optional)", run: stateFirst},
	{Name: "state-kick", About: "has the state of the last message before a kick (optional)", run: stateKick},
	{Name: "partial-tick", About: "shows no part of a tick, also after a reconnect (optional)", run: partialTick},
	{Name: "follows", About: "waits for a state that the server has announced (optional)", run: follows},
	{Name: "large-state", About: "takes megabytes of rows, texts and messages (optional)", run: largeState},
}

// vaultMoves checks that an event shows a state that the vault had, and returns its number of moves.
func (d *driver) vaultMoves(e event) int {
	ledgers := e.rows("ledger")
	if len(ledgers) != 1 {
		d.t.fail("a %s event has %d rows, of which %d are of kind ledger, want 1", e.Event, len(e.Rows), len(ledgers))
	}
	moves := int(ledgers[0].number(0))
	shown := slices.Concat(e.rows("chest"), e.rows("bag"))
	if len(shown) != vaultItems {
		d.t.fail("a %s event shows a part of a tick: the chest and the bag have %d items, want %d",
			e.Event, len(shown), vaultItems)
	}
	for _, want := range itemsAfter(moves) {
		i := slices.IndexFunc(shown, func(r row) bool { return int(r.ID) == want.id })
		switch {
		case i < 0 || (shown[i].Kind == "bag") != want.inBag || int(shown[i].number(0)) != want.move:
			d.t.fail("a %s event shows a part of a tick: item %d does not fit move %d", e.Event, want.id, moves)
		case shown[i].text(1) != want.label():
			d.t.fail("a %s event shows a state with the text %q, want %q", e.Event, shown[i].text(1), want.label())
		}
	}
	return moves
}

// checkStates checks every state that the driver has printed. Before the first frame there need not be one.
func (d *driver) checkStates() {
	framed := false
	for _, e := range d.all {
		framed = framed || e.Event == "frame"
		if len(e.Rows) > 0 || framed && e.Event == "state" {
			d.vaultMoves(e)
		}
	}
}

// checkVault checks the states, and that each message came with the state of its tick or a later one.
func (d *driver) checkVault() {
	d.checkStates()
	for _, m := range d.events["message"] {
		sent, err := strconv.Atoi(m.Text[strings.LastIndex(m.Text, " ")+1:])
		if err != nil {
			d.t.fail("the client delivered the message %q, which the game did not send", m.Text)
		}
		if len(m.Rows) == 0 {
			d.t.fail("the message %q was delivered without a state", m.Text)
		}
		if shown := d.vaultMoves(m); shown < sent {
			d.t.fail("the message %q was delivered before its state: the ledger has %d moves", m.Text, shown)
		}
	}
}

// joinVault starts a driver in a match of the vault and waits until it plays.
func (r *rig) joinVault(url string) *driver {
	d := r.t.start(task{URL: url, Token: r.token("ann"), Feature: featureState})
	d.awaitReplies(3, "the client did not start to play")
	return d
}

// awaitReplies waits until the vault has answered n more commands.
func (d *driver) awaitReplies(n int, mistake string) {
	d.t.locked(func() { n += len(d.messages("reply ")) })
	d.t.await(mistake+": its commands are not answered", func() bool { return len(d.messages("reply ")) >= n })
}

// finishVault ends the match with a tick that adds many texts, and checks everything that the driver has printed.
func (r *rig) finishVault(d *driver) {
	r.order("finish")
	d.awaitEnd(int(schema.CloseMatchOver), "the end of the match")
	r.t.locked(func() {
		d.checkVault()
		messages := d.events["message"]
		i := slices.IndexFunc(messages, func(m event) bool { return m.Kind == schema.MessageResult })
		if i < 0 {
			r.t.fail("the result was not delivered")
		}
		checkPages(r.t, messages[i], vaultPages, "the state at the result")
	})
}

// checkPages checks that an event has so many rows of the kind page, with their texts.
func checkPages(t *trial, e event, want int, what string) {
	pages := e.rows("page")
	if len(pages) != want {
		t.fail("%s has %d rows of kind page, want %d", what, len(pages), want)
	}
	for _, p := range pages {
		if p.text(0) != pageText(int(p.ID-firstPageID)) {
			t.fail("%s has the wrong text %.20q in row %d", what, p.text(0), p.ID)
		}
	}
}

func stateFirst(t *trial) {
	r := t.single(nodeConfig{Vault: true, Every: 3}, 0)
	d := r.joinVault(r.owner.playURL())
	r.order("idle")
	d.awaitReplies(3, "the client stopped playing in an idle match")
	r.finishVault(d)
}

func stateKick(t *trial) {
	r := t.single(nodeConfig{Vault: true, Every: 3}, 0)
	d := r.joinVault(r.owner.playURL())
	r.order("kick")
	d.awaitEnd(int(schema.CloseRemoved), "a kick")
	t.locked(func() {
		if d.checkVault(); len(d.messages("farewell ")) != 1 {
			t.fail("the last message before a kick was not delivered")
		}
	})
}

func stateFailover(t *trial) {
	r := t.cluster(nodeConfig{Vault: true})
	d := r.joinVault(r.owner.playURL())
	r.protected(d)
	_ = r.owner.Kill()
	r.owner.down = true
	d.await("welcome", 1, "the client did not continue on the standby after its node was killed")
	d.awaitReplies(3, "the client did not continue after a failover")
	r.finishVault(d)
}

// throttle relays connections to a node at 64 kbit/s, and returns its own WebSocket address.
func (t *trial) throttle(n *node) string {
	ln, err := net.Listen("tcp", anyPort)
	t.must(err)
	link := relay.Profile{RTT: 40 * time.Millisecond, Rate: 64_000 / 8}
	t.background.Go(func() {
		_ = relay.Serve(t.ctx, ln, strings.TrimPrefix(n.Players, "http://"), link, 1) // the scenario notices its end
	})
	return "ws://" + ln.Addr().String() + "/v1/play"
}

func thinLink(t *trial) {
	r := t.single(nodeConfig{Vault: true}, 0)
	d := r.joinVault(t.throttle(r.owner))
	r.order("crowd")
	t.pause(7 * time.Second) // the server finds out that the link is too thin
	t.locked(d.checkVault)
	d.awaitReplies(3, "the client stopped playing on a thin link")
	r.finishVault(d)
	t.locked(func() {
		if len(d.events["welcome"]) > 1 {
			t.fail("the client took a thin link for a lost connection")
		}
	})
}

// showItems sends the texts of the vault after a number of moves, and has the next frames show that state. The ids of
// the texts start at firstText. The caller holds the mutex.
func (p *peer) showItems(moves, firstText int) {
	id := func(i item) int32 { return int32(firstText + i.id - firstItemID + vaultItems*i.move) }
	var list []schema.Text
	for _, i := range itemsAfter(moves) {
		list = append(list, schema.Text{ID: uint32(id(i)), Text: i.label()})
	}
	p.write(p.writer.Texts(list))
	p.s.populate = func(r *game.Rows, _ uint32) { addItems(r, scriptPlayer, moves, id) }
}

func partialTick(t *trial) {
	s := t.script()
	s.kinds = loop.Kinds(vault(1))
	d, p := s.start(featureState)
	p.welcome()
	// split sends the texts and the own frame of a tick, and the frame of All only after a pause.
	split := func(moves, firstText int) {
		t.locked(func() {
			p.showItems(moves, firstText)
			p.withholding = true
		})
		if p.tables == nil {
			p.stream()
		}
		t.await("state frames stopped", func() bool { return p.withheld != nil })
		p.say("meanwhile")
		t.pause(300 * time.Millisecond)
		t.locked(func() {
			d.checkStates()
			p.write(p.withheld)
			p.withheld, p.withholding, p.streaming = nil, false, true
		})
		t.await("the client does not show a tick whose frames came apart", func() bool {
			f := d.last("frame")
			return len(f.Rows) > 0 && d.vaultMoves(f) == moves
		})
	}
	split(3, 1)
	split(4, 1)
	for i := range 2 { // a resume, and a failover
		p.cut()
		p = s.home.accept("the client did not reconnect after its connection broke")
		t.locked(func() { s.epoch += uint32(i) })
		p.welcome()
		split(5+i, 2+i)
	}
	t.locked(d.checkStates)
}

func follows(t *trial) {
	const announced = 1 << 20 // allows the longest wait
	s := t.script()
	standby := s.listen()
	s.standby = standby.url
	d, p := s.start(featureLarge)
	p.welcome()
	for _, what := range []string{"its first state", "a later state"} {
		t.locked(func() {
			p.write(p.writer.Follows(announced))
			p.streaming, p.silent = false, true
		})
		if t.within(4*time.Second, func() bool { return p.closed || len(s.home.waiting)+len(standby.waiting) > 0 }) {
			t.fail("the client gave up its connection while %s was announced", what)
		}
		t.locked(func() { p.silent, p.previous = false, nil })
		p.stream()
		d.awaitFrames(5, "the client reports no state frames after "+what+" was announced")
	}
	t.locked(func() { p.silent = true })
	standby.accept("the client still waits for an announced state after that has arrived")
}

func largeState(t *trial) {
	const pages, blocks, blockFields, backlog, perBatch = 600, 17_000, 24, 5000, 10
	const kindBlock, firstBlockID = kindPage + 1, 10_000
	blockValue := func(block, field int) int32 { return int32(uint32(block*blockFields+field) * 0x9e3779b1 >> 1) }
	s := t.script()
	def, block := vault(1), game.Kind{Name: "block"}
	for i := range blockFields {
		block.Fields = append(block.Fields, game.Field{Name: fmt.Sprint("f", i), Bits: 31})
	}
	def.Kinds = append(def.Kinds, block)
	s.kinds, s.compress = loop.Kinds(def), true
	s.populate = func(r *game.Rows, _ uint32) {
		for i := range pages {
			r.Add(game.All, uint32(firstPageID+i), kindPage, int32(i+1))
		}
		values := make([]int32, blockFields)
		for i := range blocks {
			for f := range values {
				values[f] = blockValue(i, f)
			}
			r.Add(game.All, uint32(firstBlockID+i), kindBlock, values...)
		}
	}
	d, p := s.start(featureLarge)
	p.welcome()
	t.locked(func() {
		p.write(p.writer.Follows(schema.MaxServer))
		for i := range pages {
			p.write(p.writer.Texts([]schema.Text{{ID: uint32(i + 1), Text: pageText(i)}}))
		}
		p.startStream()
		p.frame() // a keyframe of 2 MB
		p.streaming = false
		p.write(p.writer.Follows(schema.MaxServer))
		for range backlog / perBatch {
			var batch []schema.Message
			for range perBatch {
				s.message++
				batch = append(batch, schema.Message{Number: s.message, Data: fmt.Append(nil, "m", s.message)})
			}
			p.write(p.writer.Messages(batch))
		}
	})
	t.await("a backlog of messages after a large state was not delivered and acknowledged", func() bool {
		if p.closed {
			t.fail("the client closed the connection during a large state%s", d.lastStatus())
		}
		return p.ackMessage == backlog && len(d.events["message"]) >= backlog
	})
	t.locked(func() {
		for i, m := range d.events["message"] {
			if want := fmt.Sprint("m", i+1); m.Text != want {
				t.fail("a backlog is not delivered exactly once and in order: got %q, want %q", m.Text, want)
			}
		}
		f := d.last("frame")
		checkPages(t, f, pages, "a large state")
		rows, last := f.rows("block"), blockFields-1
		wrong := func(r row) bool { return r.number(last) != float64(blockValue(int(r.ID-firstBlockID), last)) }
		if len(rows) != blocks || slices.ContainsFunc(rows, wrong) {
			t.fail("a keyframe of %d rows is shown as %d rows, or with wrong values", blocks, len(rows))
		}
	})
}
