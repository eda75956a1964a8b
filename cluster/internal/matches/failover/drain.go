package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	MoveTime = 5 * time.Second // timeout of one attempt to move a match

	// Matches move minMoves at a time, or in moveRounds rounds if that is faster, so that a full node is empty in time.
	minMoves   = 8
	moveRounds = 32

	moveAgain = 50 * time.Millisecond // first pause between attempts; it doubles
	maxPause  = 400 * time.Millisecond
	drainTime = time.Minute // timeout of a drain that has no deadline
)

var (
	errNobodyStays  = errors.New("no other node remains in this region")
	errIncompatible = errors.New("no remaining node can load this version of the game")
)

// moveAll migrates all matches of this node, including those that arrive meanwhile: another leaving node may not know
// yet that this one leaves too, and this node may take a match over. It returns when ctx ends, or when it has dealt with
// every match and done reports true. The result, like the argument of done, says why each remaining match is
// still here.
func (f *Failover) moveAll(ctx context.Context, done func(failed map[*host.Match]error) bool) map[*host.Match]error {
	type outcome struct {
		match *host.Match
		err   error
	}
	slots := make(chan struct{}, max(minMoves, f.host.Count()/moveRounds))
	outcomes, moving := make(chan outcome), 0
	tried := map[*host.Match]error{}
	// start starts to move the matches that are new, and reports whether there is anything to wait for.
	start := func() bool {
		arriving := f.scheduler.Arriving() // before the matches are listed
		for _, h := range f.host.All() {
			if _, ok := tried[h]; !ok {
				tried[h] = nil
				moving++
				go func() { outcomes <- outcome{h, f.moveAway(ctx, h, slots)} }()
			}
		}
		return arriving || moving > 0
	}
	poll := time.NewTicker(moveAgain)
	defer poll.Stop()
	for moving > 0 || ctx.Err() == nil {
		if ctx.Err() == nil && !start() && done(maps.Clone(tried)) && !start() { // a match may arrive while done runs
			break
		}
		select {
		case o := <-outcomes:
			tried[o.match] = o.err
			moving--
		case <-poll.C:
		}
	}
	maps.DeleteFunc(tried, func(_ *host.Match, err error) bool { return err == nil })
	return tried
}

// MoveAway migrates a match to its standby, which has the state already, or else to the node that suits it best. It
// keeps trying until ctx ends, as long as a node stays that might take the match.
func (f *Failover) MoveAway(ctx context.Context, h *host.Match) error {
	return f.moveAway(ctx, h, make(chan struct{}, 1))
}

// moveAway is MoveAway with a semaphore that is held during each attempt.
func (f *Failover) moveAway(ctx context.Context, h *host.Match, slots chan struct{}) error {
	var unfit []string              // nodes that cannot load the match
	last := errors.New("timed out") // of the last attempt that ctx did not cut short
	for range backoff.Attempts(ctx, moveAgain, maxPause) {
		select {
		case <-h.Gone(): // it ended, or another drain has moved it
			return nil
		default:
		}
		candidates := f.scheduler.Successors()
		if len(candidates) == 0 {
			return errNobodyStays
		}
		if !slices.ContainsFunc(candidates, func(id string) bool { return !slices.Contains(unfit, id) }) {
			return errIncompatible
		}
		select {
		case <-h.Gone():
			return nil
		case <-ctx.Done():
			return last
		case slots <- struct{}{}:
		}
		refused, err := f.tryMove(ctx, h, unfit)
		<-slots
		if err == nil {
			return nil
		}
		unfit = append(unfit, refused...)
		if ctx.Err() == nil {
			last = err
		}
	}
	return last
}

