package loop

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func noteReservations(t *testing.T, m *Match, list ...Reservation) {
	t.Helper()
	reply, err := m.NoteReservations(list...)
	ok(t, err)
	ok(t, (<-reply).Err)
}

func TestReservationLastsUntilItIsUsedOrExpires(t *testing.T) {
	kept := Reservation{Player: "kept", Until: 1000, Team: 1, Role: "tank", Ticket: "t"}
	for format, want := range map[journal.Format][]Reservation{journal.Format9: nil, journal.Latest(): {kept}} {
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, func(c *Config) { c.Format = format })
			enter(t, m, "quick", who("quick"))
			noteReservations(t, m, kept, Reservation{Player: "brief", Until: 20}, Reservation{Player: "a", Until: 1000},
				Reservation{Player: "refused", Until: 1000}, Reservation{Player: "quick", Until: 1000})
			noteReservations(t, m, Reservation{Player: "refused"})
			enter(t, m, "a", who("a"))
			wait(3 * m.cfg.Hz)
			if got := m.Info().Reservations; !slices.Equal(got, want) {
				t.Errorf("format %d has %+v", format, got)
			}
		})
	}
}

func TestDoorOfAContinuedMatchCountsItsReservations(t *testing.T) {
	bubble(t, func(t *testing.T) {
		old, _ := startMarket(t, func(c *Config) { c.Format = journal.Latest() })
		for _, id := range []string{"b", "c"} {
			wantKnock(t, old, id, 0, "<nil>")
			noteReservations(t, old, Reservation{Player: id, Until: 1000})
		}
		old.Retire(OverMoved, "moved")
		<-old.Done()
		m, err := Continue(Config{ID: old.ID(), Epoch: old.cfg.Epoch, Game: old.cfg.Game}, old.Core(), &sink{t: t})
		ok(t, err)
		defer stop(m)
		wantKnock(t, m, "d", 0, "not today")
		wantKnock(t, m, "b", 0, "<nil>")
		wantKnock(t, m, "c", 0, "<nil>")
	})
}
