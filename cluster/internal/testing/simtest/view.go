package simtest

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
)

// viewWithin is how soon after a tick's release the node must have an Info from the second before that tick.
const viewWithin = 3 * time.Second

// watchViews checks until the test ends that each node's view of its matches follows their released ticks.
func (w *World) watchViews() {
	var before map[*host.Match]uint32 // the released ticks at the last check
	for {
		select {
		case <-w.T.Context().Done():
			return
		case <-time.After(viewWithin):
		}
		now := map[*host.Match]uint32{}
		for _, n := range w.Alive() {
			if n.frozen.Load() != nil { // maybe between a release and its Info
				continue
			}
			for _, m := range n.Host.All() {
				now[m] = w.checkView(n, m, before[m])
			}
		}
		before = now
	}
}

// checkView compares a match's Info with the tick that was released at the last check, and returns the present one.
func (w *World) checkView(n *Node, m *host.Match, before uint32) (released uint32) {
	i, released := m.Info(), m.Tick()
	if m.Config().Replica != nil {
		released = max(before, m.First, min(released, m.Released()))
	}
	switch {
	case i.Outcome != 0:
	case i.Tick+uint32(i.Hz) <= before:
		w.Fail("%s sees match %s at tick %d, %v after the release of tick %d", n.Name, i.ID, i.Tick, viewWithin, before)
	case i.Tick > released && !i.Pending.Empty(): // the Info of an idle match counts ticks in which nothing happens
		w.Fail("%s sees writes of match %s at tick %d, but only %d is released", n.Name, i.ID, i.Tick, released)
	}
	return released
}
