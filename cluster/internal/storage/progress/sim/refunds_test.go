package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func TestSimRefusedGrantIsRefundedOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	pay := func(w *fairWorld, v *simtest.Visitor) { askFair(w, v, payStall, struct{}{}) }
	for name, play := range map[string]func(*fairWorld, *simtest.Visitor){
		"running": pay,
		"ended": func(w *fairWorld, v *simtest.Visitor) {
			w.SetDatabase(func() { w.Latency = 500 * time.Millisecond })
			pay(w, v)
			_ = w.End(w.hostOf(v), *v.Match.Load(), "{}") // it may give up before the result is published
			w.SetDatabase(func() { w.Latency = 0 })
		},
		"spooled": func(w *fairWorld, v *simtest.Visitor) { w.endInOutage(v, func() { pay(w, v) }) },
		"failover": func(w *fairWorld, v *simtest.Visitor) {
			pay(w, v)
			time.Sleep(50 * time.Millisecond) // the store has answered, and the next tick has not run
			w.Kill(w.hostOf(v))
		},
	} {
		for _, style := range []string{"named to nobody", "handled to nobody", "handled to no valid id"} {
			t.Run(name+" "+style, func(t *testing.T) {
				simtest.Run(t, 1, func(sim *simtest.World) {
					w := openStall(sim, 3, style)
					_, v := w.Stay("ga", "stall", "north")
					play(w, v)
					w.wantRefund()
				})
			})
		}
	}
	t.Run("lost", func(t *testing.T) {
		simtest.Run(t, 1, func(sim *simtest.World) {
			if got := loseAfterPayment(sim, "named to nobody", pay); got[0] != 100 {
				sim.T.Errorf("the players have %v", got)
			}
		})
	})
}

// Both the spool and the parked match have the grant, and the next version may have gained a GrantOutcome.
func TestSimParkedGrantIsRefundedOnce(t *testing.T) {
	for _, styles := range [][2]string{{"named", "named"}, {"named", "handled"}, {"handled", "handled"}} {
		t.Run(styles[0]+" "+styles[1], func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				style := styles[0]
				w := openFair(sim, 1, false, func(c *cluster.Config) {
					c.Durable, c.Games = true, append(slices.Clip(c.Games), stall(style+" to nobody"))
				})
				_, v := w.Stay("ga", "stall", "north")
				w.SetDatabase(func() { w.Outage = true })
				askFair(w, v, payStall, struct{}{})
				w.Endure(2 * time.Second)
				data := w.ShutDown(0, w.Alive()...)
				w.SetDatabase(func() { w.Outage = false })
				style = styles[1]
				w.Boot(data[0])
				w.wantRefund()
			})
		})
	}
}

func (w *fairWorld) wantRefund() {
	w.Endure(15 * time.Second)
	w.Stay("ga", "stall", "east")
	w.Endure(5 * time.Second)
	if got := w.balances()[0]; got != 100 {
		w.T.Errorf("the sender has %d", got)
	}
}

// No game accepts the grant until long after its match has ended.
func TestSimKeptGrantOutlivesItsMatch(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		style := "closed"
		w := openFair(sim, 1, false, func(c *cluster.Config) { c.Games = append(slices.Clip(c.Games), stall(style)) })
		_, v := w.Stay("ga", "stall", "north")
		w.Stay("gb", "stall", "north")
		askFair(w, v, payStall, struct{}{})
		w.Endure(3 * time.Second)
		if w.hostOf(v).Host.Get(*v.Match.Load()).Info().Waiting != 1 {
			w.T.Fatal("the match does not keep the grant")
		}
		if err := w.End(w.hostOf(v), *v.Match.Load(), "{}"); err != nil {
			w.T.Fatal(err)
		}
		w.Endure(5 * time.Second)
		data := w.ShutDown(0, w.Alive()...)
		style = "hungry"
		w.Boot(data[0])
		w.Stay("gb", "stall", "east")
		w.Endure(5 * time.Second)
		if got := w.balances(); got != [2]int32{90, 110} {
			w.T.Errorf("the players have %v", got)
		}
	})
}

func TestSimRefusalThatIsLeftToTheGameIsLogged(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openStall(sim, 1, "handled to nobody")
		_, v := w.Stay("ga", "stall", "north")
		askFair(w, v, payStall, struct{}{})
		w.Endure(2 * time.Second)
		if !strings.Contains(sim.Log.String(), "grant=steps from=ga to=nobody data=10") {
			w.T.Error("the log lacks the players or the value")
		}
	})
}

func TestSimRefusedGrantWithoutASenderIsAProblem(t *testing.T) {
	for style, want := range map[string]struct {
		steps   int32
		problem bool
	}{"named": {100, false}, "unnamed": {95, true}, "unpaid": {100, true}} {
		t.Run(style, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w := openStall(sim, 1, style+" to nobody")
				_, v := w.Stay("ga", "stall", "north")
				askFair(w, v, payStall, struct{}{})
				w.Endure(5 * time.Second)
				problems := w.Problems(w.hostOf(v))
				named := slices.ContainsFunc(problems, func(p simtest.Problem) bool {
					return strings.Contains(p.Text, "no sender") && strings.Contains(p.Text, `"steps" from match`)
				})
				if got := w.balances()[0]; named != want.problem || got != want.steps {
					w.T.Errorf("the player has %d, and the problems are %v", got, problems)
				}
			})
		})
	}
}
