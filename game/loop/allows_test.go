package loop

import (
	"bytes"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// lastKinds has the last kind of event of the release that introduced each format.
var lastKinds = map[journal.Format]journal.EventKind{
	journal.Format1: journal.EventSay, journal.Format2: journal.EventExclude, journal.Format3: journal.EventExclude,
	journal.Format4: journal.EventStored, journal.Format5: journal.EventRevived, journal.Format6: journal.EventClock,
	journal.Format7: journal.EventClock, journal.Format8: journal.EventMinClient,
	journal.Format9: journal.EventMinClient, journal.Format10: journal.EventTurnedAway,
	journal.Format11: journal.EventOversized, journal.Format12: journal.EventPardon,
	journal.Format13: journal.EventOptions,
}

func TestReleasedFormatsAllowNoLaterEvents(t *testing.T) {
	for format := journal.Format1; format <= journal.Latest(); format++ {
		for i := range 256 {
			k := journal.EventKind(i)
			known := k >= game.EventJoin && k <= game.EventAdmin || k >= journal.EventSpend && k <= lastKinds[format]
			known = known || k == game.EventRename && format >= journal.Format10
			known = known || k == game.EventSave && format >= journal.Format11
			if format.Allows(k) != known {
				t.Errorf("format %d, event %d: its release knows it: %t", format, k, known)
			}
		}
	}
}

// In every format, a match survives a panic and removes a deleted player, with events that its release knows.
func TestMatchWritesOnlyEventsOfItsFormat(t *testing.T) {
	for format, last := range lastKinds {
		bubble(t, func(t *testing.T) {
			var file bytes.Buffer
			m, _ := startTest(t, func(c *Config) {
				c.Record, c.Format, c.Progress = &file, format, true
				if format >= journal.Format5 {
					c.World, c.Name = true, "town"
				}
			})
			a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
			play(t, m, a, game.Input{Buttons: btnPanic})
			ok(t, m.Forget("b", "deleted"))
			ok(t, m.Leave(a))
			wait(40)
			if panics := m.cfg.Stats.Panics.Load(); b.why != "deleted" || panics != 1 {
				t.Errorf("format %d: %d panics, and the deleted player has %+v", format, panics, b)
			}
			stop(m)
			wait(1)
			head, records, _ := readJournal(t, file.Bytes())
			for _, r := range records {
				for _, e := range r.Events {
					if e.Kind > last {
						t.Errorf("format %d has event %d", format, e.Kind)
					}
				}
			}
			played, err := NewCore(counterDef(nil), head)
			ok(t, err)
			ok(t, played.Replay(records))
		})
	}
}

func TestContinueLeavesFormat5OnlyIfAllowed(t *testing.T) {
	for known, want := range map[journal.Format]journal.Format{0: 6, 5: 5, 7: 6} {
		bubble(t, func(t *testing.T) {
			old, _ := startTest(t, func(c *Config) { c.Format = journal.Format5 })
			core, err := NewCore(counterDef(nil), old.Header())
			ok(t, err)
			m, err := continued(Config{ID: "m", Game: counterDef(nil), Format: known}, core, old.sink)
			ok(t, err)
			if got := m.Header().Format; got != want {
				t.Errorf("with Config.Format %d: format %d, want %d", known, got, want)
			}
		})
	}
}
