package structs_test

import (
	"maps"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

func TestPauseStopsTimersButNotDates(t *testing.T) {
	type state struct {
		Due uint32 `show:"all"`
	}
	type alarm struct{ Name string }
	rang := map[string]uint32{}
	def := structs.Rules[state]{
		Def: game.Def{Name: "alarms", Version: 1, Hz: 10, Seats: 1, Unattended: true, Clock: true},
		Step: func(s *state, t *structs.Tick) {
			switch t.N {
			case 1:
				s.Due = t.N + 50
				t.After(5, alarm{"timer"})
				t.At(t.Now()+5*game.Second, alarm{"date"})
			case s.Due:
				rang["deadline"] = t.N
			}
		},
		Postpone:     func(s *state, ticks uint32) { s.Due += ticks },
		NextDeadline: func(s *state) uint32 { return s.Due },
		Handlers: []structs.Handler[state]{
			structs.Timer(func(_ *state, t *structs.Tick, a alarm) { rang[a.Name] = t.N }),
		},
	}.Game()
	events := map[uint32][]journal.Event{
		1: {loop.ClockEvent(1e12)}, 10: {{Kind: journal.EventPause, Number: 1}}, 30: {{Kind: journal.EventPause}},
	}
	// The recordings of earlier releases have pauses without postponing, and replay as they were played.
	for postpones, due := range map[bool]uint32{true: 71, false: 51} {
		clear(rang)
		head := journal.Header{Game: def.Name, Version: 1, Hz: 10, Every: 1, Seats: 1, Format: journal.Latest()}
		core, err := loop.NewCore(def, head)
		for tick := uint32(1); tick < 80 && err == nil; tick++ {
			rec := journal.Record{Tick: tick}
			if postpones && core.Paused() {
				core.Sleep(1000) // which must skip nothing
				rec.Events = append(rec.Events, journal.PostponeEvent())
			}
			rec.Events = append(rec.Events, events[tick]...)
			err = core.Apply(&rec)
		}
		if err != nil || !maps.Equal(rang, map[string]uint32{"timer": due, "deadline": due, "date": 51}) {
			t.Errorf("postpones %v: %v, error %v", postpones, rang, err)
		}
	}
}
