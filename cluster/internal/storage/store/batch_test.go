package store

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// onPostgres runs a test with both schemas, behind a pooler, and without the extended protocol.
func onPostgres(t *testing.T, test func(t *testing.T, s *Store, network *storetest.Proxy)) {
	for _, name := range []string{"direct", "unconfirmed", "pooled", "simple"} {
		t.Run(name, func(t *testing.T) {
			address, mode := storetest.Postgres, "exec" // which takes no round trips to prepare statements
			switch name {
			case "pooled":
				address = storetest.Pooled
			case "simple":
				mode = "simple_protocol"
			}
			network := storetest.NewProxy(t, address(t)+"&default_query_exec_mode="+mode)
			s := open(t, network.URL)
			if name == "unconfirmed" {
				s.BeginWith(MatchFormat(PreviousSchema))
			}
			check(t, s.TryWrite(t.Context()))
			test(t, s, network)
		})
	}
}

// together runs a batch, and returns the numbers of the queries that have left it.
func together(t *testing.T, s *Store, count int, query func(ctx context.Context, i int) error) (alone []int) {
	var queries []func(context.Context)
	for i := range count {
		queries = append(queries, func(ctx context.Context) {
			if err := query(ctx, i); errors.Is(err, ErrAlone) {
				alone = append(alone, i)
			} else if err != nil {
				t.Errorf("query %d: %v", i, err)
			}
		})
	}
	if err := s.Batch(t.Context(), queries); err != nil && alone == nil {
		t.Errorf("no query has failed with its batch: %v", err)
	}
	slices.Sort(alone)
	return alone
}

func applyTogether(t *testing.T, s *Store, list ...*Result) (alone []int) {
	return together(t, s, len(list), func(ctx context.Context, i int) error { return s.Apply(ctx, list[i]) })
}

func wantWins(t *testing.T, s *Store, want map[string]int64) {
	t.Helper()
	for player, wins := range want {
		if got := profile(t, s, player).Scores["wins"]; got != wins {
			t.Errorf("%s has %d wins, want %d", player, got, wins)
		}
	}
}

func TestRoundTripsOfABatch(t *testing.T) {
	onPostgres(t, func(t *testing.T, s *Store, network *storetest.Proxy) {
		saves := make([]Save, 8)
		takes := func(what string, want int, f func(context.Context, *Save) error) {
			t.Helper()
			check(t, s.TryWrite(t.Context())) // so that the connection needs no ping
			before := network.Requests()
			alone := together(t, s, len(saves), func(ctx context.Context, i int) error { return f(ctx, &saves[i]) })
			if trips := network.Requests() - before; trips > want || alone != nil {
				t.Errorf("%s took %d round trips, want %d; left out: %v", what, trips, want, alone)
			}
		}
		for i := range saves {
			saves[i] = Save{Player: fmt.Sprint("p", i), Game: "g", Version: 1, Data: []byte{byte(i)}}
		}
		takes("Enter", 3, func(ctx context.Context, x *Save) (err error) {
			_, x.Lease, err = s.Enter(ctx, Entrant{Player: x.Player, Game: "g", Match: "m"})
			return err
		})
		takes("Seat", 4, func(ctx context.Context, x *Save) error { return s.Seat(ctx, x.Player, "g", x.Lease) })
		takes("Save", 1, func(ctx context.Context, x *Save) error {
			_, err := s.Save(ctx, x, false)
			return err
		})
		takes("Apply", 3, func(ctx context.Context, x *Save) error {
			return s.Apply(ctx, duel(x.Player, x.Player, "rival-"+x.Player))
		})
		takes("Profile", 4, func(ctx context.Context, x *Save) error {
			p, err := s.Profile(ctx, x.Player)
			if p.Scores["wins"] != 1 || !slices.Equal(p.Saves["g"], x.Data) {
				t.Errorf("%s has %+v", x.Player, p)
			}
			return err
		})
	})
}

