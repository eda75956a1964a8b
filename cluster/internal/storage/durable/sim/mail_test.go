package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

type postbox struct {
	Entered int32 `show:"all"`
}

var countEntries = structs.Method[struct{}, int32]{Name: "entries"}

// mailRules have neither a timer, nor input, nor a step.
func mailRules(seatHold int) structs.Rules[postbox] {
	return structs.Rules[postbox]{
		Def: game.Def{Name: "mail", Version: 1, Hz: 10, Seats: 2, SeatHold: seatHold,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Join: func(m *postbox, _ *structs.Tick, _ game.Player) { m.Entered++ },
		Handlers: []structs.Handler[postbox]{
			structs.Handle(countEntries, func(m *postbox, _ *structs.Tick, _ struct{}) (int32, error) {
				return m.Entered, nil
			}),
		},
	}
}

func TestSimGameByMailSleepsWithoutATimer(t *testing.T) {
	stepping := mailRules(3600)
	stepping.Step = func(*postbox, *structs.Tick) {}
	for name, c := range map[string]struct {
		rules  structs.Rules[postbox]
		spec   string
		format journal.Format
		sleeps bool
	}{
		"the game's hold":   {mailRules(601), `{}`, journal.Format13, true},
		"the match's hold":  {mailRules(60), `{"seat_hold_seconds":86400}`, journal.Format13, true},
		"ten minutes":       {mailRules(600), `{}`, journal.Format13, false},
		"a step":            {stepping, `{}`, journal.Format13, false},
		"an earlier format": {mailRules(3600), `{}`, journal.Format12, false},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
				w.Adjust = func(cfg *cluster.Config) {
					cfg.Games, cfg.ConfirmFormat = []game.Def{c.rules.Game()}, int(c.format)
				}
				n := w.Boot("")
				_, made := w.Call(n, "POST", "/v1/matches", "", c.spec)
				id := made["match_id"].(string)
				visit(w, n, id, "ada", false)
				time.Sleep(time.Minute)
				if asleep := n.Host.Count() == 0; asleep != c.sleeps {
					w.Fail("after a minute without players, asleep is %t", asleep)
				}
				if bob := visit(w, n, id, "bob", false); bob.number != 2 {
					w.Fail("the second player has the number %d", bob.number)
				}
			})
		})
	}
}

// The name leads to the row, although only the match has a long seat hold.
func TestSimNamedGameByMailOutlivesTheCluster(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games, w.Format = []game.Def{mailRules(60).Game()}, journal.Format13
		w.Grow(3)
		match := cluster.Match{Name: "letters", SeatHold: 24 * time.Hour}
		id, err := w.Alive()[0].Create(w.T.Context(), match)
		if err != nil {
			w.T.Fatal(err)
		}
		visit(w.DiskWorld, w.AnyNode(w.Rand), id, "ada", false)
		w.UntilAllSleep()
		w.Redeploy(time.Hour)
		time.Sleep(10 * time.Second)
		n := w.AnyNode(w.Rand)
		found, err := n.Lookup(w.T.Context(), "mail", match.Name)
		if err != nil || found != id {
			w.T.Fatalf("the name of %s leads to %q: %v", id, found, err)
		}
		if entered, err := cluster.Invoke(w.T.Context(), n.Node, id, countEntries, struct{}{}); entered != 1 {
			w.Fail("%d players have entered: %v", entered, err)
		}
	})
}
