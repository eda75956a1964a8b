package sim

import (
	"fmt"
	"os"
	"slices"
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
	Roll int32  `show:"all"`
	Due  uint32 // tick
}

// diceGame claims to be deterministic, but never rolls the same twice. The first replay of a roll takes some time.
func diceGame(replay time.Duration) game.Def {
	var rolls atomic.Int32
	return structs.Rules[dice]{
		Def: game.Def{Name: "dice", Version: 1, Hz: 10, Seats: 1, Exact: true},
		Step: func(m *dice, t *structs.Tick) {
			if t.N != m.Due {
				return
			}
			m.Roll = rolls.Add(1)
			if m.Roll == 2 {
				time.Sleep(replay)
			}
		},
		Commands: []structs.Handler[dice]{
			structs.Command("roll", func(m *dice, t *structs.Tick, _ uint32, _ struct{}) error {
				m.Due = t.N + 1 // the tick of a command is stored with its state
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
			if listed := hasProblem(w, n, "game dice is not deterministic"); replay < time.Second && !listed {
				w.Fail("replay of %v: the problems are %v", replay, w.Problems(n))
			}
			if got := watchDice(w, w.Boot(w.Crash(n)[0]), match).roll.Load(); got != 1 {
				w.Fail("replay of %v: the roll of 1 is %d after the crash", replay, got)
			}
		})
	}
}

func hasProblem(w *simtest.DiskWorld, n *simtest.Node, text string) bool {
	return slices.ContainsFunc(w.Problems(n), func(p simtest.Problem) bool { return strings.Contains(p.Text, text) })
}

func TestSimAStandbyThatDivergesIsAProblem(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		games := []game.Def{diceGame(0)}
		w := &simtest.DiskWorld{World: sim, Adjust: func(c *cluster.Config) { c.Games = games }}
		nodes := w.BootCluster("", "", "")
		match := w.Create(nodes[0], 0).ID
		owner := w.Hosts(&simtest.Match{ID: match})[0]
		watchDice(w, owner, match).Command.Store(new([]byte("roll")))
		time.Sleep(2 * time.Second)
		_, got := w.Call(owner, "GET", "/v1/problems", "", "")
		if strings.Count(fmt.Sprint(got), "game dice is not deterministic") != 1 {
			w.Fail("the problems are %v", got)
		}
	})
}

// The engines of a game in TypeScript end after its node has stopped, and so fail a replay that is still running.
func TestSimAStopDoesNotBlameTheGame(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		var last atomic.Uint32
		var stopping atomic.Bool
		replays, stopped := make(chan struct{}), make(chan struct{})
		games := []game.Def{structs.Rules[dice]{
			Def: game.Def{Name: "dice", Version: 1, Hz: 10, Seats: 1, Exact: true},
			Step: func(m *dice, t *structs.Tick) {
				if last.Swap(t.N) == t.N && stopping.CompareAndSwap(true, false) {
					close(replays)
					<-stopped
					panic("the engines have been stopped")
				}
				m.Roll++
			},
		}.Game()}
		w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) { c.Games = games }}
		n := w.Boot("")
		watchDice(w, n, w.Create(n, 0).ID)
		stopping.Store(true)
		<-replays
		w.ShutDown(0, n)
		close(stopped)
		time.Sleep(time.Second)
		if w.Log.Has(inexactWarning) {
			w.Fail("the log blames the game")
		}
	})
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
			w.Eventually(time.Second, func() bool { // past a diff, such as that of a command
				content, _ := os.ReadFile(simtest.MatchFile(n.Config.Data, match))
				f, _ := matchfile.Decode(content)
				return len(f.Records) > 0
			})
			data := w.Crash(n)[0]
			content, err := os.ReadFile(simtest.MatchFile(data, match))
			if f, _ := matchfile.Decode(content); len(f.Records) == 0 || w.Log.Has(inexactWarning) {
				w.Fail("%d records, error %v, warned: %t", len(f.Records), err, w.Log.Has(inexactWarning))
			}
			n = w.Boot(data)
		}
	})
}
