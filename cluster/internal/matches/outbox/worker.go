package outbox

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// retryEvery is how often an answer or a confirmation is offered to a match whose inbox is full.
	retryEvery = 20 * time.Millisecond
	// maxUndelivered is how many spooled events stay in a match until the webhook has taken them, so that they survive
	// this node. The rest is confirmed, to keep the state small during an outage.
	maxUndelivered = 64
)

// worker delivers the calls and events of one match. It exists while there are any.
type worker struct {
	// static
	d       *Dispatcher
	match   *host.Match
	wake    chan struct{} // room for one
	flushed chan struct{} // closed when the match is over and nothing is left to do
	done    chan struct{} // closed when run has returned

	spooling sync.WaitGroup

	// owned by run
	calls  map[uint32]*attempt      // by number, for as long as the match lists the call
	latest map[string]chan struct{} // done of the last grant among them, by recipient
	events []*event                 // that are not confirmed, oldest first
	queued uint32                   // tick of the newest event that was queued

	waiting atomic.Int64 // calls that have returned ErrLater; any goroutine may read it
	refused atomic.Bool  // a grant has been; likewise
}

// attempt is a call that this node has started.
type attempt struct {
	cancel   context.CancelFunc
	returned atomic.Bool
	waits    atomic.Bool // see ErrLater
	timed    bool        // a timer cancels it; see timeCalls
	listed   bool        // used within startCalls

	recipient string        // of a grant; see startCalls
	done      chan struct{} // of a grant; closed when it has returned
}

// event is the progress of an emitted event.
type event struct {
	tick             uint32
	spooled, settled atomic.Bool
}

func newWorker(d *Dispatcher, m *host.Match) *worker {
	return &worker{
		d: d, match: m, calls: map[uint32]*attempt{}, latest: map[string]chan struct{}{},
		wake: make(chan struct{}, 1), flushed: make(chan struct{}), done: make(chan struct{}),
	}
}

func (w *worker) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

func (w *worker) run() {
	defer close(w.done)
	stopped := w.match.Done()
	for {
		over := closed(w.match.Done()) // first: the Info is then the last one
		pending := w.match.Info().Pending
		w.queueEvents(pending.Events)
		w.startCalls(pending.Calls, w.match.Synced(), game.MaxPendingWrites)
		var retry <-chan time.Time
		switch {
		case over:
			w.timeCalls()
			if stopped = nil; w.finished(pending.Calls) && !closed(w.flushed) {
				close(w.flushed)
			}
		case !w.confirmEvents():
			retry = time.After(retryEvery)
		case len(w.events)+len(w.calls) == 0 && w.d.retire(w, false):
			close(w.flushed)
			return
		}
		select {
		case <-w.wake:
		case <-retry:
		case <-stopped:
		case <-w.match.Gone():
			w.leave()
			return
		}
	}
}

// leave ends the work for a match that is gone. The calls of one that is over run to their end.
func (w *worker) leave() {
	pending := w.match.Info().Pending
	w.queueEvents(pending.Events)
	if w.match.Exit().Remains() == host.Nothing {
		w.startCalls(pending.Calls, math.MaxUint32, math.MaxInt) // no file is left to wait for, and no later pass
		w.timeCalls()
	} else {
		w.startCalls(nil, 0, 0)
	}
	w.spooling.Wait()
	w.d.retire(w, true)
}

// finished reports whether all calls have returned, and all events are in the spool.
func (w *worker) finished(calls []loop.Call) bool {
	return !slices.ContainsFunc(w.events, func(e *event) bool { return !e.spooled.Load() }) &&
		!slices.ContainsFunc(calls, func(c loop.Call) bool {
			a := w.calls[c.Number]
			return a == nil || !a.returned.Load()
		})
}

// startCalls starts the new calls whose ticks are synced, and cancels those that are no longer pending. A grant
// waits for the previous one to the same player, so that the store has them in order. Up to room grants run.
func (w *worker) startCalls(pending []loop.Call, synced uint32, room int) {
	var waiting int64
	for i := range pending {
		c := &pending[i]
		a := w.calls[c.Number]
		if a == nil && !c.ReadOnly && c.Tick > synced {
			continue
		}
		if c.Service == game.GrantService && (a == nil || !a.returned.Load()) {
			if room--; room < 0 && a == nil {
				continue
			}
		}
		if a == nil {
			a = w.start(*c)
		}
		if a.listed = true; a.waits.Load() {
			waiting++
		}
	}
	for number, a := range w.calls {
		if a.listed {
			a.listed = false
			continue
		}
		a.cancel()
		if delete(w.calls, number); w.latest[a.recipient] == a.done {
			delete(w.latest, a.recipient)
		}
	}
	w.waiting.Store(waiting)
}

