// Package outbox does the work that matches leave in their loop.Pending: it runs calls to services, passes emitted
// events to the webhook, and passes rounds, saves, grants and points to the store.
//
// An entry is match state until it is confirmed, so whichever node continues the match does it again. A node sees an
// entry only after its tick was released. A match that ends keeps its standby until Flush has returned.
package outbox

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game/loop"
)

// flushTime is how long the result of a match waits for its last calls. They go on after that, but only on this node.
const flushTime = 30 * time.Second

// Config is what a Dispatcher is made from.
type Config struct {
	Peers    *peers.Peers
	Log      *slog.Logger
	Services []Service
	Store    Store // nil: the node has none

	// Transfer runs a call to loop.TransferService, like a Service's Func.
	Transfer func(ctx context.Context, m *host.Match, c loop.Call) ([]byte, error)

	// Events queues an event for the webhook; see results.Store.QueueEvent. nil: events are discarded.
	Events func(e results.Event, spooled, settled func())
}

// Dispatcher delivers the outboxes of a node's matches. Its methods may be called from any goroutine.
type Dispatcher struct {
	// static
	cfg      Config
	services map[string]*service

	mu      sync.Mutex // guards the following
	workers map[*host.Match]*worker
}

// New returns a Dispatcher. The names of the services must differ.
func New(cfg Config) *Dispatcher {
	d := &Dispatcher{cfg: cfg, services: map[string]*service{}, workers: map[*host.Match]*worker{}}
	for _, s := range cfg.Services {
		d.services[s.Name] = newService(s, cfg.Log)
	}
	return d
}

// Notify says that the calls or events of a match have changed, or that more of its ticks are synced. It does not
// block.
func (d *Dispatcher) Notify(m *host.Match) { d.notify(m) }

// notify returns the match's worker, or nil if it has nothing to do.
func (d *Dispatcher) notify(m *host.Match) *worker {
	d.mu.Lock()
	defer d.mu.Unlock()
	w := d.workers[m]
	if w == nil && hasWork(m) && !closed(m.Gone()) {
		w = newWorker(d, m)
		d.workers[m] = w
		go w.run() // ends when it has nothing to do, or the match is gone
	}
	if w != nil {
		w.signal()
	}
	return w
}

// Waiting returns how many calls of a match wait for a later version of its game.
func (d *Dispatcher) Waiting(m *host.Match) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	if w := d.workers[m]; w != nil {
		return int(w.waiting.Load())
	}
	return 0
}

func hasWork(m *host.Match) bool {
	p := m.Info().Pending
	return len(p.Calls)+len(p.Events) > 0
}

// retire forgets a worker, unless its match has new work and force is not set.
func (d *Dispatcher) retire(w *worker, force bool) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !force && hasWork(w.match) {
		return false
	}
	delete(d.workers, w.match)
	return true
}

// Flush is host.Config.Flush. For a match that is over, it returns when the store has its rounds and saves, its events
// are in the webhook's spool and its calls have returned, or after 30 s. The answers of those calls are discarded.
// Grants for which it does not wait go to the store's spool. So do refused ones, which the game can no longer refund.
func (d *Dispatcher) Flush(m *host.Match) {
	limit := time.NewTimer(flushTime)
	defer limit.Stop()
	w := d.notify(m)
	if d.cfg.Store != nil {
		d.cfg.Store.Ended(m)
	}
	if w != nil && m.Exit().Remains() == host.Nothing {
		select {
		case <-w.flushed:
			if d.cfg.Peers.Life().Err() == nil && !w.refused.Load() { // a stop may have cancelled its calls
				return
			}
		case <-d.cfg.Peers.Life().Done():
		case <-limit.C:
			d.cfg.Log.Warn("match ends without waiting for its last calls: they are lost if this node fails",
				"match", m.ID(), "waited", flushTime)
		}
	}
	if d.cfg.Store != nil {
		d.cfg.Store.KeepGrants(m)
	}
}

// Wait returns when the events of all matches are in the webhook's spool. Call it after the last match has left.
func (d *Dispatcher) Wait() {
	for _, w := range d.all() {
		<-w.done
	}
}

func (d *Dispatcher) all() (list []*worker) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, w := range d.workers {
		list = append(list, w)
	}
	return list
}

// Counters returns the metrics of each service.
func (d *Dispatcher) Counters() map[string]vocab.ServiceCounters {
	all := map[string]vocab.ServiceCounters{}
	for name, s := range d.services {
		all[name] = s.counters()
	}
	return all
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