func TestBatchLeavesOutWhatIsUnusual(t *testing.T) {
	onPostgres(t, func(t *testing.T, s *Store, _ *storetest.Proxy) {
		ctx := t.Context()
		_, err := s.Move(ctx, "guest", "account", "")
		check(t, errors.Join(err, s.Apply(ctx, duel("old", "a", "b")), s.Delete(ctx, "gone")))
		alone := applyTogether(t, s, duel("0", "c", "d"), duel("old", "a", "b"), duel("2", "guest", "e"),
			duel("3", "account", "f"), duel("4", "gone", "g"), duel("5", "h", "c"), duel("6", "i", "j"))
		if !slices.Equal(alone, []int{1, 3, 4, 5}) {
			t.Errorf("left out: %v", alone)
		}
		wantWins(t, s, map[string]int64{"c": 1, "a": 1, "account": 1, "guest": 0, "gone": 0, "h": 0, "i": 1})
		if !profile(t, s, "gone").Seen.IsZero() {
			t.Error("a transaction that has failed leaves a row")
		}
		check(t, s.Apply(ctx, duel("4", "gone", "g")))
		if together(t, s, 1, func(ctx context.Context, _ int) error { return s.Delete(ctx, "a") }) == nil {
			t.Error("a transaction that names no players is part of a batch")
		}
	})
}

func TestBatchWaitsForNoLock(t *testing.T) {
	onPostgres(t, func(t *testing.T, s *Store, _ *storetest.Proxy) {
		ctx := t.Context()
		var saves []*Save
		for _, player := range []string{"locked", "free"} {
			_, lease, err := s.Enter(ctx, Entrant{Player: player, Game: "g", Match: "m"})
			check(t, errors.Join(err, s.Seat(ctx, player, "g", lease)))
			saves = append(saves, &Save{Player: player, Game: "g", Lease: lease, Version: 1, Data: []byte("x")})
		}
		var left [3][]int
		check(t, s.update(ctx, func(c *conn) {
			c.lock(map[string]string{"locked": "", "new": ""})
			left[0] = applyTogether(t, s, duel("0", "locked", "a"), duel("1", "free", "b"))
			left[1] = together(t, s, 2, func(ctx context.Context, i int) error {
				_, err := s.Save(ctx, saves[i], false)
				return err
			})
			left[2] = applyTogether(t, s, duel("2", "free", "b"), duel("3", "new", "a")) // whose row is not visible
		}))
		if !reflect.DeepEqual(left, [3][]int{{0}, {0}, {0, 1}}) {
			t.Errorf("left out: %v", left)
		}
		wantWins(t, s, map[string]int64{"locked": 0, "free": 1, "new": 0})
		if len(profile(t, s, "locked").Saves) != 0 || len(profile(t, s, "free").Saves) != 1 {
			t.Error("the wrong saves are stored")
		}
		check(t, s.view(ctx, func(c *conn) {
			if c.row(`SELECT 1 WHERE current_setting('lock_timeout') <> '0'`, nil, new(int)) {
				t.Error("the limits of a batch outlast it")
			}
		}))
	})
}

func TestBatchAfterAnotherNodeHasConfirmed(t *testing.T) {
	address := storetest.Postgres(t)
	s := openUnconfirmed(t, address)
	check(t, confirm(t, open(t, address)))
	if alone := applyTogether(t, s, duel("0", "a", "b"), duel("1", "c", "d")); alone != nil {
		t.Errorf("left out before the node has noticed: %v", alone)
	}
	check(t, s.Ping(t.Context()))
	if alone := applyTogether(t, s, duel("2", "a", "b"), duel("3", "c", "d")); alone != nil {
		t.Errorf("left out afterwards: %v", alone)
	}
}

func TestCompetingBatchesCountOnce(t *testing.T) {
	onPostgres(t, func(t *testing.T, s *Store, _ *storetest.Proxy) {
		random, want := rand.New(rand.NewPCG(1, 2)), map[string]int64{}
		var all []*Result
		for i := range 60 {
			pair := random.Perm(40)
			all = append(all, duel(fmt.Sprint("m", i), publicID(pair[0]), publicID(pair[1])))
			want[publicID(pair[0])]++
		}
		var nodes sync.WaitGroup
		for range 3 {
			list := slices.Clone(all)
			random.Shuffle(len(list), reflect.Swapper(list))
			nodes.Go(func() {
				for batch := range slices.Chunk(list, 6) {
					for _, i := range applyTogether(t, s, batch...) {
						if err := s.Apply(t.Context(), batch[i]); err != nil && !errors.Is(err, ErrRepeat) {
							t.Error(err)
						}
					}
				}
			})
		}
		nodes.Wait()
		wantWins(t, s, want)
	})
}
