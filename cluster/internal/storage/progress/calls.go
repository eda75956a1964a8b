package progress

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/grants"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

// This file takes the grants of matches and writes to boards into the store. Each is stored once under its key.

// Outbox is an outbox.Store.
type Outbox struct {
	*saves.Service
	progress *Service
}

// Outbox returns where the matches of the node deliver their writes.
func (s *Service) Outbox() Outbox { return Outbox{s.Saves, s} }

// Down reports whether the database is known to be unreachable.
func (o Outbox) Down() bool { return o.progress.DB.Down() }

// Width is that of database.DB.
func (o Outbox) Width() int { return o.progress.DB.Width() }

// storeKey returns the key under which the store has the effect of a call.
func storeKey(m *host.Match, c loop.Call) string {
	if c.Repeats != "" {
		return fmt.Sprintf("repeat %s %s %s", m.ID(), c.Repeats, c.Request)
	}
	tick := c.Tick        // a restored match may repeat a number
	if m.Config().World { // its owner tells calls apart, and putting it back changes their ticks
		tick = 0
	}
	return fmt.Sprintf("call %s %d %s", m.CallKey(c), tick, c.Request)
}

// sending is saves.Config.Sending.
func (s *Service) sending(m *host.Match, c loop.Call) (store.Sending, bool) {
	g, ok := c.Grant()
	if !ok {
		return store.Sending{}, false
	}
	return s.Grants.Sending(m, c, g, storeKey(m, c)), true
}

// Write is outbox.Store.Write. It tries until the database has answered, or ctx ends.
func (o Outbox) Write(ctx context.Context, m *host.Match, c loop.Call) (err error) {
	s, key := o.progress, storeKey(m, c)
	attempt := func() error { return fmt.Errorf("%w: malformed request", game.ErrCallRefused) }
	if g, ok := c.Grant(); ok {
		attempt = func() error { return s.Grants.Send(ctx, m, c, g, key) }
	} else if w, ok := c.BoardWrite(); ok {
		attempt = func() error {
			return s.DB.AsCall(ctx, func() error { return s.score(ctx, w, key, s.cfg.Private(m.ID(), m.Labels)) })
		}
	}
	err = s.insist(ctx, attempt)
	if errors.Is(err, vocab.ErrInvalid) {
		s.cfg.Log.Error("write to a leaderboard skipped", "match", m.ID(), "err", err)
	}
	return err
}

// insist repeats a write while the store is unreachable, until ctx or the node ends.
func (s *Service) insist(ctx context.Context, write func() error) (err error) {
	for range backoff.Attempts(ctx, 20*time.Millisecond, database.RetryEvery) {
		if err = write(); !errors.Is(err, vocab.ErrUnreachable) || s.cfg.Peers.Life().Err() != nil {
			break
		}
	}
	return err
}

// Give is grants.Service.Give, and tries until the database has answered, or ctx or the node ends.
func (s *Service) Give(ctx context.Context, g game.Grant, key string) error {
	return s.insist(ctx, func() error {
		_, err := s.Grants.Give(ctx, g, key)
		return err
	})
}

// Score writes to a board once for a key. It tries as Give does, and has its errors.
func (s *Service) Score(ctx context.Context, w game.BoardWrite, key string) error {
	if err := grants.CheckKey(key); err != nil {
		return err
	}
	return s.insist(ctx, func() error { return s.score(ctx, w, "key "+key, false) })
}

func (s *Service) score(ctx context.Context, w game.BoardWrite, key string, private bool) error {
	if err := CheckBoard(w.Board); err != nil {
		return err
	}
	if !token.ValidID(w.Player) {
		return invalid("player id %.64q", w.Player)
	}
	if IsSynthetic(w.Player) {
		return nil
	}
	points := max(-store.MaxPoints, min(w.Points, store.MaxPoints))
	r := store.Result{Match: store.ScoreKey(key), Names: map[string]string{w.Player: w.Name}, Private: private,
		Scores: []store.Score{{Board: w.Board, Player: w.Player, Points: points, Best: w.Best}}}
	if s.cfg.Boards().For(w.Board).LowerIsBetter {
		r.Lowest = []string{w.Board}
	}
	var written bool
	var why store.Refusal
	err := s.Saves.WriteFor(ctx, database.Timeout, []string{w.Player}, func(ctx context.Context) (err error) {
		written, why, err = s.DB.Store.Score(ctx, &r)
		return err
	})
	switch {
	case err != nil:
		return err
	case why != "":
		return grants.Refusal(why)
	case written:
		s.scored.Add(1)
	default:
		s.rescored.Add(1)
	}
	return nil
}
