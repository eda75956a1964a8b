package host

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/recordings"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/nodes/topics"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// Config is what a Host is made from.
type Config struct {
	Peers   *peers.Peers
	Router  *routing.Router
	Locator *locator.Index // may be nil if Whereabouts is not called
	Results *results.Store
	Edge    *netcode.Server    // where players come in
	Keys    *token.Keyring     // that sign their tokens
	Players *identity.Registry // nil: every player has one id
	Topics  *topics.Bus        // nil: matches hear nothing, and their publications go nowhere
	Games   Games
	Stats   map[string]*loop.Stats // by game

	Recordings *recordings.Folder // nil: matches are not recorded
	SeatHold   time.Duration      // see loop.Config
	Empty      time.Duration
	Progress   bool
	Log        *slog.Logger

	Stores  bool // the node has a data folder
	Durable bool // and keeps its matches there when it stops

	Development bool // it runs under overtime dev

	// Dispatch is told when there may be something to do for the calls or events of a match. It must not block. nil:
	// matches have no outbox.
	Dispatch func(m *Match)
	// Flush delivers what a match has pending when it leaves, unless another node continues it.
	Flush func(m *Match)
	// Restored is called before the first tick of a match that continues from a disk, which waits for it. It may be nil.
	Restored func(m *Match)
	// Room returns an vocab.ErrFull if the node has no room for so many more players in a match. It may be nil.
	Room func(m *Match, players int, s Standing) error
	// Tap is loop.Config.Tap for the matches that want a replay. hosted returns nil while the match starts.
	Tap func(m *loop.Match, hosted func() *Match) loop.Tap
	// Ended is told when such a match gets a result other than lost. It must not block.
	Ended func(match string)
}

// Host has the matches that run on this node. All methods may be called from any goroutine.
type Host struct {
	cfg    Config    // static
	disk   Disk      // static after UseDisk
	seats  seatIndex // of the players who are present; locks itself
	coming seatIndex // of those who are expected, are in a transfer or have a reservation; locks itself
	saving seatIndex // of those whose saves wait for the store; locks itself

	departed     seatIndex      // of the players whose matches have just moved away; locks itself
	stopped      stoppedMatches // locks itself
	failedStarts failedStarts   // locks itself
	failedChecks findings       // locks itself
	divergences  findings       // locks itself
	altered      findings       // locks itself
	stops        stops          // locks itself
	hangs        hangs          // locks itself

	stopping atomic.Bool               // Shutdown was called
	exits    [len(exits)]atomic.Uint64 // matches that have left, by Exit

	mu       sync.Mutex // guards the following
	running  map[string]*Match
	named    int                   // of those, the ones with a names.PrefixOf
	sizes    map[int]int           // see Sizes
	maps     map[string]*sharedMap // by content hash
	watchers sync.WaitGroup        // goroutines that wait for the end of a match
	closed   bool                  // Wait has begun
}

// New makes a Host without matches.
func New(cfg Config) *Host {
	h := &Host{
		cfg: cfg, disk: noDisk{}, running: map[string]*Match{}, sizes: map[int]int{}, maps: map[string]*sharedMap{},
	}
	h.containSettings()
	h.seats.locator, h.coming.locator, h.saving.locator = cfg.Locator, cfg.Locator, cfg.Locator
	cfg.Locator.Keep(h.knows)
	cfg.Locator.Keep(h.hasMap)
	return h
}

// Methods are what other nodes may call.
func (h *Host) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(releaseRoomsMethod, h.handleReleaseRooms),
		peers.Handle(matchesMethod, h.handleMatches),
		peers.Handle(announceMethod, h.handleAnnounce),
		peers.Handle(invokeMethod, h.handleInvoke),
		peers.Handle(playerMethod, h.handlePlayer),
		peers.Handle(stoppedMethod, h.handleStopped),
		peers.Handle(forgetMethod, h.handleForget),
	}
}

// Locator finds the nodes that have something of a player, by any one of their ids.
func (h *Host) Locator() *locator.Index { return h.cfg.Locator }

// Games are the rules that this node has.
func (h *Host) Games() Games { return h.cfg.Games }

// Now returns the time for games. Just after the node's start it waits for the other nodes, for up to 2 s.
func (h *Host) Now() time.Time {
	h.cfg.Peers.AwaitClock()
	return h.cfg.Peers.Now()
}

// Stores reports whether the node has a data folder.
func (h *Host) Stores() bool { return h.cfg.Stores }

// Progress reports whether new matches collect saves and results for a store.
func (h *Host) Progress() bool { return h.cfg.Progress }

// Durable reports whether the node keeps its matches when it stops.
func (h *Host) Durable() bool { return h.cfg.Durable }

// Hooks connect a match with the nodes that protect it. The zero value is for a node alone.
type Hooks struct {
	Replica loop.Replica                 // takes the journal
	Begin   func(m *netcode.Match) error // the match has started, and is not known here yet; an error ends it
	Over    func()                       // it is over and its result is kept, or no standby may continue it
}

