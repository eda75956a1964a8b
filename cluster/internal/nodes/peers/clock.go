package peers

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// The cluster's time is the median of the clocks of a few nodes, which are the same for all. Between two comparisons it
// follows the monotonic clock, so a wall clock that jumps has no effect before it has been compared.

const (
	clockNodes   = 7
	compareEvery = 10 * time.Second
	compareAgain = time.Second // after a node has not answered
	compareTime  = 500 * time.Millisecond
	settleTime   = 2 * time.Second // after the start, for which AwaitClock waits

	// MaxSkew is how far a node's clock may be from the cluster's time without being reported.
	MaxSkew = 2 * time.Second
)

// clock is the state of Peers.Now.
type clock struct {
	viewed   chan struct{}           // of size 1: the view has changed
	settled  chan struct{}           // closed when last is set, or settleTime is over
	last     atomic.Pointer[reading] // nil before the first comparison
	compared atomic.Bool             // CompareClocks has been called
	lead     atomic.Int64            // see PutAhead
}

// reading is the outcome of a comparison.
type reading struct {
	at   time.Time // with the monotonic clock
	time time.Time // of the cluster, then
	skew time.Duration
}

func (r *reading) now() time.Time { return r.time.Add(time.Since(r.at)) }

// wall returns this node's own time, without a monotonic reading.
func (p *Peers) wall() time.Time {
	if p.Wall != nil {
		return p.Wall().Round(0)
	}
	return time.Now().Round(0)
}

// Now returns the cluster's time. It is the node's own unless CompareClocks has been called.
func (p *Peers) Now() time.Time {
	lead := time.Duration(p.clock.lead.Load())
	if r := p.clock.last.Load(); r != nil {
		return r.now().Add(lead)
	}
	return p.wall().Add(lead)
}

// PutAhead makes Now later than the cluster's time, for development.
func (p *Peers) PutAhead(d time.Duration) { p.clock.lead.Store(int64(d)) }

// Skew returns how far this node's clock was ahead of the cluster's time at the last comparison.
func (p *Peers) Skew() time.Duration {
	if r := p.clock.last.Load(); r != nil {
		return r.skew
	}
	return 0
}

// AwaitClock waits for the first comparison, but no longer than until 2 s after CompareClocks.
func (p *Peers) AwaitClock() {
	if p.clock.compared.Load() {
		select {
		case <-p.clock.settled:
		case <-p.life.Done():
		}
	}
}

// CompareClocks makes Now follow the other nodes, until this one ends. It may be called once, after Join.
func (p *Peers) CompareClocks() {
	p.clock.compared.Store(true)
	settle := sync.OnceFunc(func() { close(p.clock.settled) })
	limit := time.AfterFunc(settleTime, settle)
	p.Go(func() {
		defer limit.Stop()
		for {
			pause := compareAgain
			if p.compare() {
				pause = compareEvery
			}
			if p.clock.last.Load() != nil {
				settle()
			} else {
				pause = gossipRound
			}
			select {
			case <-p.life.Done():
				return
			case <-p.clock.viewed:
			case <-time.After(pause):
			}
		}
	})
}

// compare makes a new reading if it can, and reports whether all nodes have answered.
func (p *Peers) compare() bool {
	if !p.Joined() {
		return false
	}
	var nodes []string
	for _, x := range p.members.View().Nodes {
		if x.State == member.Alive && len(nodes) < clockNodes {
			nodes = append(nodes, x.ID)
		}
	}
	others := slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return id == p.cfg.ID })
	base := reading{at: time.Now(), time: p.wall()}
	clocks, known := p.readClocks(others, base)
	last, answered := p.clock.last.Load(), len(clocks)
	if answered == 0 && (len(others) > 0 || last != nil && last.skew.Abs() > MaxSkew) {
		if last == nil {
			return false
		}
		if skew := base.now().Sub(last.now()); skew.Abs() > MaxSkew { // nobody confirms this node's clock
			p.keep(&reading{last.at, last.time, skew})
			return len(others) == 0
		}
	}
	if answered < len(others) || len(others) < len(nodes) || answered == 0 {
		clocks = append(clocks, 0)
	}
	if last != nil {
		known = []time.Duration{last.now().Sub(base.now())}
	}
	offset := median(clocks, known)
	p.keep(&reading{base.at, base.time.Add(offset), -offset})
	return answered == len(others)
}

// readClocks returns how far some nodes' clocks are ahead of base, and how far their cluster times are, if they have
// any.
func (p *Peers) readClocks(nodes []string, base reading) (clocks, known []time.Duration) {
	ctx, cancel := p.WithLimit(p.life, compareTime, nodes...)
	defer cancel()
	var mu sync.Mutex
	var asked sync.WaitGroup
	for _, node := range nodes {
		asked.Go(func() {
			if !p.Linked(node) { // the handshake must not count as the way there
				_, _ = Call(ctx, p, node, hereMethod, Nothing{})
			}
			sent := base.now()
			got, err := Call(ctx, p, node, hereMethod, Nothing{})
			middle := sent.Add(base.now().Sub(sent) / 2)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				clocks = append(clocks, time.UnixMicro(got.Clock).Sub(middle))
			}
			if err == nil && got.Time != 0 {
				known = append(known, time.UnixMicro(got.Time).Sub(middle))
			}
		})
	}
	asked.Wait()
	return clocks, known
}

// median returns the middle one of some clocks. Between two, it stays as near to a known time as it can. Without one it
// takes the earlier, because the clock of a match never goes back.
func median(clocks, known []time.Duration) time.Duration {
	slices.Sort(clocks)
	early, late := clocks[(len(clocks)-1)/2], clocks[len(clocks)/2]
	if len(known) == 0 {
		return early
	}
	return min(max(slices.Min(known), early), late)
}

// keep makes a reading the current one, and logs when this node's clock has become wrong or right.
func (p *Peers) keep(r *reading) {
	was, is := p.Skew().Abs() > MaxSkew, r.skew.Abs() > MaxSkew
	p.clock.last.Store(r)
	switch {
	case is && !was:
		p.cfg.Log.Warn("this node's clock differs from the cluster's time: check its time service",
			"ahead", r.skew.Round(time.Millisecond))
	case was && !is:
		p.cfg.Log.Info("this node's clock agrees with the cluster's time again")
	}
}

// tellTime adds this node's times to an answer.
func (p *Peers) tellTime(x *presence) {
	x.Clock = p.wall().UnixMicro()
	if r := p.clock.last.Load(); r != nil {
		x.Time = r.now().UnixMicro()
	}
}
