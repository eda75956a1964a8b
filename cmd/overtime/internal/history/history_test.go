package history

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
)

// Of the made-up history: a match of two players at 30 Hz. A owns it up to tick 60 in epoch 1 and steps three more that nobody sees; B goes on from tick 60
// in epoch 3 up to tick 120.
const (
	madeUpTake = 60
	madeUpZomb = 63
	madeUpEnd  = 120
)

// stateAt is the state of the made-up match.
func stateAt(tick uint32) TickState {
	m := TickState{Tick: tick, round: 1, hash: uint64(tick) * 1001}
	for player := uint32(1); player <= 2; player++ {
		m.players = append(m.players, playerState{player: player, ack: tick, answers: tick, points: int32(tick / 20)})
		m.applied = append(m.applied, applied{player, tick, tick, tick})
	}
	return m
}

func madeUpTenure(node string, epoch, base, last uint32) Tenure {
	t := Tenure{node: node, Match: "m", Epoch: epoch, Whole: true}
	if base > 0 {
		t.Base = stateAt(base)
		t.Base.applied = nil
	}
	for tick := base + 1; tick <= last; tick++ {
		t.Ticks = append(t.Ticks, stateAt(tick))
	}
	return t
}

func timeOf(tick uint32) time.Duration { return time.Duration(tick) * time.Second / 30 }

// madeUp is a history in which nothing is wrong.
func madeUp() *History {
	h := &History{Matches: []string{"m"}, Hz: 30, Over: timeOf(madeUpEnd)}
	a, b := madeUpTenure("A", 1, 0, madeUpZomb), madeUpTenure("B", 3, madeUpTake, madeUpEnd)
	for i := madeUpTake; i < madeUpZomb; i++ {
		a.Ticks[i].hash++ // it woke up, and other inputs reached it
	}
	h.Tenures = []Tenure{b, a} // in any order
	for player := uint32(1); player <= 2; player++ {
		s := Sight{Match: "m", Player: player}
		for tick := uint32(1); tick <= madeUpEnd; tick++ {
			f := bots.Seen{At: timeOf(tick), Tick: tick, Epoch: 1, View: tick * 7, Ack: tick}
			switch {
			case tick > madeUpTake:
				f.Epoch = 3
			case tick > madeUpTake-2:
				continue // lost with the node: on their way, or not yet sent
			}
			s.Frames = append(s.Frames, f)
		}
		h.Sights = append(h.Sights, s)
	}
	return h
}

func (h *History) of(node string) *Tenure {
	return &h.Tenures[slices.IndexFunc(h.Tenures, func(t Tenure) bool { return t.node == node })]
}

// saw returns a player's frame of a tick.
func (h *History) saw(player, tick uint32) *bots.Seen {
	f := h.Sights[player-1].Frames
	return &f[slices.IndexFunc(f, func(x bots.Seen) bool { return x.Tick == tick })]
}

func TestHistoryTrue(t *testing.T) {
	h := madeUp()
	if v := h.Check(); !reflect.DeepEqual(v, verdict{}) {
		t.Errorf("%+v", v)
	}
	a := h.of("A") // its process died: the end of its record is missing, and half of a block is there
	a.Ticks, a.Whole = a.Ticks[:madeUpTake-5], false
	if v := h.Check(); !reflect.DeepEqual(v, verdict{}) {
		t.Errorf("a torn record: %+v", v)
	}
	if a.Ticks = a.Ticks[:10]; madeUpTake-10 <= h.Hz {
		t.Fatal("the disk is not slow")
	}
	if v := h.Check(); !reflect.DeepEqual(v, verdict{}) {
		t.Errorf("a disk slower than the node: %+v", v)
	}
	h = madeUp() // a slow player has some rows as they are and others as they predict them: nobody else has that state
	s := &h.Sights[1]
	s.Frames = slices.DeleteFunc(s.Frames, func(f bots.Seen) bool { return f.Tick%3 != 0 })
	for i := range s.Frames {
		s.Frames[i].View++
		s.Frames[i].Ack -= min(s.Frames[i].Ack, 1) // the player may be told of that later
	}
	if v := h.Check(); !reflect.DeepEqual(v, verdict{}) {
		t.Errorf("a slow player: %+v", v)
	}
}

// A match that is made again, since the node that was to tell of it died, is played by nobody and ends.
func TestHistoryOfAMatchMadeTwice(t *testing.T) {
	h := madeUp()
	first := madeUpTenure("A", 1, 0, madeUpEnd)
	first.Match = "made before"
	first.Base.players = nil
	for i := range first.Ticks {
		first.Ticks[i].players, first.Ticks[i].applied = nil, nil
	}
	h.Tenures = append(h.Tenures, first)
	if v := h.Check(); len(v.Notes) > 0 {
		t.Errorf("%+v", v)
	}
}

