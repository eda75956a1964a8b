package cluster

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// runtimesEvery is how often a node reads Config.Runtimes.
const runtimesEvery = 250 * time.Millisecond

// RuntimeStatus is the state of the processes that run a part of a game outside its node; see Config.Runtimes.
type RuntimeStatus struct {
	// Unready says why they cannot work, or is empty. Until it is, the node is not ready, lists this as a problem, and
	// starts no match. It takes the matches and copies of other nodes only if no other node can.
	Unready string

	Problems []string           // further lines for GET /v1/problems
	Events   map[string]uint64  // counters, for overtime_runtime_events_total
	Now      map[string]float64 // gauges, for overtime_runtime_now
}

// watchRuntimes is a goroutine. It keeps runtimeFailure up to date, so that placement never waits for a runtime.
func (n *Node) watchRuntimes() {
	ticker := time.NewTicker(runtimesEvery)
	defer ticker.Stop()
	for {
		var failure error
		for _, name := range slices.Sorted(maps.Keys(n.cfg.Runtimes)) {
			if why := n.cfg.Runtimes[name]().Unready; why != "" && failure == nil {
				failure = errors.New(why)
			}
		}
		switch before := n.runtimeUnready(); {
		case failure != nil && before == nil:
			n.cfg.Log.Error("the game cannot run here: the node is not ready, and starts no match", "err", failure)
		case failure == nil && before != nil:
			n.cfg.Log.Info("the game can run here again")
		}
		n.runtimeFailure.Store(&failure)
		select {
		case <-ticker.C:
		case <-n.peers.Life().Done():
			return
		}
	}
}

// runtimeUnready returns why a runtime cannot work, or nil.
func (n *Node) runtimeUnready() error {
	if failure := n.runtimeFailure.Load(); failure != nil {
		return *failure
	}
	return nil
}

func (n *Node) runtimeProblems(add func(kind, format string, args ...any)) {
	for _, status := range n.cfg.Runtimes {
		s := status()
		if s.Unready != "" {
			add("game", "the node is not ready: %.1000s", s.Unready)
		}
		for _, text := range s.Problems {
			add("game", "%.1000s", text)
		}
	}
}

func (n *Node) runtimeCounters() map[string]vocab.RuntimeCounters {
	all := map[string]vocab.RuntimeCounters{}
	for name, status := range n.cfg.Runtimes {
		s := status()
		all[name] = vocab.RuntimeCounters{Events: s.Events, Now: s.Now}
	}
	return all
}
