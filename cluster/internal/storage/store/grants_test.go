package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func sending(id int64, player string) *Sending {
	return &Sending{Grant: Grant{ID: id, Player: player, Game: "g", Kind: "gold", Data: []byte("5")}}
}

func (x *saver) send(g *Sending, wantAdded bool, want Refusal) {
	x.Helper()
	if added, refusal, err := x.s.AddGrant(x.Context(), g); added != wantAdded || refusal != want || err != nil {
		x.Fatalf("grant %d: added %t, refusal %q, %v", g.ID, added, refusal, err)
	}
}

// accept writes a save with receipts.
func (x *saver) accept(lease int64, data string, want Outcome, receipts ...int64) {
	x.Helper()
	x.version++
	r, err := x.s.Save(x.Context(), &Save{Player: "p", Game: "g", Lease: lease, Version: x.version, Match: "m",
		Data: []byte(data), Receipts: receipts}, false)
	if r.Outcome != want || err != nil {
		x.Fatalf("saving %q: %+v, %v", data, r, err)
	}
}

func (x *saver) wantWaiting(player string, ids ...int64) {
	x.Helper()
	list, err := x.s.WaitingFor(x.Context(), []string{player, "other"})
	check(x, err)
	full, err := x.s.GrantsOf(x.Context(), player)
	check(x, err)
	if !slices.EqualFunc(list, ids, func(g Waiting, id int64) bool { return g.ID == id && g.Player == player }) ||
		!slices.EqualFunc(full, ids, func(g Grant, id int64) bool { return g.ID == id && string(g.Data) == "5" }) {
		x.Fatalf("waiting: %+v and %+v; want %v", list, full, ids)
	}
}

// withGrants runs a test with a seated player, for whom the grants 3 and then 2 wait.
func withGrants(t *testing.T, test func(x *saver, lease int64)) {
	both(t, func(t *testing.T, s *Store) { test(seatWithGrants(t, s)) })
}

func seatWithGrants(t *testing.T, s *Store) (x *saver, lease int64) {
	x = &saver{T: t, s: s}
	lease = x.seat(x.offer("a"))
	x.send(sending(3, "p"), true, "")
	x.send(sending(2, "p"), true, "")
	return x, lease
}

func TestASaveSettlesItsGrants(t *testing.T) {
	if maxReceipts != journal.MaxReceipts {
		t.Error("the store and the journal differ about the number of receipts")
	}
	withGrants(t, func(x *saver, a int64) {
		x.wantWaiting("p", 3, 2)
		x.accept(a, "5", SaveWritten, 3)
		x.accept(a, "6", SaveWritten, 3)
		x.wantWaiting("p", 2)
		x.send(sending(3, "p"), false, "")
		save, b, err := x.s.Enter(x.Context(), entrant("p", "", "g", "b"))
		if !slices.Equal(save.Receipts, Receipts{3}) || err != nil {
			x.Fatalf("%+v, %v", save, err)
		}
		x.accept(b, "by a version without grants", SaveWritten)
		x.accept(a, "stale", SaveTaken, 3, 2)
		x.wantWaiting("p", 2)
		x.accept(b, "with a grant that the database has lost", SaveWritten, 7)
		x.send(sending(7, "p"), false, "")
		x.wantWaiting("p", 2)
	})
}

func TestRefusedGrants(t *testing.T) {
	withGrants(t, func(x *saver, _ int64) {
		other, unknown, final := sending(3, "p"), sending(4, "p"), sending(5, "q")
		other.Data, unknown.Game, final.Final = []byte("6"), "", true
		x.send(other, false, KeyReused)
		x.send(sending(3, "q"), false, KeyReused)
		x.send(unknown, false, NoKind)
		x.send(final, false, NoPlayer)
		x.send(sending(6, "q"), false, NoPlayer)
		seated := sending(6, "q")
		seated.Seated = true
		x.send(seated, true, "")
		x.send(final, false, NoPlayer)
		for id := range int64(game.MaxWaitingGrants - 2) {
			x.send(sending(100+id, "p"), true, "")
		}
		x.send(sending(8, "p"), true, "")
		unknown.ID, unknown.Refusal = 3, "the sender's"
		x.send(unknown, false, "")
		for player, want := range map[string]bool{"q": false, "p": true} {
			if cancelled, err := x.s.CancelGrant(x.Context(), player, 3); (cancelled != nil) != want || err != nil {
				x.Fatalf("cancelling for %s: %v, %v", player, cancelled, err)
			}
		}
		x.send(sending(3, "p"), false, "")
		x.send(sending(8, "p"), false, "")
	})
}

