package store

import (
	"fmt"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game"
)

// payer seats a player in a match, and returns their save with a payment.
func (x *saver) payer(player, match string) *Save {
	_, lease, err := x.s.Enter(x.Context(), entrant(player, "P", "g", match))
	check(x, err)
	check(x, x.s.Seat(x.Context(), player, "g", lease))
	save := payment(lease)
	save.Player, save.Match = player, match
	return save
}

func paidBy(id int64, to string, payers ...int) LedgerGrant {
	g := LedgerGrant{Sending: *sending(id, to), Payment: Payment{Tick: 2}, Payers: payers}
	g.Final, g.Seated = true, to != "nobody"
	return g
}

func (x *saver) writeLedger(l *Ledger, reclaim int64, want int) {
	x.Helper()
	if _, added, err := x.s.WriteLedger(x.Context(), l, reclaim); added != want || err != nil {
		x.Errorf("%d grants added, %v; want %d", added, err, want)
	}
}

func TestLedgerAddsThePaidGrants(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		x.payer("guest", "c")
		_, err := s.Move(t.Context(), "guest", "account", "")
		check(t, err)
		l := &Ledger{Saves: []*Save{x.payer("p", "a"), x.payer("q", "a")}, Grants: []LedgerGrant{
			paidBy(9, "guest"), paidBy(8, "guest", 0), paidBy(7, "account", 0), paidBy(6, "guest"),
			paidBy(1, "r", 0), paidBy(2, "r", 1), paidBy(3, "r", 0, 1)}}
		x.payer("q", "b") // a second tab
		x.writeLedger(l.Essential(), 0, 4)
		x.writeLedger(l.Essential(), 0, 0)
		x.wantWaiting("account", 9, 8, 7)
		x.wantWaiting("r", 1)
		x.payer("p", "b") // after the payment
		x.writeLedger(l.Essential(), l.Saves[1].Lease, 2)
		x.wantWaiting("r", 1, 2, 3)
	})
}

func TestPaymentIsUndoneIfItsGrantFails(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		l := &Ledger{Saves: []*Save{x.payer("p", "a")}, Grants: []LedgerGrant{paidBy(1, "q", 0), paidBy(2, "r", 0)}}
		check(t, s.update(t.Context(), func(c *conn) {
			c.exec(`ALTER TABLE overtime_grants ADD COLUMN fault BIGINT CHECK (id <> 2)`)
		}))
		_, _, err := s.WriteLedger(t.Context(), l, 0)
		if stored := profile(t, s, "p").Saves["g"]; err == nil || len(stored) > 0 {
			t.Errorf("stored %q, %v", stored, err)
		}
		x.wantWaiting("q")
	})
}

func TestLedgersThatPayEachOtherDoNotDeadlock(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		const players = maxSharedPlayers + 2
		x := &saver{T: t, s: s}
		var ledgers [2]Ledger
		for k := range 2 * players {
			l := &ledgers[k%2]
			l.Grants = append(l.Grants, paidBy(int64(1+k), fmt.Sprint("p", k^1), len(l.Saves)))
			l.Saves = append(l.Saves, x.payer(fmt.Sprint("p", k), fmt.Sprint("m", k%2)))
		}
		var all sync.WaitGroup
		for _, l := range ledgers {
			all.Go(func() { x.writeLedger(&l, 0, players) })
		}
		all.Wait()
	})
}

// gifts returns grants from "sender" with consecutive ids.
func gifts(first, count int, to string) (list []LedgerGrant) {
	for k := range count {
		g := paidBy(int64(first+k), to)
		g.Yields, g.Gift, g.RefundTo = true, true, "sender"
		list = append(list, g)
	}
	return list
}

func TestLedgerCountsItsOwnGrantsTowardsTheLimits(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		const count = game.MaxWaitingGifts + 10
		x := &saver{T: t, s: s}
		x.payer("sender", "a")
		x.queue(100_000, game.MaxGrantBacklog/2-2)
		l := &Ledger{Grants: append(gifts(1, 4, "p"), gifts(10, count, "q")...)}
		l.Grants = append(l.Grants, l.Grants[0])
		x.writeLedger(l, 0, 2+count)
		x.writeLedger(l, 0, 0)
		x.wantWaiting("sender", rescueID(3), rescueID(4))
		offered, err := s.WaitingFor(t.Context(), []string{"q"})
		check(t, err)
		all, err := s.GrantsOf(t.Context(), "q")
		if len(offered) != game.MaxWaitingGifts || len(all) != count || err != nil {
			t.Fatalf("%d of %d are on offer, %v", len(offered), len(all), err)
		}
		for k := 1; k < count; k++ {
			if all[k].ID != all[k-1].ID+1 || !all[k].Sent.After(all[k-1].Sent) {
				t.Fatalf("%+v follows %+v", all[k], all[k-1])
			}
		}
	})
}

func BenchmarkLedger(b *testing.B) {
	databases := map[string]func(testing.TB) string{"sqlite": storetest.SQLite, "postgres": storetest.Postgres}
	for name, address := range databases {
		for _, count := range []int{1024, 4096, 8192} {
			b.Run(fmt.Sprint(name, "/", count), func(b *testing.B) {
				s := open(b, address(b))
				check(b, s.Ping(b.Context()))
				for first := 1; b.Loop(); first += count {
					l := &Ledger{Grants: gifts(first, count, fmt.Sprint("p", first))}
					if _, added, err := s.WriteLedger(b.Context(), l, 0); added != count || err != nil {
						b.Fatal(added, err)
					}
				}
			})
		}
	}
}
