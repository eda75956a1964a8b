// Package engine runs the logic of a game in child processes of Node.js, the engines.
//
// An engine holds nothing that is not also in Go. A Session, which lasts for at most one tick, keeps all that it has
// sent. If its engine dies, or is stuck in another session's handler, it sends that again to another one. Game logic is
// deterministic, so its caller notices nothing.
//
// The sessions of cheap matches share engines, so that those which tick together need one write and one read. Other
// sessions take turns on engines of their own; see lanes.go. A watchdog thread in each engine ends it if a handler
// takes too much time or memory, and names that handler. An engine exits when its input ends, and so with its node.
package engine

import (
	"cmp"
	"errors"
	"log/slog"
	"math"
	"net/netip"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// ErrClosed is the error of a session whose pool has been closed.
var ErrClosed = errors.New("the engines have been stopped")

// Config is what a Pool is made from.
type Config struct {
	Command func() *exec.Cmd // returns a result of child.Command
	Files   [][]byte         // are sent to each engine first, so that all have the same code
	First   *Blank           // becomes the first engine; may be nil
	Log     *slog.Logger
	Cores   int // the most shared engines that work at once; the default is GOMAXPROCS

	// Memory returns the bytes that all engines should stay within. The default is no limit.
	Memory func() int64

	// Single has one engine do all the work, however slow that is. It is not given up for standing still.
	Single bool

	// Inspector is where the oldest engine accepts a debugger, if it is valid. It requires Single.
	Inspector netip.AddrPort
}

// Stats counts what has happened to the engines of a pool.
type Stats struct {
	Started      atomic.Uint64
	FailedStarts atomic.Uint64
	Died         atomic.Uint64 // without a runaway, and not by the pool's decision
	Retired      atomic.Uint64 // for their memory, or because they were not needed
	Runaways     atomic.Uint64
	Stalls       atomic.Uint64 // sessions that have taken stallAfter
	Moved        atomic.Uint64 // sessions that went to another engine
	Waiting      atomic.Int64  // sessions that wait for an engine of their own
}

// A Pool has the engines of one game. It starts them as they are needed, and keeps one more than that. Any goroutine
// may use it.
type Pool struct {
	Stats Stats

	// static
	cfg     Config
	began   time.Time
	done    chan struct{} // closed by Close
	running sync.WaitGroup

	cost          atomic.Int64 // of a request in ns, smoothed
	suspectsUntil atomic.Int64 // the latest value of suspects
	settings      settingsRecord

	mu          sync.Mutex               // guards the following; it is locked before that of an engine
	change      sync.Cond                // an engine has become usable, or the pool is closed
	engines     []*process               // oldest first
	queue       []waiter                 // by rank; at most one for each tenant
	suspects    map[string]time.Duration // by player id, until when
	starting    int
	startChecks int   // for which engines have been starting in vain
	startErr    error // of the last start
	lacksMemory bool  // for another engine
	closed      bool
}

// Start returns a pool when its first engine has loaded the game, and the game's declaration. The error says why the
// game cannot be loaded.
func Start(cfg Config) (*Pool, []byte, error) {
	cfg.Cores = cmp.Or(cfg.Cores, runtime.GOMAXPROCS(0))
	if cfg.Memory == nil {
		cfg.Memory = func() int64 { return math.MaxInt64 }
	}
	if cfg.Single {
		cfg.Cores = 1
	}
	pool := &Pool{cfg: cfg, began: time.Now(), done: make(chan struct{}), suspects: map[string]time.Duration{}}
	pool.change.L = &pool.mu
	first, declaration, err := startProcess(pool, cfg.First)
	if err != nil {
		return nil, nil, err
	}
	pool.addLocked(first)
	switch {
	case cfg.Inspector.IsValid():
		pool.running.Go(pool.inspect)
	case !cfg.Single:
		pool.running.Go(pool.watch)
	}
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

// Memory returns the resident bytes of all engines, as they have last reported them.
func (pool *Pool) Memory() (bytes int64) {
	for _, p := range pool.list() {
		bytes += p.memory.Load()
	}
	return bytes
}

func (pool *Pool) now() time.Duration { return time.Since(pool.began) }

func (pool *Pool) addLocked(p *process) {
	pool.Stats.Started.Add(1)
	pool.engines = append(pool.engines, p)
	pool.running.Go(p.read)
	pool.running.Go(p.write)
	if pool.closed {
		p.kill()
	}
}

func (pool *Pool) isClosed() bool {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	return pool.closed
}

// changed follows whatever may have made an engine usable or idle.
func (pool *Pool) changed() {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	pool.changedLocked()
}

func (pool *Pool) changedLocked() {
	pool.change.Broadcast()
	pool.dispatchLocked()
}

// exited removes an engine. expected says that the pool has ended it, or a runaway, which its match reports.
func (pool *Pool) exited(p *process, exit error, expected bool) {
	pool.mu.Lock()
	pool.engines = slices.DeleteFunc(pool.engines, func(x *process) bool { return x == p })
	closed := pool.closed
	pool.changedLocked()
	pool.mu.Unlock()
	if !closed && !expected {
		pool.Stats.Died.Add(1)
		pool.cfg.Log.Warn("an engine for the game logic has exited: its ticks run again on another one",
			"pid", p.cmd.Process.Pid, "err", exit)
	}
}
