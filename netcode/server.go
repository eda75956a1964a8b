package netcode

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/machine"
	"github.com/overtime-server/overtime/schema"
)

// Errors of Server.Create.
var (
	ErrFull     = errors.New("server is full")
	ErrDraining = errors.New("server is draining")
	ErrExists   = errors.New("match already exists")
)

// Server is the edge of one node: it hosts matches and connects players to them. Its methods may be called from any
// goroutine.
type Server struct {
	// static after New
	cfg      Config
	upgrader *gws.Upgrader
	deflate  *cohort.Compressor
	stats    *Stats
	began    time.Time
	ctx      context.Context // ended by Shutdown: ends the sweeper, the workers, waits for Config.Route, and proxied connections
	cancel   context.CancelFunc
	sweeper  sync.WaitGroup
	workers  workers
	governor loop.Governor
	phases   phasePlans

	compressing chan struct{} // a semaphore for deferred frames

	farewells   farewells // locks itself
	evictions   farewells // likewise; see tellEviction
	lateEntries buckets   // by player: how often Config.Ended is asked; locks itself
	lateResumes buckets   // the same for Config.Onward

	busy atomic.Bool // it has more than fewMatches; written with mu held

	rules atomic.Pointer[map[string]string] // hashes of the games' rules for browsers; a change is a new map

	mu            sync.Mutex // guards the following
	matches       map[string]*Match
	starting      map[string]bool // ids of matches whose game logic is making them
	sessions      map[*session]struct{}
	exempted      map[*session]struct{}      // of those; see exempt
	pendingRoutes map[*pendingRoute]struct{} // at most maxPendingRoutes
	draining      bool
	stopped       bool
	empty         chan struct{} // closed when draining and nothing is left
}

// SetRules says under which hashes browsers get the rules of games, by their names: GET /v1/rules/{hash}; "" for a game that only other programs can play
// ahead of the server. Players are told with the next state frame. The map
// must not be changed any more. Any goroutine.
func (s *Server) SetRules(hashes map[string]string) { s.rules.Store(&hashes) }

// New returns a server without matches. Shutdown must be called at the end.
func New(cfg Config) (*Server, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if cfg.Origins == nil {
		if cfg.Origins, err = NewOrigins(nil); err != nil {
			return nil, err
		}
	}
	s := &Server{
		cfg: cfg, stats: newStats(), began: time.Now(), deflate: cohort.NewCompressor(),
		matches: map[string]*Match{}, starting: map[string]bool{}, sessions: map[*session]struct{}{},
		exempted:      map[*session]struct{}{},
		pendingRoutes: map[*pendingRoute]struct{}{}, empty: make(chan struct{}),
	}
	s.phases.init(cfg.PublicURL, s.began)
	s.compressing = make(chan struct{}, runtime.GOMAXPROCS(0))
	s.lateEntries.limit, s.lateEntries.size = entryLimit, maxPendingRoutes
	s.lateResumes.limit, s.lateResumes.size = entryLimit, maxPendingRoutes
	if cfg.Alarm != nil { // so the server runs on Linux, and not in a test's virtual time
		_, meter := SystemCPU()
		s.governor.SetMeter(meter)
	} else {
		s.governor.SetQuota(machine.Own().Quota)
	}
	s.farewells.dropped, s.evictions.dropped = &s.stats.FarewellsDropped, &s.stats.FarewellsDropped
	s.ctx, s.cancel = context.WithCancel(context.Background())
	option := upgradeOption(&s.cfg.Conn)
	option.ReadMaxPayloadSize += schema.MaxLargePayload // each session checks its own limit
	s.upgrader = gws.NewUpgrader(&handler{}, option)
	s.sweeper.Go(s.sweep)
	s.workers.run(s.ctx)
	return s, nil
}

// Stats returns the server's counters.
func (s *Server) Stats() *Stats { return s.stats }

// Overloaded reports whether the matches need more CPU than the process gets; see loop.Governor.
func (s *Server) Overloaded() bool { return s.governor.Overloaded() }