// tryMove makes one attempt to migrate a match to a node that is not in skip. It returns the nodes that turned out to be
// unable to load the match.
func (f *Failover) tryMove(ctx context.Context, h *host.Match, skip []string) (unfit []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, MoveTime)
	defer cancel()
	var standby, witness string
	if r := f.Record(h.ID()); r != nil {
		standby, witness = r.Standby, r.Witness
	}
	candidates := slices.DeleteFunc(f.scheduler.Successors(), func(id string) bool {
		return slices.Contains(skip, id) || f.peers.Status(id) != peers.Alive
	})
	target := standby
	if !slices.Contains(candidates, standby) || !f.scheduler.Expect(h.ID(), standby) {
		others := slices.DeleteFunc(slices.Clone(candidates), func(id string) bool { return id == witness })
		target, unfit, err = f.scheduler.Target(ctx, h, others)
	}
	if err != nil && slices.Contains(candidates, witness) { // last, because this node then has to take its seat
		var lacks []string
		target, lacks, err = f.scheduler.Target(ctx, h, []string{witness})
		unfit = append(unfit, lacks...)
	}
	if err != nil {
		return unfit, err
	}
	if err = f.Move(ctx, h, target); errors.Is(err, replica.ErrRefused) {
		unfit = append(unfit, target)
	}
	return unfit, err
}

// drain migrates all matches, and takes part in nothing new from now on. Players can still enter matches that remain.
func (f *Failover) drain(ctx context.Context) {
	f.log.Info("draining node: migrating matches", "matches", f.host.Count())
	f.scheduler.Drain()
	f.peers.ShareLoad()
	ctx, cancel := context.WithTimeout(ctx, drainTime)
	defer cancel()
	for _, err := range f.moveAll(ctx, func(map[*host.Match]error) bool { return true }) {
		if !errors.Is(ctx.Err(), context.Canceled) {
			f.log.Warn("drain incomplete: the remaining matches continue here", "matches", f.host.Count(), "err", err)
		}
		return // one reason stands for all
	}
}

// drains runs the operators' requests to begin and to undo a drain, one after the other. It locks itself.
type drains struct {
	mu       sync.Mutex // guards the following
	ended    bool       // no more requests are taken
	draining bool       // the last request is a drain that has not returned
	cancel   context.CancelFunc
	over     chan struct{} // closed when the last request has returned; nil before the first
}

// begin cancels the last request, and starts f on a goroutine of its own once that has returned. A drain does not
// interrupt another one. It returns nil when the node ends, and otherwise a channel that is closed after f.
func (d *drains) begin(life context.Context, drain bool, f func(context.Context)) <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ended {
		return nil
	}
	if drain && d.draining {
		return d.over
	}
	before, over := d.over, make(chan struct{})
	if before != nil {
		d.cancel()
	}
	ctx, cancel := context.WithCancel(life)
	d.draining, d.cancel, d.over = drain, cancel, over
	go func() { // ends with ctx; close waits for it
		defer close(over)
		defer cancel()
		if before != nil {
			<-before
		}
		f(ctx)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.draining = d.draining && d.over != over
	}()
	return over
}

// close waits for a drain that runs, which must have been told to end.
func (d *drains) close() {
	d.mu.Lock()
	d.ended = true
	over := d.over
	d.mu.Unlock()
	if over != nil {
		<-over
	}
}

// handleDrain lets this node begin to move its matches away.
func (f *Failover) handleDrain(context.Context, string, peers.Nothing) (peers.Nothing, error) {
	if f.drains.begin(f.peers.Life(), true, f.drain) == nil {
		return peers.Nothing{}, vocab.ErrDraining
	}
	return peers.Nothing{}, nil
}

// handleUndrain ends a drain. Rebalance then brings matches back.
func (f *Failover) handleUndrain(ctx context.Context, _ string, _ peers.Nothing) (peers.Nothing, error) {
	stopping := fmt.Errorf("%w: a shutdown cannot be undone", vocab.ErrDraining)
	undone := make(chan error, 1)
	over := f.drains.begin(f.peers.Life(), false, func(context.Context) {
		if was := f.scheduler.Draining(); !f.scheduler.Undrain() {
			undone <- stopping
			return
		} else if was {
			f.peers.ShareLoad()
			f.log.Info("drain undone: accepting new matches")
		}
		undone <- nil
	})
	if over == nil {
		return peers.Nothing{}, stopping
	}
	select {
	case err := <-undone:
		return peers.Nothing{}, err
	case <-ctx.Done(): // it is undone when the migrations in progress are over
		return peers.Nothing{}, nil
	}
}

// Close waits for a drain that runs. The life of the peers must have been ended.
func (f *Failover) Close() { f.drains.close() }