// Every way in which a history can be wrong is found, and counted under its name.
func TestHistoryForged(t *testing.T) {
	for name, c := range map[string]struct {
		forge func(h *History)
		found func(v *verdict) int
		says  string
	}{
		"nobody records the match": {func(h *History) { h.Tenures = nil }, lost, "no node recorded"},
		"the match ends": {func(h *History) {
			for i := range h.Sights {
				h.Sights[i].Frames = h.Sights[i].Frames[:40]
			}
		}, lost, "no player saw it continue"},
		"nobody got in":       {func(h *History) { h.Sights = nil }, lost, "no player saw it continue"},
		"one does not return": {func(h *History) { h.Sights[0].Frames = h.Sights[0].Frames[:40] }, absent, "1 of its 2 players"},
		"two show an epoch": {func(h *History) {
			h.Tenures = append(h.Tenures, madeUpTenure("C", 3, madeUpTake, madeUpEnd))
		}, owners, "players saw ticks of"},
		"two own an epoch and differ": {func(h *History) {
			c := madeUpTenure("C", 1, 0, 1)
			c.Ticks[0].hash++
			for i := range h.Sights {
				h.Sights[i].Frames = h.Sights[i].Frames[1:]
			}
			h.Tenures = append(h.Tenures, c)
		}, owners, "differ at tick 1"},
		"a zombie shows a tick": {func(h *History) {
			f := h.saw(1, madeUpTake+1)
			f.Epoch, f.View = 1, 7*f.Tick
		}, rollbacks, "was superseded"},
		"an epoch that nobody recorded": {func(h *History) { h.saw(1, madeUpTake+1).Epoch = 2 }, rollbacks, "no node recorded"},
		"the successor lacks a tick that was seen": {func(h *History) {
			*h.of("B") = madeUpTenure("B", 3, madeUpTake-10, madeUpEnd)
		}, rollbacks, "was superseded"},
		"the beginning is missing": {func(h *History) {
			*h.of("A") = madeUpTenure("A", 1, 10, madeUpZomb)
		}, rollbacks, "its start is not recorded"},
		"the successor goes back before the predecessor": {func(h *History) {
			h.Tenures = append(h.Tenures, madeUpTenure("C", 5, madeUpTake-10, madeUpEnd))
		}, rollbacks, "the previous owner began at 60"},
		"the clock leaps": {func(h *History) {
			*h.of("A") = madeUpTenure("A", 1, 0, madeUpTake-2)
		}, rollbacks, "the previous owner reached 58"},
		"the clock leaps, torn": {func(h *History) {
			*h.of("A") = madeUpTenure("A", 1, 0, 20)
			h.of("A").Whole = false
			for i := range h.Sights {
				h.Sights[i].Frames = slices.DeleteFunc(h.Sights[i].Frames, func(f bots.Seen) bool { return f.Tick > 20 && f.Epoch == 1 })
			}
		}, rollbacks, "the previous owner reached 20"},
		"the clock is reset": {func(h *History) {
			for i := range h.Sights {
				for k := range h.Sights[i].Frames {
					if f := &h.Sights[i].Frames[k]; f.Epoch == 3 {
						f.Tick -= madeUpTake
					}
				}
			}
		}, rollbacks, "after tick 58"},
		"an epoch falls":      {func(h *History) { h.saw(2, 30).Epoch = 4 }, rollbacks, "after tick 30 of epoch 4"},
		"the scores fall":     {func(h *History) { h.of("B").Base.players[1].points = 1 }, rollbacks, "falls from 3 to 1"},
		"another state taken": {func(h *History) { h.of("B").Base.hash++ }, rollbacks, "was rolled back"},
		"another hash":        {func(h *History) { h.of("B").Base.hash++ }, hashes, "a different state of tick 60"},
		"players see two":     {func(h *History) { h.saw(1, 70).View++ }, hashes, "two different states of tick 70"},
		"the replay differs":  {func(h *History) { h.of("B").differs = 2 }, hashes, "differs 2 times"},
		"another player": {func(h *History) { h.Sights[0].Others = 1 }, rollbacks,
			"reconnected as a different player"},
		"an answer taken back": {func(h *History) { h.saw(1, 70).Ack = 50 }, inputs, "samples acknowledged, then only"},
		"an answer of which one is told too soon": {func(h *History) {
			s := &h.Sights[0]
			s.Frames = slices.DeleteFunc(s.Frames, func(f bots.Seen) bool { return f.Tick%3 != 0 })
			s.Frames[3].Ack++
		}, inputs, "the journal says"},
		"an answer that the journal lacks": {func(h *History) {
			for i := range h.of("B").Ticks {
				h.of("B").Ticks[i].players[0].ack--
			}
		}, inputs, "the journal says"},
		"a sample twice": {func(h *History) {
			m := &h.of("B").Ticks[3]
			m.applied = append(m.applied, applied{1, m.Tick - 1, m.Tick - 1, m.Tick})
		}, inputs, "sample 63 of player 1 after 64"},
		"a sample again after the change": {func(h *History) {
			m := &h.of("B").Ticks[0]
			m.applied = append([]applied{{2, m.Tick - 1, m.Tick - 1, m.Tick}}, m.applied...)
		}, inputs, "sample 60 of player 2 after 60"},
		"a sample again under a new number": {func(h *History) {
			a := &h.of("B").Ticks[0].applied[1]
			a.seen, a.ack = a.seen-1, a.ack-1
		}, inputs, "sample 61 of player 2 after 60"},
		"answers fall at the change": {func(h *History) {
			for i := range h.of("B").Ticks {
				h.of("B").Ticks[i].players[0].answers -= 5
			}
		}, inputs, "player 1 has 61 samples acknowledged, down from 60"},
		"an answer without a name": {func(h *History) {
			for _, x := range []string{"A", "B"} {
				for i := range h.of(x).Ticks {
					h.of(x).Ticks[i].players[0].answers--
				}
			}
		}, inputs, "of 119 the answer has a name"},
		"applied and not answered": {func(h *History) {
			b := h.of("B")
			last := &b.Ticks[len(b.Ticks)-1]
			last.applied = append(last.applied, applied{1, 500, 0, 500})
		}, inputs, "sample 500 of player 1 was applied"},
	} {
		h := madeUp()
		c.forge(h)
		v := h.Check()
		if c.found(&v) == 0 || !slices.ContainsFunc(v.Notes, func(s string) bool { return strings.Contains(s, c.says) }) {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func lost(v *verdict) int      { return v.Lost }
func owners(v *verdict) int    { return v.Owners }
func rollbacks(v *verdict) int { return v.Rollbacks }
func hashes(v *verdict) int    { return v.Hashes }
func inputs(v *verdict) int    { return v.Inputs }
func absent(v *verdict) int    { return v.absent }

// A sample that a quiet match repeats is no duplicate.
func TestHistoryWithRepeatedInput(t *testing.T) {
	h := madeUp()
	m := &h.of("B").Ticks[3]
	m.applied[0].seq-- // as version 0.3 numbers it
	b := h.of("B")
	end := stateAt(madeUpEnd + 1)
	end.players, end.applied[0].ack, end.applied[1].ack = b.Ticks[len(b.Ticks)-1].players, madeUpEnd, madeUpEnd
	b.Ticks = append(b.Ticks, end)
	if v := h.Check(); len(v.Notes) > 0 {
		t.Errorf("%+v", v)
	}
}

func TestGap(t *testing.T) {
	h := madeUp()
	if gap, ok := GapOf(h.Sights[0].Frames, timeOf(madeUpTake)); !ok || gap != timeOf(61)-timeOf(58) {
		t.Errorf("%v, %v", gap, ok)
	}
	// A frame that was on its way when the node died is the old owner's still.
	if gap, ok := GapOf(h.Sights[0].Frames, timeOf(40)); !ok || gap != timeOf(61)-timeOf(58) {
		t.Errorf("%v, %v", gap, ok)
	}
	for _, frames := range [][]bots.Seen{nil, h.Sights[0].Frames[:50], h.Sights[0].Frames[80:]} {
		if gap, ok := GapOf(frames, timeOf(60)); ok {
			t.Errorf("%v", gap)
		}
	}
}

// A player holds a button whose sample came too late. The server acknowledges it without applying it, and repeats it.
func TestHistoryWithRepeatedLateInput(t *testing.T) {
	for name, c := range map[string]struct {
		late   []uint32
		seen   uint32 // more than that of the last applied sample
		faults int
	}{
		"repeated":                 {[]uint32{1}, 2, 0},
		"no sample was late":       {nil, 2, 1},
		"another player's":         {[]uint32{2}, 2, 1},
		"the applied sample again": {[]uint32{1}, 0, 1},
	} {
		h := madeUp()
		b := h.of("B")
		discard, repeat := stateAt(madeUpEnd+1), stateAt(madeUpEnd+2)
		discard.applied, discard.late = discard.applied[1:], c.late
		repeat.players[0] = discard.players[0]
		repeat.applied[0] = applied{1, madeUpEnd + 1, madeUpEnd + c.seen, madeUpEnd + 1}
		b.Ticks = append(b.Ticks, discard, repeat)
		if v := h.Check(); v.Inputs != c.faults {
			t.Errorf("%s: %+v", name, v)
		}
	}
}
