package cluster

import (
	"testing"
	"time"
)

// blueGreen starts three new nodes beside a match of two players, calls before, and stops the three old nodes together.
// Players know only the addresses that the match has told them. It returns how long the stop took.
func (w *simWorld) blueGreen(before func(*simMatch)) (*simMatch, time.Duration) {
	w.grow(3)
	old := w.alive()
	m := w.create(old[0], 2)
	time.Sleep(3 * time.Second)
	w.noEntry.Store(true)
	w.grow(3)
	before(m)
	began := time.Now()
	for _, n := range old {
		w.stop(n, 30*time.Second)
	}
	for _, n := range old {
		<-n.exited
	}
	return m, time.Since(began)
}

// A player who is offline during a deploy finds the match, although all nodes that the player knows of are stopping.
func TestSimOfflinePlayerFollowsADeploy(t *testing.T) {
	seeds(t, 3, func(w *simWorld) {
		outage := 2*time.Second + w.upTo(5*time.Second)
		m, took := w.blueGreen(func(m *simMatch) {
			m.players[0].host.Isolate()
			time.AfterFunc(outage, w.net.Heal)
		})
		stopped := time.Now()
		time.Sleep(10 * time.Second)
		for _, p := range m.players {
			if f, _ := p.last(); f.at.Before(stopped.Add(9 * time.Second)) {
				w.fail("player %s has not found the match after an outage of %v and a stop of %v", p.id, outage, took)
			}
		}
		w.checkHistories()
	})
}

// A stop waits for players only as long as one may still come.
func TestStopWaitsOnlyForRecentPlayers(t *testing.T) {
	for name, c := range map[string]struct {
		before      func(*simMatch)
		least, most time.Duration
	}{
		"all follow":      {func(*simMatch) {}, 0, 5 * time.Second},
		"one never comes": {func(m *simMatch) { m.players[0].host.Isolate() }, 9 * time.Second, 15 * time.Second},
		"one left long ago": {func(m *simMatch) {
			m.players[0].host.Kill()
			time.Sleep(12 * time.Second)
		}, 0, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, *simSeed, func(w *simWorld) {
				if _, took := w.blueGreen(c.before); took < c.least || took > c.most {
					w.fail("the stop took %v, want %v to %v", took, c.least, c.most)
				}
			})
		})
	}
}

// A node stops on a bad network, so that hand-overs are decided without their targets hearing of it. Afterwards every
// match runs, or its players are told that it is lost.
func TestSimStopOnABadNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 2, func(w *simWorld) {
		w.grow(5)
		for range 20 {
			w.create(w.anyNode(w.rng), 1)
		}
		time.Sleep(3 * time.Second)
		w.stop(w.pick(1), 10*time.Second)
		time.Sleep(w.upTo(400 * time.Millisecond))
		w.net.Loss(0.1 + 0.2*w.rng.Float64())
		time.Sleep(time.Second + w.upTo(2*time.Second))
		heal := w.split(w.rng.IntN(4) > 0)
		time.Sleep(500*time.Millisecond + w.upTo(time.Second))
		w.net.Loss(0)
		heal()
		time.Sleep(40 * time.Second)
		w.t.Logf("%d matches lost", w.checkCalm(false))
		w.checkHistories()
	})
}
