package durable

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/folder"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/inquiry"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/rows"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game/loop"
)

// Database is a node's access to the store of its cluster.
type Database = rows.Database

// Config is what a Service is made from.
type Config struct {
	Data       string        // the node's data folder, which it has locked; "": it has none
	Durable    bool          // all matches outlast a stop; false: only worlds, and those in the Database
	Anchor     string        // in a cluster: tells the data folder from its copies
	Events     bool          // events of games go to the webhook
	Strict     bool          // a match is never reported as lost while nodes that may run it are silent
	MaxMatches int           // awake at once
	History    time.Duration // how far back the history of a world reaches; 0: the default; negative: it has none
	Log        *slog.Logger
	Health     *disk.Health
	Barrier    *disk.Barrier // may be nil

	Peers     *peers.Peers
	Router    *routing.Router
	Results   *results.Store
	Host      *host.Host
	Failover  *failover.Failover
	Scheduler *scheduler.Scheduler
	Database  Database // keeps a cluster's worlds and turn-based matches; nil on a single node, and without a store

	SleepAfter time.Duration                        // without a connected player; default 30 s
	Create     func(path string) (disk.File, error) // for tests of failing disks; default: the file system
}

// Service stores the matches of a node. Its methods may be called from any goroutine.
type Service struct {
	node      storage.Node
	inquiry   *inquiry.Inquiry
	folder    *folder.Store
	rows      *rows.Store     // nil without Config.Database
	stores    []storage.Store // the folder, and the rows if there are any
	worlds    storage.Store   // the last of them
	historian *historian
	spool     func(results.Event) // does nothing without Config.Events
}

var (
	_ host.Disk    = (*Service)(nil)
	_ routing.Disk = (*Service)(nil)
)

// New returns a Service that has not touched the disk, and makes it the Disk of the host and the router. Call Restore
// before the node serves, and Stop and Close at its end.
func New(cfg Config) *Service {
	s := &Service{spool: func(results.Event) {}, node: storage.Node{
		Log: cfg.Log, Peers: cfg.Peers, Router: cfg.Router, Results: cfg.Results, Host: cfg.Host,
		Failover: cfg.Failover, Scheduler: cfg.Scheduler,
		Sleep:   storage.NewSleep(cmp.Or(cfg.SleepAfter, 30*time.Second)),
		History: cmp.Or(cfg.History, history.DefaultSpan),
	}}
	if cfg.Events {
		s.spool = cfg.Results.SpoolEvent
	}
	s.inquiry = inquiry.New(inquiry.Config{Node: s.node, Data: cfg.Data, Durable: cfg.Durable, Strict: cfg.Strict})
	s.folder = folder.New(folder.Config{
		Node: s.node, Data: cfg.Data, Durable: cfg.Durable, Events: cfg.Events, MaxMatches: cfg.MaxMatches,
		Inquiry: s.inquiry, Health: cfg.Health, Create: cfg.Create, Adopt: s.adopt, Moved: s.hasRow,
		Barrier: cfg.Barrier, Anchor: cfg.Anchor, Checkpoints: cfg.Database != nil,
	})
	s.inquiry.UseFiles(s.folder)
	s.stores = []storage.Store{s.folder}
	if cfg.Database != nil {
		s.rows = rows.New(rows.Config{Node: s.node, Database: cfg.Database, Inquiry: s.inquiry, Folder: s.folder})
		s.stores = append(s.stores, s.rows)
	}
	s.worlds = s.stores[len(s.stores)-1]
	s.historian = newHistorian(&s.node, s.worlds, s.folder)
	cfg.Host.UseDisk(s)
	cfg.Router.UseDisk(s)
	return s
}

func (s *Service) adopt(id string, f *matchfile.File) bool {
	return s.rows != nil && s.rows.Adopt(id, f)
}

func (s *Service) hasRow(ctx context.Context, id string) (bool, error) {
	if s.rows == nil {
		return false, nil
	}
	_, err := s.rows.Find(ctx, id)
	if errors.Is(err, vocab.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// Methods are what other nodes may call.
func (s *Service) Methods() []peers.Handler {
	methods := s.inquiry.Methods()
	if s.rows != nil {
		methods = append(methods, s.rows.Methods()...)
	}
	return methods
}

// Restore deals with the matches of an earlier process, and returns those of them that have an idempotency key. On a
// single node it returns when they run, sleep or have been reported as lost. In a cluster that is decided in the
// background. Problems are logged: no match keeps a node from starting.
func (s *Service) Restore() (keyed []results.Result) {
	s.inquiry.Load()
	s.historian.start()
	keyed = s.folder.Restore()
	if s.rows != nil {
		s.rows.Start()
	}
	return keyed
}

// Maintain notes which nodes have come and gone, and removes files that are no longer needed. Call it about once a
// second, and when the view of the cluster changes. It does not block.
func (s *Service) Maintain() {
	s.folder.Sweep()
	s.inquiry.Maintain()
}

// Keep implements host.Disk. A match that the rows take needs no file.
func (s *Service) Keep(cfg *loop.Config, o host.Origin) (started func(*host.Match) host.Keeper) {
	var offers []func(*host.Match) host.Keeper
	for _, store := range s.stores {
		offers = append(offers, store.Keep(cfg, o))
	}
	return func(m *host.Match) host.Keeper {
		for _, started := range slices.Backward(offers) {
			k := started(m)
			if k != nil && m.Config().World {
				s.historian.follow(m.ID(), m.First == 0)
			}
			if k != nil {
				return k
			}
		}
		return nil
	}
}

// Tally adds the matches that do not run to the counters of host.Tally.
func (s *Service) Tally(k *vocab.Counters) {
	k.FoldersAway = s.inquiry.FoldersAway()
	for _, store := range s.stores {
		store.Tally(k)
	}
}

// Stop keeps stored matches from waking, continuing or being lost from now on.
func (s *Service) Stop() {
	for _, store := range s.stores {
		store.Stop()
	}
}

// Close waits until the matches, which must have been told to stop, are stored, or until ctx ends. It then tells the
// other nodes what the data folder holds.
func (s *Service) Close(ctx context.Context) error {
	s.Stop()
	done := make(chan struct{})
	go func() { // ends when the disk and the database respond
		defer close(done)
		for _, store := range slices.Backward(s.stores) { // the rows may still write to the folder
			store.Close(ctx)
		}
		s.historian.close()
	}()
	select {
	case <-done:
	case <-ctx.Done():
		return errors.New("some matches were not saved within the grace period")
	}
	s.inquiry.Leave(ctx, s.folder.Empty())
	return nil
}

// Retry writes the states that were not stored when their matches left. It is called after Close. The error says which
// are still out of date.
func (s *Service) Retry(ctx context.Context) (err error) {
	for _, store := range s.stores {
		err = errors.Join(err, store.Retry(ctx))
	}
	return err
}