// reportOverload logs when an overload begins and ends. Called by the sweeper.
func (s *Server) reportOverload() {
	switch overloaded := s.Overloaded(); {
	case s.stats.Overloaded.Swap(overloaded) == overloaded:
	case overloaded:
		s.cfg.Log.Warn("node is short of CPU: slowing matches down and refusing new ones; add a node")
	default:
		s.cfg.Log.Info("node has enough CPU again: accepting new matches")
	}
}

// Bytes returns the bytes read from and written to players' sockets so far.
func (s *Server) Bytes() (in, out uint64) {
	s.mu.Lock()
	live := make([]*session, 0, len(s.sessions))
	for x := range s.sessions {
		live = append(live, x)
	}
	s.mu.Unlock()
	s.stats.mu.Lock()
	in, out = s.stats.in, s.stats.out
	s.stats.mu.Unlock()
	for _, x := range live {
		c := x.Conn.Stats()
		in += c.BytesIn
		out += c.BytesOut
	}
	return in, out
}

// Create starts a match. The configuration's phase is chosen here, so that a node's matches tick in a few batches that
// are spread over the interval. It calls the game's New, which delays nobody else. Errors: ErrFull, ErrDraining,
// ErrExists, and those of loop.Start.
func (s *Server) Create(cfg loop.Config) (*Match, error) {
	def := cfg.Game.WithDefaults()
	return s.host(&cfg, cmp.Or(cfg.Hz, def.Hz), cmp.Or(cfg.Seats, def.Seats), nil)
}

// Continue takes a match over where core stands: this node stood by for it, or it moved here. Players come with their resume tokens;
// those who wait here for the match are let in at once. It is done also when the node is full or drains: the match would be lost otherwise.
// Errors: ErrDraining after Shutdown, ErrExists, and those of loop.Continue.
// A match that is Restored gets a new Key.
func (s *Server) Continue(cfg loop.Config, core *loop.Core) (*Match, error) {
	if cfg.Restored {
		_, _ = rand.Read(cfg.Key[:]) // never fails
	}
	return s.host(&cfg, core.Header().Hz, core.Header().Seats, core)
}

// host starts a match and makes it known. core is nil for a new one.
func (s *Server) host(cfg *loop.Config, hz, seats int, core *loop.Core) (started *Match, err error) {
	kinds := loop.Kinds(cfg.Game)
	others, err := s.claim(cfg.ID, core == nil)
	if err != nil {
		return nil, err
	}
	timing := s.phases.place(cfg, hz, seats)
	defer func() { // also after a panic
		if started == nil {
			s.phases.remove(timing)
		}
		if stopped := s.publish(cfg.ID, started); stopped && started != nil {
			started.Stop(loop.OverShutdown)
		}
	}()
	tables, err := delta.NewTables(kinds)
	if err != nil {
		return nil, fmt.Errorf("game %s: %w", cfg.Game.Name, err)
	}
	m := newMatch(s, tables, delta.KindsToWire(kinds))
	m.timing, cfg.Governor = timing, &s.governor
	if s.cfg.Alarm != nil {
		alarm := s.cfg.Alarm.shard(others)
		cfg.Alarm = alarm.at
		if s.cfg.NewHold != nil && cfg.Replica != nil {
			cfg.Alarm = (&holder{alarm: alarm, hold: s.cfg.NewHold(), match: m}).at
		}
	}
	if core == nil {
		m.Match, err = loop.Start(*cfg, m)
	} else {
		m.Match, err = loop.Continue(*cfg, core, m)
	}
	if err != nil {
		return nil, err
	}
	m.begin()
	return m, nil
}

// claim keeps an id and a place for a match until publish, and returns the number of other matches.
func (s *Server) claim(id string, isNew bool) (others int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch others = len(s.matches) + len(s.starting); {
	case s.stopped || isNew && s.draining:
		return 0, ErrDraining
	case isNew && others >= s.cfg.MaxMatches:
		return 0, ErrFull
	case s.matches[id] != nil || s.starting[id]:
		return 0, fmt.Errorf("%w: %s", ErrExists, id)
	}
	s.starting[id] = true
	return others, nil
}