// Start starts a new match. cfg says its id and game, o the rest. Errors wrap those of package admin.
func (h *Host) Start(cfg loop.Config, o Origin, hooks Hooks) (*Match, error) {
	spec := o.Spec
	cfg.Name, cfg.World = spec.Name, names.IsWorld(cfg.ID)
	cfg.Seed, cfg.Hz, cfg.Seats, cfg.Settings = randomSeed(), spec.TickHz, spec.Seats, spec.Settings
	cfg.Rounds, cfg.Pause = loop.Rounds(spec.Rounds), time.Duration(spec.PauseSeconds)*time.Second
	if spec.Seed != nil {
		cfg.Seed = *spec.Seed
	} else {
		_, _ = rand.Read(cfg.Key[:]) // never fails
	}
	m, err := h.begin(cfg, o, 0, hooks, h.cfg.Edge.Create)
	return m, h.creationError(cfg.Game.Name, err)
}

// retireTime is how long a match that returns to this node waits for its earlier instance, which may be in a long tick.
const retireTime = 5 * time.Second

// Continue goes on with a match of another node. cfg says its id, epoch and game, and when its last tick was.
func (h *Host) Continue(cfg loop.Config, core *loop.Core, o Origin, hooks Hooks) (*Match, error) {
	cfg.World = core.Header().World
	return h.begin(cfg, o, core.Tick(), hooks, func(cfg loop.Config) (*netcode.Match, error) {
		m, err := h.cfg.Edge.Continue(cfg, core)
		for began := time.Now(); errors.Is(err, netcode.ErrExists) && time.Since(began) < retireTime; {
			time.Sleep(time.Millisecond)
			m, err = h.cfg.Edge.Continue(cfg, core)
		}
		return m, err
	})
}

// begin starts a match with make, after the tick first, and waits for its end.
func (h *Host) begin(cfg loop.Config, o Origin, first uint32, hooks Hooks,
	make func(loop.Config) (*netcode.Match, error)) (*Match, error) {
	spec := o.Spec
	cfg.SeatHold, cfg.Empty, cfg.Stats, cfg.Log, cfg.Replica = h.seatHold(cfg.Game,
		spec), h.cfg.Empty, h.cfg.Stats[cfg.Game.Name], h.cfg.Log, hooks.Replica
	cfg.Progress, cfg.Node, cfg.Stopped = h.cfg.Progress, h.cfg.Peers.ID(), h.stops.between
	if cfg.Game.Clock {
		h.cfg.Peers.AwaitClock()
		cfg.Now = h.cfg.Peers.Now
	}
	id := cfg.ID
	if h.Watches(cfg.Game.Name) {
		cfg.Contain = func(in string, f func(*loop.Watch)) error { return h.Contain(id, in, HangTime, f) }
	}
	h.cfg.Topics.Connect(&cfg, first > 0)
	seats, reserved := h.seats.follow(cfg.ID), &reservations{match: cfg.ID, index: &h.coming}
	cfg.Awaited, cfg.Coming, cfg.Saving = reserved.awaited, h.coming.follow(cfg.ID), h.saving.follow(cfg.ID)
	cfg.Ahead, cfg.Listed = reserved.ahead, spec.Labels[RoomLabel] == "public"
	cfg.Present = func(players []string) {
		seats(players)
		reserved.follow(players)
	}
	var running atomic.Pointer[Match]
	dispatch := func() {
		if m := running.Load(); m != nil && h.cfg.Dispatch != nil {
			h.cfg.Dispatch(m)
		}
	}
	if h.cfg.Dispatch != nil {
		cfg.Dispatch, cfg.Owner = dispatch, randomBits()
	}
	if spec.Replay || cfg.Game.Replays {
		cfg.Tap = func(m *loop.Match) loop.Tap { return h.cfg.Tap(m, running.Load) }
	}
	if cfg.Restored && h.cfg.Restored != nil {
		var begun sync.WaitGroup
		begun.Add(1)
		defer begun.Done()
		cfg.Prepare = func() {
			begun.Wait()
			if m := running.Load(); m != nil {
				h.cfg.Restored(m)
			}
		}
	}
	kept := h.disk.Keep(&cfg, o)
	file := h.record(&cfg)
	started, err := make(cfg)
	if err == nil && hooks.Begin != nil {
		if err = hooks.Begin(started); err != nil {
			started.Retire(loop.OverFailed, "no replica")
		}
	}
	if err != nil {
		recordings.Drop(file)
		return nil, err
	}
	reserved.inherit(started.Info())
	m := newMatch(started, spec, cfg.Replica != nil)
	m.Key, m.Began, m.reserved, m.players = o.Key, time.Now(), reserved, h.cfg.Players
	m.recorded = cfg.Tap != nil
	m.dispatch, m.First, m.size = dispatch, first, started.Header().Seats
	m.group = GroupSize(spec.Seats, m.size)
	m.departing, m.room = func() { h.noteDeparture(m) }, h.cfg.Room
	if k := kept(m); k != nil {
		m.keeper = k
	}
	h.add(m)
	h.probeStops()
	running.Store(m)
	if h.cfg.Dispatch != nil {
		dispatch()
	}
	h.watch(func() { h.finish(m, hooks.Over) })
	if h.stopping.Load() {
		h.leaveAtShutdown(m)
	}
	return m, nil
}

