package diagnose

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

// Diagnostics need no spool. They wait for the database beside their results, on two nodes and in the data folder, and
// each of those copies is written if the database lacks it.

const (
	writeEvery = 5 * time.Second // the matches that have ended in this time share one transaction
	pruneEvery = time.Minute

	closeWithin = time.Second // a slow database must not use up the time for leaving the cluster
)

// Start starts the goroutines that use the database, which end with the node.
func (s *Service) Start() {
	if s.cfg.DB == nil {
		return
	}
	checked := false // for the deletions that this node has missed while it was down
	s.cfg.DB.Every(writeEvery, func(ctx context.Context) {
		checked = checked || s.Forget(ctx, nil) == nil
		s.flush(ctx)
	})
	s.cfg.DB.Every(pruneEvery, s.prune)
}

// Close writes the diagnostics that are due, at the node's shutdown.
func (s *Service) Close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, closeWithin)
	defer cancel()
	s.flush(ctx)
}

// flush writes the diagnostics that are due to the database, until that fails.
func (s *Service) flush(ctx context.Context) {
	db := s.cfg.DB
	if db == nil {
		return
	}
	write := func(batch map[string][]byte) error {
		logs := map[string]*loop.Diagnostics{}
		for match, data := range batch {
			if log, err := loop.DecodeDiagnostics(data); err == nil {
				logs[match] = log
			}
		}
		// Not Write: it may only read, and would then report that writes work. It reports outages itself.
		return db.Read(ctx, func(ctx context.Context) error { return db.Store.AddDiagnostics(ctx, logs) })
	}
	for more := true; more; {
		var dropped int
		if more, dropped = s.cfg.Results.StoreDiagnostics(write); dropped > 0 {
			s.dropped.Add(uint64(dropped))
			s.cfg.Log.Warn("diagnostics of matches dropped before the store had them", "matches", dropped)
		}
	}
}

// Dropped counts the matches whose diagnostics this node has dropped before it knew that the database had them.
func (s *Service) Dropped() uint64 { return s.dropped.Load() }

func (s *Service) prune(ctx context.Context) {
	for more := true; more; {
		more = false
		_ = s.cfg.DB.Read(ctx, func(ctx context.Context) (err error) { // it reports outages itself
			more, err = s.cfg.DB.Store.PruneDiagnostics(ctx)
			return err
		})
	}
}

// Forget removes deleted players from the diagnostics of this node's recent matches: those among ids, or all if that is
// nil. The error is the database's.
func (s *Service) Forget(ctx context.Context, ids []string) error {
	logs := s.cfg.Results.Diagnosed(ids)
	if ids != nil {
		for match, log := range logs {
			logs[match] = log.Only(ids...)
		}
	}
	deleted, err := s.deleted(ctx, slices.Collect(maps.Values(logs)))
	s.cfg.Results.Forget(slices.Collect(maps.Keys(logs)), deleted)
	return err
}
