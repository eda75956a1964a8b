package simtest

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster"
)

// CheckGold checks that a run has conserved the gold.
func (w *RealmWorld) CheckGold(run GoldRun, faults []string) {
	if run.Surplus != 0 || run.Unknown > 0 || run.Arrived == 0 {
		w.Fail("the total of the gold has changed by %d: %+v after %q", run.Surplus, run, faults)
	}
	w.T.Logf("%s virtual, %+v, faults %q", w.Clock(), run, faults)
}

// wander lets a player go from world to world. Between two visits, a route gives them gold now and then; minted counts
// the gifts that were confirmed.
func (w *RealmWorld) wander(id string, minted *atomic.Int32) {
	rng := w.Fork()
	w.Spawn(id, func(ctx context.Context, p *Player) {
		for ; ctx.Err() == nil; time.Sleep(time.Duration(rng.Int64N(int64(time.Second)))) {
			n := w.AnyNode(rng)
			if n == nil {
				continue
			}
			if rng.IntN(3) == 0 && cluster.UpdateSave(ctx, n.Node, id, "realm", func(s *Purse) error {
				s.Gold, s.Minted = s.Gold+1, s.Minted+1
				return nil
			}) == nil {
				minted.Add(1)
			}
			if place, err := w.EnterAs(p.Machine, n, id, "realm", RealmNames[rng.IntN(len(RealmNames))]); err == nil {
				limited, cancel := context.WithTimeout(ctx, time.Duration(rng.Int64N(int64(10*time.Second))))
				_ = w.PlayAt(limited, p, new(Visitor), place)
				cancel()
			}
		}
	})
}

// GoldRun is the outcome of moving gold through some faults.
type GoldRun struct {
	Surplus, GiftsGone                   int32
	Arrived, refunded, Unknown, Revivals int
}

// MoveGold lets players wander during some faults. It then waits until everything is at rest, and counts the gold.
func (w *RealmWorld) MoveGold(faults func()) (run GoldRun) {
	var minted atomic.Int32
	players := []string{"ga", "gb", "gc", "gd"}
	for _, id := range players {
		w.wander(id, &minted)
	}
	time.Sleep(5 * time.Second)
	faults()
	time.Sleep(5 * time.Second)
	for _, p := range w.Players {
		p.Cancel()
	}
	for _, p := range w.Players {
		<-p.Done
	}
	for _, name := range RealmNames { // a world that nobody asks for may still have transfers to finish
		w.Eventually(3*time.Minute, func() bool { _, _, err := w.Inspect(name); return err == nil })
	}
	if !w.Eventually(3*time.Minute, func() bool { return w.Awake() == 0 }) {
		w.Fail("%d worlds do not fall asleep%s", w.Awake(), w.DumpPending())
	}
	for _, name := range RealmNames {
		_, m, err := w.Inspect(name)
		if err != nil {
			w.Fail("world %s: %v", name, err)
		}
		run = GoldRun{run.Surplus + m.Vault - RealmGold, 0, run.Arrived + m.Arrived, run.refunded + m.Refunded,
			run.Unknown + m.Unknown, run.Revivals + m.Revivals}
	}
	for _, id := range players {
		save, err := cluster.ReadSave[Purse](context.Background(), w.AnyNode(w.Rand).Node, id, "realm")
		if err != nil {
			w.Fail("the save of %s: %v", id, err)
		}
		run.Surplus += save.Gold - save.Minted
		minted.Add(-save.Minted)
	}
	run.GiftsGone = max(0, minted.Load()) // although they were confirmed
	run.Surplus -= run.GiftsGone
	return run
}

// DumpPending describes what keeps each match awake.
func (w *World) DumpPending() (text string) {
	for _, n := range w.Alive() {
		for _, m := range n.Host.All() {
			i := m.Info()
			text += fmt.Sprintf("\n%s has %s at tick %d, synced %d: present %v, inbound %v, %d saves, %d calls", n.Name,
				m.Config().Name, i.Tick, m.Synced(), i.Present, i.Inbound, len(i.Pending.Saves), len(i.Pending.Calls))
		}
	}
	return text
}
