// Package saves moves players' saves between matches and the store: it loads a save when its player enters, and
// delivers what matches write, including the results of their rounds.
//
// Every write is idempotent, so delivering at least once counts it exactly once. A write is match state (loop.Pending)
// until it is in the database or, during an outage, in the spool, which is on disk and on two other nodes.
package saves

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// Config is what a Service is made from. Its functions are called from any goroutine.
type Config struct {
	Data    string // the node's data folder; "": the spool is in memory only
	Peers   *peers.Peers
	Log     *slog.Logger
	Barrier *disk.Barrier // at which the writes of matches wait during a backup; may be nil

	GuestsExpire bool

	Results func(*host.Match, *loop.Info) []*store.Result     // what the pending rounds of a match write
	Private func(match string, labels map[string]string) bool // see store.Result

	// Sending returns what a call adds to the store, if it is a grant. For AddGrant, a refusal is no error.
	Sending  func(*host.Match, loop.Call) (store.Sending, bool)
	AddGrant func(ctx context.Context, timeout time.Duration, x store.Sending) error

	// ReleaseWorld calls Release for a world that cannot be loaded.
	ReleaseWorld func(ctx context.Context, world string) error
}

// Service has a node's part in all saves. Its methods may be called from any goroutine.
type Service struct {
	// static after Connect
	cfg     Config
	db      *database.DB
	host    *host.Host
	router  *routing.Router
	players *identity.Registry

	// These lock themselves.
	freeing   *database.Turns             // held by free
	unfreed   notes[string, time.Time]    // by world: when free has failed
	payers    notes[string, payerIndex]   // by match
	paying    notes[string, *paymentTurn] // by match
	copying   *database.Turns             // held by copyInParts
	parts     notes[string, []byte]       // by node: what has come of a write that it copies in parts
	spool     *spool
	arrivals  arrivals
	confirmed confirmedSaves
	retries   database.Patience // of spooled writes

	introduced notes[string, bool] // by player; locks itself

	lost     atomic.Uint64                 // matches that ended with writes that the spool did not take
	granted  atomic.Uint64                 // see Granted
	retaken  atomic.Uint64                 // leases
	refused  atomic.Uint64                 // entries
	outcomes [store.Outcomes]atomic.Uint64 // of results and saves
}

// Open reads the spool.
func Open(db *database.DB, cfg Config) (*Service, error) {
	dir := ""
	if cfg.Data != "" {
		dir = filepath.Join(cfg.Data, "store-spool")
	}
	spool, err := openSpool(dir, cfg.Log)
	if err != nil {
		return nil, err
	}
	return &Service{cfg: cfg, db: db, spool: spool, freeing: database.NewTurns(1), copying: database.NewTurns(1),
		arrivals: arrivals{settling: database.NewTurns(1)}}, nil
}

// Connect gives a Service the other parts of its node, before the node serves.
func (s *Service) Connect(h *host.Host, r *routing.Router, players *identity.Registry) {
	s.host, s.router, s.players = h, r, players
	s.announceSaves()
	s.cfg.Peers.Serve(
		peers.Handle(keepMethod, s.handleKeep),
		peers.Handle(flushMethod, s.handleFlush),
		peers.Handle(seatMethod, s.handleSeat),
		peers.Handle(surveyMethod, s.handleSurvey),
		peers.Handle(evictMethod, s.handleEvict),
		s.cfg.Peers.Patient(peers.Handle(reclaimMethod, s.handleReclaim)),
		peers.Handle(keepPartMethod, s.handleKeepPart),
	)
}

// Start starts the goroutines, which end with the node.
func (s *Service) Start() {
	s.db.Every(settleEvery, s.Settle)
	s.db.Every(database.RetryEvery, s.drain)
	s.db.Every(database.RetryEvery, s.protect)
	s.db.Every(database.RetryEvery, s.writeDeferred)
	s.db.Every(renewEvery, s.renewSeats)
	s.db.Every(compareEvery, s.compareSaves)
}

// Spooling reports whether any write waits for the database.
func (s *Service) Spooling() bool { return s.spool.len() > 0 }

// Counters returns the metrics of saves, results and the spool.
func (s *Service) Counters() vocab.StoreCounters {
	c := vocab.StoreCounters{
		Spooled: s.spool.len(), SpoolLimit: maxSpooled, Oldest: s.spool.age(),
		Lost: s.lost.Load(), RefusedEntries: s.refused.Load(), Retaken: s.retaken.Load(),
		Written: s.outcomes[store.SaveWritten].Load(), Repeated: s.outcomes[store.SaveRepeated].Load(),
		Deferred: s.outcomes[store.SaveDeferred].Load(), Taken: s.outcomes[store.SaveTaken].Load(),
		Deleted: s.outcomes[store.SaveDeleted].Load(),
	}
	c.RefusedSaves = c.Deferred + c.Taken + c.Deleted
	return c
}
