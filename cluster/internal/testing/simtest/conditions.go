package simtest

import (
	"math/rand/v2"
	"time"

	"github.com/overtime-server/overtime/game/structs"
)

// Conditions are what a seed varies besides faults and the order of goroutines. A simulation may change them before it
// starts its first node.
type Conditions struct {
	Hz    int           // tick rate of the ledger, and of the games that went through Varied
	Load  float64       // share of the tick interval that a Step of those games takes, on every node
	Delay time.Duration // each pair of nodes has an additional one-way delay of its own, up to this

	// Churn has so much of an exact ledger's state change in each tick that it keeps the replay, whatever its Load.
	// For that, the nodes have no budget for larger differences on a disk or within a zone.
	Churn bool
}

// Easy are the conditions of Run, and of seed 1.
var Easy = Conditions{Hz: 10}

// conditionsOf goes through all combinations in 420 seeds. Seed 2 replays a Step of 20 ms at 30 Hz.
func conditionsOf(seed uint64) Conditions {
	c := Conditions{
		Hz:   [...]int{60, 10, 30, 5, 20, 10, 15}[seed%7],
		Load: [...]float64{0.8, 0, 0.6, 0.3, 0}[seed%5],
	}
	c.Churn = c.Load > 0 && seed%4 >= 2
	// A standby must be less than a tick away, there and back.
	c.Delay = min(c.Tick()/8, [...]time.Duration{10 * time.Millisecond, 0, 2 * time.Millisecond}[seed%3])
	return c
}

// Tick returns the tick interval.
func (c Conditions) Tick() time.Duration { return time.Second / time.Duration(c.Hz) }

// work takes the time of one Step.
func (c Conditions) work() { time.Sleep(time.Duration(c.Load * float64(c.Tick()))) }

// Varied returns a game with the tick rate and the load of the world's conditions.
func Varied[S any](w *World, rules structs.Rules[S]) structs.Rules[S] {
	c, step := w.Conditions, rules.Step
	rules.Def.Hz = c.Hz
	rules.Step = func(state *S, t *structs.Tick) {
		c.work()
		if step != nil {
			step(state, t)
		}
	}
	return rules
}

// drawDelays sets the delays between a new node and the others.
func (w *World) drawDelays(n *Node) {
	rng := rand.New(rand.NewPCG(^w.Seed, uint64(w.Started)))
	for _, other := range w.Alive() {
		w.Net.Delay(n.Machine, other.Machine, time.Duration(rng.Int64N(int64(w.Conditions.Delay)+1)))
	}
}
