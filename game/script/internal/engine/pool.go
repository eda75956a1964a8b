// Package engine runs the logic of a game in child processes of Node.js, the engines.
//
// An engine holds nothing that is not also in Go. A Session, which lasts for at most one tick, keeps all that it has
// sent. If its engine dies, or is stuck in another session's handler, it sends that again to another one. Game logic is
// deterministic, so its caller notices nothing.
//
// Sessions share engines, so that the matches which tick together need one write and one read. A watchdog thread in
// each engine ends it if a handler takes too much time or memory, and names that handler. An engine exits when its
// input ends, and so with its node.
package engine

import (
	"cmp"
	"errors"
	"log/slog"
	"net/netip"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// fill is the work that is given to one engine before another is used. The fewer are in use, the more matches share
	// a system call, and the fewer have to compile the game's code.
	fill = 500 * time.Microsecond

	// maxStuck is how many engines may be started in place of those that are stuck.
	maxStuck = 4

	// loadTimeout ends an engine that is stopped or blocked while it loads. On a busy machine it must still come after
	// the 10 s of CPU time at which the engine itself reports a loop.
	loadTimeout = 3 * time.Minute

	checkEvery   = 250 * time.Millisecond
	restartPause = time.Second // after an engine has failed to start
)

// ErrClosed is the error of a session whose pool has been closed.
var ErrClosed = errors.New("the engines have been stopped")

// Config is what a Pool is made from.
type Config struct {
	Command func() *exec.Cmd // returns a result of child.Command
	Files   [][]byte         // are sent to each engine first, so that all have the same code
	Log     *slog.Logger
	Cores   int // the most engines that work at once; the default is GOMAXPROCS

	// Inspector is where the oldest engine accepts a debugger, if it is valid. That engine then does all the work, and
	// no engine is given up for standing still.
	Inspector netip.AddrPort
}

// Stats counts what has happened to the engines of a pool.
type Stats struct {
	Started  atomic.Uint64
	Died     atomic.Uint64 // without a runaway
	Runaways atomic.Uint64
	Moved    atomic.Uint64 // sessions that went to another engine
}

// A Pool has the engines of one game. It starts them as they are needed, and keeps one more than that. Any goroutine
// may use it.
type Pool struct {
	Stats Stats

	// static
	cfg     Config
	done    chan struct{} // closed by Close
	running sync.WaitGroup

	cost atomic.Int64 // of a request in ns, smoothed

	mu       sync.Mutex // guards the following
	change   sync.Cond  // an engine has become usable, or the pool is closed
	engines  []*process // oldest first
	starting bool
	closed   bool
}

// Start returns a pool when its first engine has loaded the game, and the game's declaration. The error says why the
// game cannot be loaded.
func Start(cfg Config) (*Pool, []byte, error) {
	cfg.Cores = cmp.Or(cfg.Cores, runtime.GOMAXPROCS(0))
	supervise := (*Pool).watch
	if cfg.Inspector.IsValid() {
		cfg.Cores, supervise = 1, (*Pool).inspect
	}
	pool := &Pool{cfg: cfg, done: make(chan struct{})}
	pool.change.L = &pool.mu
	first, declaration, err := startProcess(pool)
	if err != nil {
		return nil, nil, err
	}
	pool.addLocked(first)
	pool.running.Go(func() { supervise(pool) })
	return pool, declaration, nil
}

// Close ends the engines, and waits for that. Sessions fail with ErrClosed.
func (pool *Pool) Close() {
	pool.mu.Lock()
	if !pool.closed {
		pool.closed = true
		close(pool.done)
	}
	for _, p := range pool.engines {
		p.kill()
	}
	pool.change.Broadcast()
	pool.mu.Unlock()
	pool.running.Wait()
}

// PIDs returns the process ids of the engines, oldest first.
func (pool *Pool) PIDs() (ids []int) {
	for _, p := range pool.list() {
		ids = append(ids, p.cmd.Process.Pid)
	}
	return ids
}

func (pool *Pool) list() []*process {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	return slices.Clone(pool.engines)
}

// pick returns the oldest engine that has little to do, or else the one that has least. It waits while none is usable:
// what a game computes must never depend on its node's luck. It returns nil once the pool is closed.
func (pool *Pool) pick() *process {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	for ; !pool.closed; pool.change.Wait() {
		var best *process
		usable, spare := 0, false
		for _, p := range pool.engines {
			if !p.usable() {
				continue
			}
			usable++
			if spare = best != nil && (usable > pool.cfg.Cores || pool.hasRoom(best)); spare {
				break
			}
			if best == nil || p.open.Load() < best.open.Load() {
				best = p
			}
		}
		if !spare && !pool.starting && len(pool.engines) <= pool.cfg.Cores+maxStuck {
			pool.starting = true
			pool.running.Go(pool.startAnother)
		}
		if best != nil {
			return best
		}
	}
	return nil
}

func (pool *Pool) hasRoom(p *process) bool {
	return int64(p.open.Load())*pool.cost.Load() < int64(fill)
}

// noteCost takes the time that an engine has worked on a request.
func (pool *Pool) noteCost(took time.Duration) {
	was := pool.cost.Load()
	pool.cost.Store(was + (int64(min(took, 4*fill))-was)/16) // a lost update does no harm
}

func (pool *Pool) startAnother() {
	p, _, err := startProcess(pool)
	if err != nil && !pool.isClosed() {
		pool.cfg.Log.Error("cannot start an engine for the game logic: trying again", "err", err)
		select {
		case <-time.After(restartPause):
		case <-pool.done:
		}
	}
	pool.mu.Lock()
	defer pool.mu.Unlock()
	pool.starting = false
	if err == nil {
		pool.addLocked(p)
	}
	pool.change.Broadcast()
}

func (pool *Pool) addLocked(p *process) {
	pool.Stats.Started.Add(1)
	pool.engines = append(pool.engines, p)
	pool.running.Go(p.read)
	pool.running.Go(p.write)
	if pool.closed {
		p.kill()
	}
}

// killUnlessLoaded kills an engine that takes too long to load the game, unless the result is called before.
func (pool *Pool) killUnlessLoaded(p *process) (loaded func()) {
	stop := make(chan struct{})
	go func() {
		select {
		case <-stop:
			return
		case <-pool.done:
		case <-time.After(loadTimeout):
		}
		p.kill()
	}()
	return func() { close(stop) }
}

func (pool *Pool) isClosed() bool {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	return pool.closed
}

func (pool *Pool) changed() {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	pool.change.Broadcast()
}

// exited removes an engine. The match that has a runaway reports that.
func (pool *Pool) exited(p *process, exit error, runaway bool) {
	pool.mu.Lock()
	pool.engines = slices.DeleteFunc(pool.engines, func(x *process) bool { return x == p })
	closed := pool.closed
	pool.change.Broadcast()
	pool.mu.Unlock()
	if !closed && !runaway {
		pool.Stats.Died.Add(1)
		pool.cfg.Log.Warn("an engine for the game logic has exited: its ticks run again on another one",
			"pid", p.cmd.Process.Pid, "err", exit)
	}
}

// watch is a goroutine.
func (pool *Pool) watch() {
	ticker := time.NewTicker(checkEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			for _, p := range pool.list() {
				p.check()
			}
		case <-pool.done:
			return
		}
	}
}
