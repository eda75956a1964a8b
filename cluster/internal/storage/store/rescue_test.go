package store

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestRefusedGrantIsRescuedOnce(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		x.payer("p", "a")
		x.payer("sender", "a")
		x.queue(100_000, game.MaxGrantBacklog/2)
		for k, c := range []struct {
			to, refundTo   string
			why            Refusal
			running, ended string // who has it
		}{
			{"nobody", "sender", NoPlayer, "sender", "sender"},
			{"", "sender", NoPlayer, "sender", "sender"},
			{"nobody", "", NoPlayer, "", ""},
			{"p", "sender", TooMany, "sender", "sender"},
			{"p", "", TooMany, "", "p"},
			{"p", "sender", NoKind, "", "p"},
			{"nobody", "sender", NoKind, "", "sender"},
			{"nobody", "sender", StaleSave, "", ""},
		} {
			g := sending(int64(1+k), c.to)
			g.RefundTo, g.MatchSave, g.Final, g.Yields, g.Gift = c.refundTo, "g", true, true, true
			switch c.why {
			case NoKind:
				g.Game = ""
			case StaleSave:
				g.Refusal = StaleSave
			}
			for attempt, want := range []string{c.running, c.running, c.ended, c.ended} {
				g.Orphan = attempt >= 2
				x.send(g, false, c.why)
				list, err := s.grants(t.Context(), `id = $1 AND game = 'g' AND settled <= 0`, []any{rescueID(g.ID)})
				check(t, err)
				rescued, err := s.Rescued(t.Context(), g.ID)
				if err != nil || rescued != (want != "") || rescued && (len(list) != 1 || list[0].Player != want) {
					t.Errorf("%+v, attempt %d: %+v, %v", c, attempt, list, err)
				}
			}
		}
	})
}

func TestRefundComesWithTheRefusalOrIsLeftToTheMatch(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		early, paid := paidBy(1, "nobody"), paidBy(2, "nobody", 0)
		early.RefundTo, paid.RefundTo = "p", "p"
		x.send(&early.Sending, false, NoPlayer) // its sender is not known yet
		x.writeLedger(&Ledger{Saves: []*Save{x.payer("p", "a")}, Grants: []LedgerGrant{early, paid}}, 0, 0)
		x.send(&early.Sending, false, NoPlayer)
		x.wantWaiting("p", rescueID(2))
	})
}

func TestEndThatWasUndoneRescuesNothing(t *testing.T) {
	withPayer(t, "a later epoch knows of the refusal", func(x *saver, _ int64) {
		g := paidBy(1, "nobody").Sending
		g.RefundTo, g.Handled, g.Epoch = "p", true, 2
		x.send(&g, false, NoPlayer)
		g.Orphan, g.Epoch = true, 1
		x.send(&g, false, NoPlayer)
		x.wantWaiting("p")
		g.Epoch = 2
		x.send(&g, false, NoPlayer)
		x.wantWaiting("p", rescueID(1))
	})
}
