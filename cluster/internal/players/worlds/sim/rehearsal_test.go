package sim

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/cluster/internal/storage/rehearsal"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// rehearse returns what check-matches finds in the data of the running nodes.
func rehearse(w *simtest.RealmWorld, games []game.Def) []string {
	ctx, report := context.Background(), rehearsal.NewReport(games)
	db, err := store.OpenAsIs(w.Store)
	if err != nil {
		w.T.Fatal(err)
	}
	defer db.Close()
	for _, n := range w.Alive() {
		err = errors.Join(err, durable.Each(n.Config.Data, games, report.Match))
	}
	sample := func(name string, limit int) (map[string]store.Sample, error) { return db.SampleSaves(ctx, name, limit) }
	if err = errors.Join(err, durable.EachRow(ctx, db, games, report.Match), report.Saves(sample)); err != nil {
		w.Fail("the rehearsal: %v", err)
	}
	return report.Lines()
}

// The mint has gold in a lot of its state, of a save, of a timer and of a grant. Version 2 collects all of it.
type (
	lot         struct{ Gold int32 }
	mint[L any] struct {
		Collected int64 `show:"all"`
		Lot       L
	}
)

var collected = structs.Method[struct{}, int64]{Name: "collected"}

func goldOf(lot any) int64 {
	if f := reflect.ValueOf(lot).Field(0); f.CanInt() {
		return f.Int()
	}
	return 0
}

// mintGame has the types of the four lots. flaw says which handler panics or is missing. Version 1 fills its lots with
// stake.
func mintGame[State, Save, Timer, Grant any](version uint32, flaw string, stake int32) game.Def {
	type match = mint[State]
	try := func(handler string) {
		if flaw == handler+" panics" {
			panic(flaw)
		}
	}
	post := structs.Grant[Grant]{Name: "post"}
	rules := structs.Rules[match]{
		Def: game.Def{Name: "realm", Version: version, Hz: 5, SeatHold: 2, Saves: true, Worlds: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Door: func(*match, game.Visitor) error { try("door"); return nil },
		Step: func(*match, *structs.Tick) { try("step") },
		Join: func(m *match, t *structs.Tick, p game.Player) {
			try("join")
			if version == 1 {
				m.Lot = any(lot{stake}).(State)
				_ = structs.SetSaved(t, p.Number, lot{stake})
				t.After(60, lot{stake})
			} else if save, err := structs.Saved[Save](t, p.Number); err == nil {
				m.Collected += 1 + goldOf(save)
			}
		},
		Handlers: []structs.Handler[match]{
			structs.Handle(collected, func(m *match, _ *structs.Tick, _ struct{}) (int64, error) {
				return m.Collected + goldOf(m.Lot), nil
			}),
		},
	}
	add := func(handler string, h structs.Handler[match]) {
		if flaw != handler+" is missing" {
			rules.Handlers = append(rules.Handlers, h)
		}
	}
	add("timer", structs.Timer(func(m *match, _ *structs.Tick, x Timer) { try("timer"); m.Collected += 1 + goldOf(x) }))
	add("grant", structs.Receive(post, func(m *match, _ *structs.Tick, _ uint32, x Grant) error {
		try("grant")
		m.Collected += 1 + goldOf(x)
		return nil
	}))
	if version == 2 {
		rules.Def.Loads = []uint32{1}
		add("migration", structs.Migration(2, func(_ *match, t *structs.Tick, _ game.Migration) {
			try("migration")
			post.Send(t, "ga", *new(Grant))
		}))
	}
	return rules.Game()
}

type mintRelease struct {
	name  string
	def   game.Def
	stake int32
}

// reshape returns the releases in which one lot has another type, each for lots that have gold and for empty ones.
func reshape[T any](change string) (list []mintRelease) {
	for i, def := range []game.Def{mintGame[T, lot, lot, lot](2, "", 0), mintGame[lot, T, lot, lot](2, "", 0),
		mintGame[lot, lot, T, lot](2, "", 0), mintGame[lot, lot, lot, T](2, "", 0)} {
		for _, stake := range []int32{0, 300} {
			name := fmt.Sprint(change, " in a ", []string{"state", "save", "timer", "grant"}[i], " with ", stake)
			list = append(list, mintRelease{name, def, stake})
		}
	}
	return list
}

func mintReleases() (list []mintRelease) {
	for _, flaw := range []string{"no flaw", "door panics", "step panics", "join panics", "timer panics", "grant panics",
		"migration panics", "timer is missing", "grant is missing"} {
		list = append(list, mintRelease{flaw, mintGame[lot, lot, lot, lot](2, flaw, 0), 300})
	}
	return slices.Concat(list, func() []mintRelease {
		type lot struct {
			Coins int64 `save:"Gold"`
			Gems  int32
		}
		return reshape[lot]("tagged rename")
	}(), func() []mintRelease {
		type lot struct{ Coins int32 }
		return reshape[lot]("rename")
	}(), func() []mintRelease {
		type lot struct{ Gold int8 }
		return reshape[lot]("smaller number")
	}())
}

// The rehearsal finds something exactly if the deploy then locks the player out, or loses an event or gold.
func TestSimRehearsalPredictsTheDeploy(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for i, r := range mintReleases() {
		t.Run(r.name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed+uint64(i), func(sim *simtest.World) {
				w := sim.OpenRealm(sim.Rand.IntN(2) == 0, false)
				w.Games = []game.Def{mintGame[lot, lot, lot, lot](1, "", r.stake)}
				if w.Single {
					w.Boot("")
				} else {
					w.Grow(3)
				}
				ctx := context.Background()
				p, v := w.Stay("ga", "realm", "mint")
				p.Cancel()
				w.UntilAllSleep()
				err := cluster.Give(ctx, w.Alive()[0].Node, structs.Grant[lot]{Name: "post"}, "ga", lot{r.stake}, "k")
				if err != nil {
					t.Fatal(err)
				}

				w.Games = []game.Def{r.def}
				findings := rehearse(w, w.Games)
				w.Redeploy(time.Second)
				n := w.Alive()[0]
				if place, err := w.EnterAs(n.Machine, n, "ga", "realm", "mint"); err == nil {
					w.Spawn("ga", func(ctx context.Context, p *simtest.Player) { _ = w.PlayAt(ctx, p, v, place) })
				}
				time.Sleep(70 * time.Second)
				got, err := cluster.Invoke(ctx, n.Node, *v.Match.Load(), collected, struct{}{})
				if want := 4 * int64(1+r.stake); (got == want) != (len(findings) == 0) {
					w.Fail("the deploy collects %d of %d (%v), and the rehearsal has found %q", got, want, err, findings)
				}
				t.Log(findings)
			})
		})
	}
}
