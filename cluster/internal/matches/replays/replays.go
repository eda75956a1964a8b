// Package replays records what the viewpoints of a match show, keeps it on two nodes, and serves it to those who have a
// link.
//
// The owner of a match encodes each tick once, and sends it to the standby before the tick's journal record. Both cut
// the released ticks into the same segments, and store them (run.go). So a standby that takes over has the replay up to
// its last tick, without running any game logic. A single node writes those messages to a file instead.
//
// Nothing lists where the segments are. A node asks who has any (survey.go), to serve a viewer (serve.go) and to copy
// those that no other node has (repair.go).
package replays

import (
	"context"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/netcode/token"
)

// Config is what a Service is made from.
type Config struct {
	Peers   *peers.Peers
	Router  *routing.Router
	Locator *locator.Index
	Keys    *token.Keyring
	Players *identity.Registry
	Games   host.Games
	Log     *slog.Logger

	Dir      string // "": this node stores nothing, but serves the replays of others
	MaxBytes int64
	MaxAge   time.Duration

	// PlayURL returns where players connect, for a caller who has reached the admin API under a host name.
	PlayURL func(host string) string

	// Revoked reports whether the links of the operator with an admin.Person.Mark are void.
	Revoked func(mark string) bool
}

// Service is a node's part in replays. Its methods may be called from any goroutine.
type Service struct {
	cfg     Config
	archive *archive.Archive
	workers chan struct{} // has room for the segments that are prepared for viewers at a time
	closing chan struct{} // closed by Close

	// each locks itself
	repairs repairs
	pending pending
	surveys cache[*survey]
	bodies  cache[[]byte]
	warned  sync.Map // by text: when it was last logged

	stored, lost, damaged, copied, served, shed, ticksLost atomic.Uint64

	mu   sync.RWMutex      // guards runs
	runs map[string][]*run // by match; the slices are never modified
}

// replayKey and its match are the key of a replay in the locator.
const replayKey = "replay "

// New makes a Service. A folder that cannot be read is logged, and costs only replays.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, runs: map[string][]*run{}, closing: make(chan struct{})}
	s.workers = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/4))
	s.repairs = repairs{wake: make(chan struct{}, 1), queued: map[string]bool{}, later: map[string]bool{}}
	s.repairs.copies, s.pending.byMatch = map[string]confirmation{}, map[string]int{}
	var err error
	s.archive, err = archive.Open(archive.Config{
		Dir: cfg.Dir, MaxBytes: cfg.MaxBytes, MaxAge: cfg.MaxAge, Now: cfg.Peers.Now, Free: disk.Free,
		Damaged: func(err error) {
			s.damaged.Add(1)
			s.report("a stored replay is damaged", err)
		},
	})
	s.report("cannot read the folder of replays", err)
	cfg.Locator.Keep(s.has)
	return s
}

// Start begins the work in the background, which ends with the node. Call it before stored matches continue.
func (s *Service) Start() {
	if s.cfg.Dir == "" {
		return
	}
	for _, b := range s.archive.Tails() {
		s.Receive(b)
	}
	for _, match := range s.archive.Matches() {
		s.announce(match)
	}
	s.cfg.Peers.Go(s.maintain)
}

func (s *Service) announce(match string) {
	s.cfg.Locator.Note(replayKey + match)
	for _, hash := range s.archive.MapsOf(match) {
		s.cfg.Locator.Note(host.MapKey + hash)
	}
}

func (s *Service) has(key string) bool {
	if hash, ok := strings.CutPrefix(key, host.MapKey); ok {
		return s.archive.HasMap(hash)
	}
	match, ok := strings.CutPrefix(key, replayKey)
	return ok && (len(s.runsOf(match)) > 0 || s.archive.Has(match))
}

// Methods are what other nodes may call.
func (s *Service) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(holdingMethod, s.handleHolding),
		peers.Handle(readMethod, s.handleRead),
		peers.Handle(copyMethod, s.handleCopy),
	}
}

// Close stores what is left of this node's matches, which must have stopped. It then gives other nodes the replays that
// they lack, for at most half of the time that ctx has left.
func (s *Service) Close(ctx context.Context) {
	limit := maxHandOver
	if by, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(by)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	close(s.closing)
	for _, r := range s.allRuns() {
		select {
		case <-r.done:
		case <-ctx.Done():
		}
	}
	s.handOver(ctx)
}

// Tally adds to the node's metrics.
func (s *Service) Tally(k *vocab.Counters) {
	k.Replays = vocab.ReplayCounters{
		Bytes: s.archive.Bytes(), Unchecked: s.repairs.pending(), TicksLost: s.ticksLost.Load(),
		Segments: map[string]uint64{
			"stored": s.stored.Load(), "lost": s.lost.Load(), "damaged": s.damaged.Load(), "copied": s.copied.Load(),
			"served": s.served.Load(), "shed": s.shed.Load(),
		},
	}
}

// Losses counts the segments and ticks that could not be stored.
func (s *Service) Losses() uint64 { return s.lost.Load() + s.ticksLost.Load() }

// report logs an error, unless it is nil or the same text was logged in the last minute.
func (s *Service) report(text string, err error, attrs ...any) {
	if err == nil {
		return
	}
	if last, ok := s.warned.Load(text); !ok || time.Since(last.(time.Time)) >= time.Minute {
		s.warned.Store(text, time.Now())
		s.cfg.Log.Error(text, append(attrs, "err", err)...)
	}
}

func (s *Service) now() int64 { return s.cfg.Peers.Now().UnixMilli() }
