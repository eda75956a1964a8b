package loop

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// keeper is a scribe that writes a player's save, and calls a service, when they leave.
type keeper struct{ scribe }

func (m *keeper) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventLeave {
			t.Save(e.Player, append(t.Saved(e.Player), " after leaving"...))
			m.obey(t, "buy farewell")
		}
	}
	m.scribe.Step(t)
}

// timeline steps a world without a match.
type timeline struct {
	*Core
	t *testing.T
}

func newTimeline(t *testing.T) timeline {
	def := scribeDef()
	def.Saves, def.New = true, func(game.Setup) (game.Match, error) { return new(keeper), nil }
	c, err := NewCore(def, journal.Header{Match: "w", Game: def.Name, Version: 1, Hz: 10, Every: 1, Seats: 4,
		SeatHold: 1000, Pause: 1, Format: journal.Latest(), Store: true, Outbox: true, World: true, Name: "town"})
	ok(t, err)
	return timeline{c, t}
}

func (w timeline) step(events ...journal.Event) {
	w.t.Helper()
	ok(w.t, w.Apply(&journal.Record{Tick: w.tick + 1, Events: events}))
}

func (w timeline) join(id string, lease uint64) {
	who := journal.Join{ID: id, Lease: lease, Save: id}
	w.step(journal.Event{Kind: game.EventJoin, Player: w.lastNum + 1, Join: who})
}

func (w timeline) tell(orders string) {
	w.step(journal.Event{Kind: game.EventCommand, Player: w.lastNum, Data: []byte(orders)})
}

// answer answers the oldest pending call.
func (w timeline) answer(reply []byte) {
	w.step(journal.Event{Kind: journal.EventAnswer, Number: w.Calls()[0].Number,
		Data: pending.EncodeAnswer(reply, nil)})
}

func (w timeline) fork() timeline {
	c, err := Upgrade(w.def, w.head, slices.Clone(w.Save()))
	ok(w.t, err)
	return timeline{c, w.t}
}

// replace puts w in the place of another state, and returns it as a node would load it.
func (w timeline) replace(now timeline) (timeline, []Emitted) {
	events, err := w.Replace(now.head, now.Save())
	ok(w.t, err)
	return w.fork(), events
}

func (w timeline) unanswered() (requests []string) {
	for _, call := range w.pending.Unanswered(0) {
		requests = append(requests, string(call.Request))
	}
	return requests
}

func (w timeline) want(what string, got []string, want ...string) {
	w.t.Helper()
	if !slices.Equal(got, want) {
		w.t.Errorf("%s: %q, want %q", what, got, want)
	}
}

func TestReplaceOwesOnlyPresentSaves(t *testing.T) {
	for _, step := range []bool{true, false} {
		now := newTimeline(t)
		now.join("ada", 1)
		earlier := now.fork()
		now.step(journal.Event{Kind: game.EventLeave, Player: 1})
		now.step(journal.Event{Kind: journal.EventStored, Number: now.tick})
		now.join("bo", 2)
		want := "bo"
		if ok(t, earlier.Vacate(step)); step {
			ok(t, now.Vacate(true))
			want += " after leaving"
		}
		w, _ := earlier.replace(now)
		tick := w.tick
		w.step()
		saves := w.pending.ForStore().Saves
		if !slices.Equal(saves, []Save{{ID: "bo", Lease: 2, Tick: tick, Data: want}}) {
			t.Errorf("step %v: the pending saves are %+v", step, saves)
		}
		seen := w.world.(*keeper).seen
		if len(w.players)+len(w.saves.PartingLeases()) > 0 || seen[0] != "left 1" || w.lastNum != 2 {
			t.Errorf("step %v: players %v up to number %d, and the game has seen %q", step, w.Players(), w.lastNum, seen)
		}
	}
}