func (w *worker) start(c loop.Call) *attempt {
	ctx, cancel := context.WithCancel(w.d.cfg.Peers.Life())
	a := &attempt{cancel: cancel}
	var after chan struct{}
	if g, ok := c.Grant(); ok {
		a.recipient, a.done, after = g.To, make(chan struct{}), w.latest[g.To]
		w.latest[g.To] = a.done
	}
	w.calls[c.Number] = a
	go w.call(ctx, c, a, after) // ends with the service's function
	return a
}

// timeCalls takes over the timeouts of a match that has stopped, and so counts no more ticks.
func (w *worker) timeCalls() {
	i := w.match.Info()
	for _, c := range i.Pending.Calls {
		if a := w.calls[c.Number]; a != nil && c.Timeout > 0 && !a.timed {
			left := int64(c.Tick) + int64(c.Timeout) - int64(max(i.Tick, c.Tick))
			a.timed = true
			time.AfterFunc(time.Duration(left)*time.Second/time.Duration(i.Hz), a.cancel)
		}
	}
}

// call runs a call once after is closed or nil, and gives the match its answer. An error that the end of ctx has caused
// is no answer: the call has timed out, or another node runs it again.
func (w *worker) call(ctx context.Context, c loop.Call, a *attempt, after <-chan struct{}) {
	defer func() {
		// A running match signals once for all answers of a tick. Each signal costs a pass over its pending calls.
		if a.waits.Load() || closed(w.match.Done()) {
			w.signal()
		}
	}()
	defer a.returned.Store(true)
	defer a.cancel()
	cfg := w.match.Config()
	var reply []byte
	err := fmt.Errorf("%w: this server has no service %s", game.ErrCallUnknown, c.Service)
	if a.done != nil {
		defer close(a.done)
	}
	if after != nil {
		<-after // its context ends no later than this one
	}
	if c.Inherited && w.match.Info().LaterVersion != 0 {
		ctx = context.WithValue(ctx, laterKey{}, true)
	}
	switch s := w.d.services[c.Service]; {
	case c.Service == loop.TransferService:
		reply, err = w.d.cfg.Transfer(ctx, w.match, c)
	case (c.Service == game.GrantService || c.Service == game.BoardService) && w.d.cfg.Store != nil:
		err = w.d.cfg.Store.Write(ctx, w.match, c)
		if c.Service == game.GrantService && errors.Is(err, game.ErrCallRefused) {
			w.refused.Store(true)
		}
	case s != nil:
		call := Call{Key: w.match.CallKey(c), Match: cfg.ID, Game: cfg.Game.Name}
		reply, err = s.run(ctx, call, c.Request, c.Inherited)
	case MayBeLater(ctx):
		err = ErrLater
	}
	if errors.Is(err, ErrLater) {
		a.waits.Store(true)
		w.d.cfg.Log.Warn("call waits for a later version of the game", "match", cfg.ID, "service", c.Service)
		return // it stays pending, with its key
	}
	if ctx.Err() == nil {
		_ = w.match.Insist(ctx, func() error { return w.match.Resolve(c.Number, reply, err) }) // else it is too late
	}
}

// queueEvents passes on the events that are new. Those of one tick appear together.
func (w *worker) queueEvents(pending []loop.Emitted) {
	last := w.queued
	for _, e := range pending {
		if e.Tick <= last {
			continue
		}
		x := &event{tick: e.Tick}
		w.events, w.queued = append(w.events, x), e.Tick
		if w.d.cfg.Events == nil {
			x.spooled.Store(true)
			x.settled.Store(true)
			continue
		}
		w.spooling.Add(1)
		w.d.cfg.Events(results.NewEvent(w.match.ID(), w.match.Config().Game.Name, e),
			func() { x.spooled.Store(true); w.spooling.Done(); w.signal() },
			func() { x.settled.Store(true); w.signal() })
	}
}

// confirmEvents takes the events that are safe out of the match. It reports false if the match's inbox is full.
func (w *worker) confirmEvents() bool {
	safe, alone := 0, w.d.cfg.Peers.Alone() // a single node's spool is as safe as its match
	for i, e := range w.events {
		if !e.spooled.Load() || !e.settled.Load() && !alone && len(w.events)-i <= maxUndelivered {
			break
		}
		if i+1 == len(w.events) || w.events[i+1].tick != e.tick {
			safe = i + 1
		}
	}
	if safe == 0 {
		return true
	}
	if errors.Is(w.match.Spooled(w.events[safe-1].tick), loop.ErrBusy) {
		return false
	}
	w.events = slices.Delete(w.events, 0, safe)
	return true
}