func TestConcurrentRepeatsAddOneGrant(t *testing.T) {
	withGrants(t, func(x *saver, _ int64) {
		check(x, x.s.SetName(x.Context(), "q", "Q"))
		var added atomic.Int32
		var senders sync.WaitGroup
		for i := range 8 {
			senders.Go(func() {
				ok, _, err := x.s.AddGrant(x.Context(), sending(9, []string{"p", "q"}[i%2]))
				if err != nil {
					x.Error(err)
				} else if ok {
					added.Add(1)
				}
			})
		}
		if senders.Wait(); added.Load() != 1 {
			x.Errorf("added %d times", added.Load())
		}
	})
}

// B has read the save before A writes it with grants, and then replaces it.
func TestOverwrittenGrantsWaitAgain(t *testing.T) {
	withGrants(t, func(x *saver, a int64) {
		b := x.offer("b")
		x.accept(a, "10", SaveWritten, 3, 2)
		x.accept(a, "11", SaveWritten, 3, 2)
		x.seat(b)
		x.wantWaiting("p")
		x.accept(b, "5", SaveWritten, 2)
		x.wantWaiting("p", 3)
		x.accept(b, "10", SaveWritten, 2, 3)
		x.accept(b, "after many more grants", SaveWritten)
		x.wantWaiting("p")
	})
}

func TestASecondEntryHasTheGrantsOfItsSave(t *testing.T) {
	withGrants(t, func(x *saver, a int64) {
		x.offer("b")
		x.accept(a, "10", SaveWritten, 3, 2)
		x.accept(x.seat(x.offer("b")), "by a version without grants", SaveWritten)
		x.wantWaiting("p")
	})
}

func TestADeferredSaveSettlesWhenItIsWritten(t *testing.T) {
	withGrants(t, func(x *saver, a int64) {
		x.seat(x.offer("b"))
		x.accept(a, "5", SaveDeferred, 3)
		x.wantWaiting("p", 3, 2)
		check(x, x.s.WriteDeferred(x.Context(), "p", "g"))
		x.wantWaiting("p", 2)
	})
}

func TestASpentGrantEndsRevokedLeases(t *testing.T) {
	withGrants(t, func(x *saver, a int64) {
		x.accept(a, "0", SaveWritten)
		b := x.seat(x.offer("b"))
		x.accept(a, "5", SaveDeferred, 3)
		x.accept(b, "0", SaveWritten, 3)
		check(x, x.s.WriteDeferred(x.Context(), "p", "g"))
		if save := string(profile(x.T, x.s, "p").Saves["g"]); save != "0" {
			x.Errorf("the grant has had a second effect: %s", save)
		}
	})
}

func TestALostLeaseDoesNotLoseGrants(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		x, a := seatWithGrants(t, open(t, address))
		rewind := storetest.Mark(t, address)
		b := x.seat(x.offer("b"))
		rewind()
		time.Sleep(4 * leaseUnit * time.Millisecond)
		x.accept(a, "5", SaveWritten, 3)
		x.accept(b, "1", SaveWritten)
		x.wantWaiting("p", 3, 2)
	})
}

func TestGrantsFollowTheirPlayer(t *testing.T) {
	withGrants(t, func(x *saver, a int64) {
		ctx := x.Context()
		_, err := x.s.Move(ctx, "p", "account", "A")
		check(x, err)
		x.send(sending(3, "account"), false, "")
		x.send(sending(4, "p"), true, "")
		x.accept(a, "5", SaveWritten, 3)
		x.wantWaiting("p", 2, 4)
		copied := &saver{T: x.T, s: open(x, storetest.SQLite(x))}
		_, err = Copy(ctx, x.s, copied.s)
		check(x, err)
		copied.wantWaiting("account", 2, 4)
		copied.send(sending(3, "p"), false, "")

		check(x, x.s.Delete(ctx, "account"))
		x.wantWaiting("account")
		x.send(sending(2, "p"), false, "")
		seated := sending(5, "p")
		seated.Seated = true
		x.send(seated, false, NoPlayer)
		var export strings.Builder
		_, err = x.s.Export(ctx, &export)
		if text := export.String(); strings.Contains(text, `"account"`) || strings.Contains(text, `"p"`) || err != nil {
			x.Errorf("after the deletion: %s, %v", text, err)
		}
	})
}

func TestPruneGrants(t *testing.T) {
	withGrants(t, func(x *saver, a int64) {
		ctx := x.Context()
		run := func(statement string) (changed int64) {
			check(x, x.s.autocommit(ctx, func(c *conn) { changed = c.exec(statement) }))
			return changed
		}
		age := func(d time.Duration) {
			run(fmt.Sprintf(`UPDATE overtime_grants SET settled = settled - %d WHERE settled > 0`, d.Milliseconds()+1))
			check(x, x.s.Prune(ctx))
		}
		x.accept(a, "5", SaveWritten, 3)
		if age(deliveredLife); run(`UPDATE overtime_grants SET sent = sent WHERE data IS NOT NULL`) != 1 {
			x.Error("a settled grant keeps its data")
		}
		x.send(sending(3, "p"), false, "")
		age(appliedLife)
		x.send(sending(3, "p"), true, "")
	})
}