// publish ends a claim. m is nil if the match has not started. It reports whether Shutdown was called meanwhile.
func (s *Server) publish(id string, m *Match) (stopped bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(s.starting, id); m != nil && !m.forgotten {
		s.matches[id] = m
		s.busy.Store(len(s.matches) > fewMatches)
		s.answerLocked(id)
	}
	s.checkEmptyLocked()
	return s.stopped
}

// Match returns a running match, or nil.
func (s *Server) Match(id string) *Match {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.matches[id]
}

// Matches returns the running matches, ascending by id.
func (s *Server) Matches() []*Match {
	s.mu.Lock()
	all := slices.AppendSeq(make([]*Match, 0, len(s.matches)), maps.Values(s.matches))
	s.mu.Unlock()
	slices.SortFunc(all, func(a, b *Match) int { return cmp.Compare(a.ID(), b.ID()) })
	return all
}

// Players returns the number of open connections, without redundant ones.
func (s *Server) Players() int {
	return int(max(0, s.stats.Connections.Load()-s.stats.Redundant.Load()))
}

// forgetMatch forgets a match that has ended, unless it has come back since.
func (s *Server) forgetMatch(m *Match) {
	s.phases.remove(m.timing)
	s.mu.Lock()
	defer s.mu.Unlock()
	if m.forgotten = true; s.matches[m.ID()] == m {
		delete(s.matches, m.ID())
		s.busy.Store(len(s.matches) > fewMatches)
	}
	s.checkEmptyLocked()
}

// crowded reports whether no further connection is accepted: the server stops, or has more connections than players can
// explain.
func (s *Server) crowded() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.crowdedLocked()
}

func (s *Server) crowdedLocked() bool {
	return s.stopped || s.Players()-len(s.exempted) >= s.cfg.MaxPlayers+s.cfg.MaxPlayers/8+64
}

// exempt notes a connection that a seat has let into a full server. It must not crowd out others who have a seat.
func (s *Server) exempt(x *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, open := s.sessions[x]; open {
		s.exempted[x] = struct{}{}
	}
}

// add registers a connection that is ready to be written to: from here on the sweeper and Shutdown use it.
func (s *Server) add(x *session) (ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.crowdedLocked() {
		return false
	}
	s.sessions[x] = struct{}{}
	s.stats.Connections.Add(1)
	return true
}

func (s *Server) removeSession(x *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.sessions[x]; !ok {
		return
	}
	delete(s.sessions, x)
	delete(s.exempted, x)
	s.stats.Connections.Add(-1)
	if x.main != nil {
		s.stats.Redundant.Add(-1)
	}
	s.checkEmptyLocked()
}

func (s *Server) checkEmptyLocked() {
	if s.stopped && len(s.matches)+len(s.starting) == 0 && len(s.sessions) == 0 {
		select {
		case <-s.empty:
		default:
			close(s.empty)
		}
	}
}

// full reports whether no further player may join, and why.
func (s *Server) full() (why string, yes bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.draining:
		return "draining", true
	case s.Players() > s.cfg.MaxPlayers:
		return "full", true
	}
	return "", false
}

// Drain refuses new matches and new players from now on. Whoever has a seat, or a promise of one, may still connect.
func (s *Server) Drain() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draining = true
}

// Shutdown ends every match and every connection with 4013 and waits until all are gone or ctx is over. It is called once.
func (s *Server) Shutdown(ctx context.Context) error {
	s.mu.Lock()
	s.draining, s.stopped = true, true
	matches := make([]*Match, 0, len(s.matches))
	for _, m := range s.matches {
		matches = append(matches, m)
	}
	waiting := make([]*session, 0)
	for x := range s.sessions {
		waiting = append(waiting, x)
	}
	s.checkEmptyLocked()
	s.mu.Unlock()
	for _, m := range matches {
		m.Stop(loop.OverShutdown)
	}
	for _, x := range waiting {
		if x.match.Load() == nil {
			x.end(schema.CloseUnavailable, "server is stopping")
		}
	}
	s.cancel()
	s.sweeper.Wait()
	s.workers.done.Wait()
	select {
	case <-s.empty:
		return nil
	case <-ctx.Done():
		s.abort()
		return fmt.Errorf("shutdown: %w", ctx.Err())
	}
}