func TestReplaceRepeatsNothing(t *testing.T) {
	now := newTimeline(t)
	now.join("ada", 0)
	now.tell("send done,buy done,buy slow,emit old")
	now.players = nil // so that nobody's leaving adds a call
	now.saves.Reset()
	earlier := now.fork()
	now.answer(far.Reply())
	now.answer([]byte("yes"))
	slow := now.Calls()[0]
	now.pending.Retract(now.tick - 1) // its offer, as if the transfer had been completed
	now.step(journal.Event{Kind: journal.EventSpooled, Number: now.tick},
		journal.Event{Kind: journal.EventOffer, Number: 1, Data: gift("received", 0).Append(nil)})
	now.join("bo", 0)
	now.tell("buy new,emit new")

	w, events := earlier.replace(now)
	w.want("calls that run", w.unanswered(), "slow", "new")
	kept := w.Calls()[2]
	if kept.Number != slow.Number || kept.Tick > w.tick || lastCall(w.Core) != lastCall(now.Core) {
		t.Errorf("the pending call is %+v, and the last number %d", kept, lastCall(w.Core))
	}
	if len(events) != 1 || events[0].Name != "new" || events[0].Tick != now.tick || len(w.pending.Events()) > 0 {
		t.Errorf("events to deliver: %+v and %+v", events, w.pending.Events())
	}
	w.step(journal.Event{Kind: journal.EventOffer, Number: 1, Data: gift("received", 0).Append(nil)})
	w.want("the game has seen", w.world.(*keeper).seen, "done: unknown", "sent done[]: unknown")
	w.want("calls that run", w.unanswered(), "slow", "new")
}

func TestReplaceUsesNoRoundNumberTwice(t *testing.T) {
	now := newTimeline(t)
	now.join("ada", 0)
	earlier := now.fork()
	nextRound := func(w timeline) {
		for w.tell("end"); w.phase != Running; {
			w.step()
		}
	}
	for range 3 {
		nextRound(now)
	}
	ok(t, earlier.Vacate(true))
	w, _ := earlier.replace(now)
	w.join("bo", 0)
	if round := w.round; round != 1 {
		t.Errorf("the world continues in round %d", round)
	}
	if nextRound(w); w.round != 4 {
		t.Errorf("round %d follows, after three have been counted", w.round)
	}
}

func TestVacateGivesAPausedWorldOnlyLeaves(t *testing.T) {
	now := newTimeline(t)
	now.join("ada", 1)
	now.tell("buy slow")
	now.step(journal.Event{Kind: journal.EventPause, Number: 1})
	now.step(journal.Event{Kind: journal.EventOffer, Number: 1, Data: gift("first", 0).Append(nil)})
	earlier := now.fork()
	now.answer([]byte("yes"))
	now.step(journal.Event{Kind: journal.EventOffer, Number: 1, Data: gift("second", 0).Append(nil)})
	now.join("bo", 2)
	now.step(journal.Event{Kind: game.EventCommand, Player: 1, Data: []byte("buy held")})
	ok(t, earlier.Vacate(true))
	ok(t, now.Vacate(true))
	now.want("the replaced state has seen", now.world.(*keeper).seen, "left 1")

	w, _ := earlier.replace(now)
	w.want("calls that run", w.unanswered(), "farewell")
	if len(w.pending.ForStore().Saves) != 2 || !w.paused {
		t.Errorf("paused %v, with the saves %+v", w.paused, w.pending.ForStore().Saves)
	}
	w.step(journal.Event{Kind: journal.EventPause})
	w.want("the restored state has seen", w.world.(*keeper).seen, "left 1", "slow: yes", "got first[] from home",
		"got second[] from home")
}

func TestReplaceBeginsATimeline(t *testing.T) {
	now := newTimeline(t)
	start := now.fork()
	for want := range uint32(3) {
		now.join("ada", 0)
		now.tell("emit ripe")
		for _, w := range []timeline{now, now.fork()} {
			if events := w.pending.Events(); len(events) != 1 || events[0].Timeline != want {
				t.Fatalf("events %+v, want the timeline %d", events, want)
			}
		}
		var undelivered []Emitted
		if now, undelivered = start.fork().replace(now); undelivered[0].Timeline != want {
			t.Fatalf("undelivered events %+v, want the timeline %d", undelivered, want)
		}
	}
}