func TestScoreCountsOnce(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		score := func(key, player string, points int64, wantWritten bool, want Refusal) {
			t.Helper()
			r := &Result{Match: key, Scores: []Score{{"b", player, points, false}}}
			if written, refusal, err := s.Score(ctx, r); written != wantWritten || refusal != want || err != nil {
				t.Fatalf("%s: %t, %q, %v", key, written, refusal, err)
			}
		}
		score("1", "p", 5, true, "")
		score("1", "p", 6, false, KeyReused)
		score("1", "q", 5, false, KeyReused)
		_, err := s.Move(ctx, "p", "account", "A")
		check(t, err)
		score("1", "account", 5, false, "")
		if score("2", "p", 5, true, ""); profile(t, s, "account").Scores["b"] != 10 {
			t.Errorf("%+v", profile(t, s, "account"))
		}
		check(t, s.Delete(ctx, "account"))
		if score("3", "p", 5, false, NoPlayer); !profile(t, s, "p").Seen.IsZero() {
			t.Error("the deleted player is back")
		}
		check(t, s.Return(ctx, Visit{Player: "p", Match: "m", Time: time.Now()}))
		score("3", "p", 5, true, "")
	})
}

func TestATransferDoesNotBringADeletedPlayerBack(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, x := t.Context(), Entrant{Player: "p", Name: "P", Game: "g", Match: "m", Transferred: true}
		check(t, s.Delete(ctx, "p"))
		_, _, entering := s.Enter(ctx, x)
		_, _, holding := s.Hold(ctx, x)
		if !errors.Is(entering, ErrDeleted) || !errors.Is(holding, ErrDeleted) || !profile(t, s, "p").Seen.IsZero() {
			t.Errorf("%v, %v", entering, holding)
		}
		check(t, s.Return(ctx, Visit{Player: "p", Match: "other", Time: time.Now()}))
		_, _, err := s.Enter(ctx, x)
		check(t, err)
	})
}

func TestADeletionWaitsUntilItIsFinished(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		noted, err := s.DeleteAndNote(ctx, []string{"p", "account"}, true)
		check(t, err)
		take := func(hook, want bool) {
			t.Helper()
			x, err := s.TakeDeletion(ctx, hook, time.Hour)
			if (x != nil) != want || err != nil || want && !slices.Equal(x.Players, []string{"account", "p"}) {
				t.Fatalf("%+v, %v", x, err)
			}
		}
		take(false, false)
		take(true, true)
		take(true, false)
		check(t, s.PostponeDeletion(ctx, noted.ID, 0))
		take(true, true)
		check(t, errors.Join(s.PostponeDeletion(ctx, noted.ID, 0), s.FinishDeletion(ctx, noted.ID)))
		take(true, false)
	})
}

// Development builds have made databases of schema 4.
func TestMigratesTheFourthSchema(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		x, a := seatWithGrants(t, convert(t, openSchema(t, address, 4)))
		x.accept(a, "5", SaveWritten, 3)
		x.wantWaiting("p", 2)
	})
}

func TestBacklogIsOfferedInOrderAndInPortions(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		lease := x.seat(x.offer("a"))
		const portion, purchase = game.MaxWaitingGifts, 9999
		var ids []int64
		for id := range int64(3 * portion) {
			g := sending(1000-id, "p")
			g.Yields, ids = true, append(ids, g.ID)
			x.send(g, true, "")
		}
		advance := func(passed, want []int64, more bool) {
			t.Helper()
			_, err := s.Advance(t.Context(), "p", "g", passed)
			check(t, err)
			list, err := s.WaitingFor(t.Context(), []string{"p"})
			check(t, err)
			backlog, err := s.Backlogged(t.Context(), []string{"p", "q"})
			check(t, err)
			if !slices.EqualFunc(list, want, func(g Waiting, id int64) bool { return g.ID == id }) ||
				backlog["p"] != more {
				t.Fatalf("on offer: %v, backlog: %v; want %v", list, backlog, want)
			}
		}
		first, second, third := ids[:portion:portion], ids[portion:2*portion], ids[2*portion:]
		x.send(sending(purchase, "p"), true, "")
		check(t, s.Prune(t.Context()))
		advance(nil, append(first, purchase), true)
		x.accept(lease, "1", SaveWritten, purchase)
		advance(first, second, true)
		x.accept(lease, "2", SaveWritten, second...)
		advance(nil, third, true)
		x.accept(lease, "3", SaveWritten, third...)
		advance(nil, first, false)
		advance(first, first, false)
		got, err := s.DeliveredTo(t.Context(), "p")
		if err != nil || len(got) != 100 || got[0].ID != third[portion-1] || got[0].Delivered.IsZero() {
			t.Errorf("delivered: %v, %v", got, err)
		}
	})
}