// abort ends what is left, hard.
func (s *Server) abort() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for x := range s.sessions {
		x.Abort()
	}
}

// sweep is the goroutine that keeps the heartbeat of all connections, adds up the traffic of matches, and rebalances
// the batches of ticks.
func (s *Server) sweep() {
	t := time.NewTicker(sweepEvery)
	defer t.Stop()
	var live []*session
	for rebalanced := s.began; ; {
		select {
		case <-s.ctx.Done():
			return
		case <-t.C:
		}
		now := time.Now()
		s.farewells.expire(now)
		s.evictions.expire(now)
		matches := s.Matches()
		for _, m := range matches {
			m.traffic.addTo(s.stats)
		}
		if now.Sub(rebalanced) >= rebalanceEvery {
			s.phases.rebalance(matches, now)
			s.reportOverload()
			rebalanced = now
		}
		live = live[:0]
		s.mu.Lock()
		for x := range s.sessions {
			live = append(live, x)
		}
		s.mu.Unlock()
		for _, x := range live {
			x.heartbeat()
		}
		clear(live)
	}
}

// ServeHTTP is GET /v1/play.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch status, problem := checkUpgrade(r); {
	case !s.cfg.Origins.Allowed(r):
		s.turnAway(w, "origin", http.StatusForbidden, "origin not allowed")
	case status != 0:
		w.Header().Set("Sec-WebSocket-Version", "13")
		w.Header().Set("Upgrade", "websocket") // RFC 9110 15.5.22
		s.turnAway(w, "upgrade", status, problem)
	case s.crowded():
		w.Header().Set("Retry-After", "5")
		s.turnAway(w, "connections", http.StatusServiceUnavailable, "too many connections")
	default:
		s.accept(w, r)
	}
}

// bodyTimeout is how long the body of a refused handshake may take.
const bodyTimeout = time.Second

// turnAway answers a handshake that is refused, and ends the connection: net/http would otherwise wait for the rest of the
// request's body, before the answer and after it, for ever if it does not come.
func (s *Server) turnAway(w http.ResponseWriter, why string, status int, problem string) {
	s.stats.refuse(why)
	w.Header().Set("Connection", "close")
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyTimeout)) // fails only where there is no connection
	http.Error(w, problem, status)
}

// accept makes a session of a handshake and serves it to its end, on a goroutine of its own: the one of net/http keeps 13 KiB of
// buffers, request and stack alive for as long as it runs.
func (s *Server) accept(w http.ResponseWriter, r *http.Request) {
	var shake *handshakeCopy
	if s.cfg.Route != nil {
		shake = copyHandshake(r) // before it is rewritten for gws
	}
	c, err := Hijack(w, r, &s.cfg.Conn)
	if err != nil {
		s.turnAway(w, "upgrade", http.StatusBadRequest, "cannot upgrade")
		return
	}
	x := newSession(s, c)
	x.browser = r.Header.Get("Origin") != ""
	if x.handshake, c.recording = shake, shake != nil; c.recording {
		shake.protocols = r.Header.Get("Sec-WebSocket-Protocol") // the one that was chosen
		if c.reply == "" {
			shake.extensions = "" // another node is to accept none either
		}
	}
	if x.ws, err = s.upgrader.UpgradeFromConn(x, c.Reader(), r); err != nil {
		s.stats.refuse("upgrade")
		c.Abort()
		return
	}
	if !s.add(x) {
		s.stats.refuse("connections")
		c.Abort()
		return
	}
	s.stats.Accepted.Add(1)
	x.timer = time.AfterFunc(helloTimeout, func() { x.end(schema.CloseNoHeartbeat, "no hello") })
	go x.run()
}