// record begins the recording of a match that is about to start with cfg. One that cannot be recorded is played all the same.
func (h *Host) record(cfg *loop.Config) io.WriteCloser {
	w, err := h.cfg.Recordings.Create(cfg.ID, cfg.Epoch)
	if err != nil {
		cfg.Stats.RecordLost.Add(1)
		h.cfg.Log.Error("cannot record match", "match", cfg.ID, "err", err)
	}
	if w != nil { // else cfg.Record would not be nil
		cfg.Record, cfg.RecordState = w, h.cfg.Recordings.StateEvery()
	}
	return w
}

func (h *Host) add(m *Match) {
	hash := m.MapHash()
	if hash != "" {
		h.cfg.Locator.Note(MapKey + hash)
	}
	fresh := sharedMap{}
	if known, _ := h.Map(hash); known == nil && hash != "" {
		body := m.Static()
		fresh = sharedMap{body: body, text: json.Valid(body)} // which takes a while: not under the lock, and once
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if old := h.running[m.ID()]; old != nil {
		h.countLocked(old, -1)
	}
	h.countLocked(m, 1)
	h.running[m.ID()] = m
	if hash == "" {
		return
	}
	x := h.maps[hash]
	if x == nil {
		if fresh.body == nil { // the last match that had it has ended just now
			fresh.body = m.Static()
			fresh.text = json.Valid(fresh.body)
		}
		x = &fresh
		h.maps[hash] = x
	}
	x.uses++
}

// watch runs f on a goroutine that Wait waits for, unless it waits already: a match may be taken over while the node stops.
func (h *Host) watch(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		go f() // ends with the match, which has been stopped
		return
	}
	h.watchers.Go(f)
}

// Wait waits until all matches are over that the Edge has been told to end.
func (h *Host) Wait() {
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	h.watchers.Wait()
}

// drop forgets a match that is over, or continues elsewhere.
func (h *Host) drop(m *Match) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.running[m.ID()] == m { // else the same match came back already
		delete(h.running, m.ID())
		h.countLocked(m, -1)
	}
	if x := h.maps[m.MapHash()]; x != nil {
		if x.uses--; x.uses == 0 {
			delete(h.maps, m.MapHash())
		}
	}
}

// countLocked notes that a match has come, with n = 1, or gone, with n = -1.
func (h *Host) countLocked(m *Match, n int) {
	if names.PrefixOf(m.ID()) != "" {
		h.named += n
	}
	if h.sizes[m.size] += n; h.sizes[m.size] == 0 {
		delete(h.sizes, m.size)
	}
}

// Sizes returns how many of the matches that run here have each number of seats.
func (h *Host) Sizes() map[int]int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return maps.Clone(h.sizes)
}

// Get returns a match that runs here, or nil.
func (h *Host) Get(id string) *Match {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.running[id]
}

// Find returns a match that runs here, and wakes it if it sleeps. The errors are vocab.ErrOver, ErrMoved, ErrNotFound,
// and ErrUnreachable if the match is stored here but cannot run now.
func (h *Host) Find(id string) (*Match, error) {
	if m := h.Get(id); m != nil {
		return m, nil
	}
	ctx, cancel := h.cfg.Peers.Within(peers.CallTime)
	defer cancel()
	if err := h.cfg.Router.Wake(ctx, id); err != nil {
		return nil, err
	}
	if m := h.Get(id); m != nil {
		return m, nil
	}
	return nil, h.absent(id)
}

// Count returns the number of matches that run here.
func (h *Host) Count() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.running)
}

// CountNamed is Count for the matches whose ids package names has made.
func (h *Host) CountNamed() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.named
}

// All returns the matches that run here.
func (h *Host) All() []*Match {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := make([]*Match, 0, len(h.running))
	for _, m := range h.running {
		list = append(list, m)
	}
	return list
}

// Loading is Games.Loading with this node's default seat hold.
func (h *Host) Loading(name string, version, rollback uint32, spec vocab.MatchSpec) (game.Def, bool) {
	def, ok := h.cfg.Games.Loading(name, version, rollback, spec)
	def.SeatHold = int((h.seatHold(def, spec) + time.Second - 1) / time.Second)
	return def, ok
}

// sharedMap is the unchanging part of the world of one or more matches.
type sharedMap struct {
	body []byte
	text bool // JSON
	uses int
}

// Map returns the map with a content hash, or nil, and whether it is JSON.
func (h *Host) Map(hash string) (body []byte, text bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if x := h.maps[hash]; x != nil {
		return x.body, x.text
	}
	return nil, false
}
