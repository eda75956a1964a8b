// Package progress assembles a node's use of the store from packages database, saves and grants. It decides what rounds
// write, serves leaderboards and support, enforces bans and follows deletions up.
package progress

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/grants"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// Config is what a Service is made from.
type Config struct {
	Address string // see store.Open
	Data    string // the node's data folder; "": the spool is in memory only
	Peers   *peers.Peers
	Log     *slog.Logger
	Boards  func() Boards // the current settings; called from any goroutine

	// Writes decides what a round writes. With an error, it returns what it had decided until then. It is called from
	// any goroutine, and does not change the report.
	Writes   func(r *Report) (store.Result, error)
	OnResult bool // Writes runs the game's hook, which may be slow

	Private func(match string, labels map[string]string) bool // see store.Result; called from any goroutine
	// Deleting, if set, is given all ids of a player before their data is deleted. It is called from any goroutine.
	Deleting func(ctx context.Context, ids []string)
	// Deleted, if set, is given them afterwards, on some node, until it has returned nil.
	Deleted func(ctx context.Context, ids []string) error
	// Forget, if set, is given them on every node. It is called from any goroutine, and again after an error.
	Forget func(ctx context.Context, ids []string) error
	// Pardon ends the waits of some players for leaving a match, or with nil of all. It is called from any goroutine.
	Pardon func(ctx context.Context, match string, players []string) error
	// WorldName returns the name of a world without waking it, or "". It is called from any goroutine.
	WorldName func(ctx context.Context, game, match string) string
	// ReleaseWorld is that of saves.Config.
	ReleaseWorld func(ctx context.Context, world string) error

	GuestExpiry time.Duration // after which unused guests are deleted; 0: never

	Format journal.Format // see store.Store.BeginWith
	Alone  bool           // see database.Config

	Route   database.Route // may be nil
	Barrier *disk.Barrier  // at which the writes of matches wait during a backup; may be nil
}

// Service is a node's access to the store. Its methods may be called from any goroutine. Those that the node calls
// itself do nothing on a nil Service.
type Service struct {
	// static after Connect
	DB      *database.DB
	Saves   *saves.Service
	Grants  *grants.Service
	cfg     Config
	host    *host.Host
	router  *routing.Router
	players *identity.Registry

	deletions    chan chan struct{} // room for one: this node has deleted a player; closed after the follow-up
	hookFailures atomic.Uint64      // of Config.Deleted
	expired      atomic.Uint64      // guests
	unerased     atomic.Bool        // the files of SQLite may have copies of deleted rows
	deleting     atomic.Pointer[deletingList]
	eraseFailed  atomic.Bool

	attempts       attempts      // locks itself
	resultFailures atomic.Uint64 // of Config.Writes

	bans             atomic.Pointer[banList]
	pages            PageCache[pageKey, page] // locks itself
	scored, rescored atomic.Uint64            // writes to boards outside rounds, and repeats of them
}

// Open opens the store. It fails if the database rejects the node, but not if it is merely unreachable.
func Open(cfg Config) (s *Service, err error) {
	s = &Service{cfg: cfg, deletions: make(chan chan struct{}, 1)}
	s.bans.Store(&banList{})
	s.deleting.Store(&deletingList{})
	access := database.Config{Address: cfg.Address, Peers: cfg.Peers, Log: cfg.Log, Route: cfg.Route,
		Format: cfg.Format, Alone: cfg.Alone}
	if s.DB, err = database.Open(access, s.loadBans); err != nil {
		return nil, fmt.Errorf("store: %w", err)
	}
	s.Saves, err = saves.Open(s.DB, saves.Config{Data: cfg.Data, Peers: cfg.Peers, Log: cfg.Log, Barrier: cfg.Barrier,
		Results: s.results, Private: cfg.Private, ReleaseWorld: cfg.ReleaseWorld,
		Sending: s.sending, GuestsExpire: cfg.GuestExpiry > 0,
		AddGrant: func(ctx context.Context, timeout time.Duration, x store.Sending) error {
			return s.Grants.AddSpooled(ctx, timeout, x)
		}})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("store: %w", err), s.DB.Store.Close())
	}
	return s, nil
}

// Connect gives a Service the other parts of its node, before the node serves.
func (s *Service) Connect(h *host.Host, r *routing.Router, players *identity.Registry) {
	if s == nil {
		return
	}
	s.host, s.router, s.players = h, r, players
	s.Saves.Connect(h, r, players)
	s.Grants = grants.New(s.DB, grants.Config{Peers: s.cfg.Peers, Host: h, Players: players, Saves: s.Saves,
		Log: s.cfg.Log})
	s.cfg.Peers.Serve(
		peers.Handle(bansMethod, s.handleBans),
		peers.Handle(forgetMethod, s.handleForget),
		peers.Handle(currentMethod, s.handleCurrent),
		peers.Handle(searchMethod, s.handleSearch),
		peers.Handle(nameMethod, s.handleName),
	)
}

// Start starts the goroutines, which end with the node.
func (s *Service) Start() {
	if s == nil {
		return
	}
	s.DB.Start()
	s.Saves.Start()
	s.Grants.Start()
	s.DB.Every(database.RetryEvery, s.endBans)
	s.unerased.Store(true) // the store knows whether the last process has left any
	s.DB.Every(database.RetryEvery, s.eraser())
	s.DB.Every(bansEvery, func(ctx context.Context) { _ = s.refreshBans(ctx) }) // it reports outages itself
	s.DB.Every(database.RetryEvery, s.newcomers())
	s.cfg.Peers.Go(s.followDeletions)
	if s.cfg.OnResult {
		s.DB.Every(database.RetryEvery, s.retryRounds)
	} else { // an earlier version of the game may have left some
		s.DB.Every(maxRetryPause, s.retryRounds)
	}
	if s.cfg.GuestExpiry > 0 {
		s.DB.Every(database.RetryEvery, s.expirer())
	}
	if s.cfg.Deleted != nil { // so that no entry finds the list outdated
		s.DB.Every(deletionsEvery/2, func(ctx context.Context) { s.reloadDeleting(ctx, s.deleting.Load()) })
	}
}

// Admit is netcode.Config.Admit: it keeps banned players out, and loads the save of everybody else.
func (s *Service) Admit(ctx context.Context, m *netcode.Match, a *loop.Attach) error {
	if s == nil {
		return nil
	}
	if err := s.Banned(a.Who.ID); err != nil {
		return err
	}
	if !a.Resume && !a.Who.Bot {
		if err := s.Deleting(ctx, a.Who.ID); err != nil {
			return err
		}
	}
	return s.Saves.Admit(ctx, m, a)
}

// Restored is host.Config.Restored.
func (s *Service) Restored(m *host.Match) {
	if s != nil {
		s.Saves.Restored(m)
	}
}

// Spooling reports whether any write waits for the database.
func (s *Service) Spooling() bool { return s != nil && s.Saves.Spooling() }

// HandOver delivers the spool, or passes it on, when the node stops.
func (s *Service) HandOver(ctx context.Context) {
	if s != nil {
		s.Saves.HandOver(ctx)
	}
}

// Retry follows HandOver; see saves.Service.Retry.
func (s *Service) Retry(ctx context.Context) error {
	if s == nil {
		return nil
	}
	return s.Saves.Retry(ctx)
}

// Close closes the database, after the node's goroutines have ended.
func (s *Service) Close() {
	if s == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	s.erase(ctx) // or else the next process does
	if err := s.DB.Store.Close(); err != nil {
		s.cfg.Log.Error("cannot close the store", "err", err)
	}
}
