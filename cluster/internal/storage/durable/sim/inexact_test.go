package sim

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

const inexactWarning = "is not deterministic"

type dice struct {
	Roll int32 `show:"all"`
}

// diceGame claims to be deterministic, but never rolls the same twice. The first replay of a roll takes some time.
func diceGame(replay time.Duration) game.Def {
	var rolls atomic.Int32
	return structs.Rules[dice]{
		Def:  game.Def{Name: "dice", Version: 1, Hz: 10, Seats: 1, Exact: true},
		Step: func(*dice, *structs.Tick) {},
		Commands: []structs.Handler[dice]{
			structs.Command("roll", func(m *dice, _ *structs.Tick, _ uint32, _ struct{}) error {
				m.Roll = rolls.Add(1)
				if m.Roll == 2 {
					time.Sleep(replay)
				}
				return nil
			}),
		},
	}.Game()
}

// diceWatcher notes the roll that a player sees.
type diceWatcher struct {
	simtest.Visitor
	roll atomic.Int32
}

func (d *diceWatcher) Frame(c *client.Client, tick uint32) {
	c.View().Each(0, func(_ uint32, row []int32) { d.roll.Store(row[len(row)-1]) })
	d.Visitor.Frame(c, tick)
}

func watchDice(w *simtest.DiskWorld, n *simtest.Node, match string) *diceWatcher {
	d, cfg := new(diceWatcher), admit(w, n, match, "ann")
	cfg.URL, cfg.Dial, cfg.Handler = n.PlayURL(), n.Machine.Dial, d
	c, err := client.New(cfg)
	if err != nil {
		w.T.Fatal(err)
	}
	go func() { _ = c.Run(w.T.Context()) }()
	time.Sleep(time.Second)
	return d
}

// The node crashes as soon as the player has seen the first roll.
func TestSimFalseExactKeepsWhatPlayersSaw(t *testing.T) {
	for _, replay := range []time.Duration{0, 150 * time.Millisecond, 30 * time.Second} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			games := []game.Def{diceGame(replay)}
			w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) { c.Games = games }}
			n := w.Boot("")
			match := w.Create(n, 0).ID
			before := watchDice(w, n, match)
			before.Command.Store(new([]byte("roll")))
			if !w.Eventually(5*time.Second, func() bool { return before.roll.Load() == 1 }) {
				w.Fail("replay of %v: the player sees no roll", replay)
			}
			if count := strings.Count(w.Log.String(), inexactWarning); replay < time.Second && count != 1 {
				w.Fail("replay of %v: %d warnings", replay, count)
			}
			if got := watchDice(w, w.Boot(w.Crash(n)[0]), match).roll.Load(); got != 1 {
				w.Fail("replay of %v: the roll of 1 is %d after the crash", replay, got)
			}
		})
	}
}

// A deterministic game is stored as records, also after a pause and a restart.
func TestSimTrueExactKeepsItsRecords(t *testing.T) {
	simtest.SingleNode(t, 2, func(w *simtest.DiskWorld) {
		w.Exact = true
		n := w.Boot("")
		match := w.Create(n, 2).ID
		for range 2 {
			for _, paused := range []bool{true, false} {
				time.Sleep(time.Second)
				w.Call(n, "POST", "/v1/matches/"+match+"/pause", "", fmt.Sprintf(`{"paused":%t}`, paused))
			}
			time.Sleep(1500 * time.Millisecond)
			m := n.Host.Get(match)
			w.Eventually(time.Second, func() bool { return int(m.Tick()-m.First)%m.Config().Hz > 2 }) // past a diff
			data := w.Crash(n)[0]
			content, err := os.ReadFile(simtest.MatchFile(data, match))
			if f, _ := matchfile.Decode(content); len(f.Records) == 0 || w.Log.Has(inexactWarning) {
				w.Fail("%d records, error %v, warned: %t", len(f.Records), err, w.Log.Has(inexactWarning))
			}
			n = w.Boot(data)
		}
	})
}
