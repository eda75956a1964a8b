package progress

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/backoff"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

// This file takes grants and writes to boards into the store. Each has a key, under which it is stored once.

const (
	maxKey = 255 // bytes

	// callWriters is how many calls of matches use the database at once. A match can have thousands pending.
	callWriters = 3

	// staleSave is no game.ErrCallRefused: the value is still in the stored save, so a refund would duplicate it.
	staleSave store.Refusal = "a save of the sender is in use by another match"
)

// grantCounts are the grants of this node, by what has become of them.
type grantCounts struct{ sent, refused, accepted, declined atomic.Uint64 }

// refusal wraps game.ErrCallRefused, and the problem that an HTTP API answers with.
type refusal store.Refusal

func (r refusal) Error() string { return string(r) }

func (r refusal) Unwrap() []error {
	var problem error
	switch store.Refusal(r) {
	case staleSave:
		return nil
	case store.KeyReused:
		problem = admin.ErrKeyReused
	case store.NoPlayer:
		problem = httpapi.NewProblem(http.StatusNotFound, "no-such-player", string(r))
	case store.NoKind:
		problem = httpapi.NewProblem(http.StatusBadRequest, "unknown-grant", string(r))
	default:
		problem = httpapi.NewProblem(http.StatusConflict, "too-many-grants", string(r))
	}
	return []error{game.ErrCallRefused, problem}
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", admin.ErrInvalid, fmt.Sprintf(format, args...))
}

// grantKind returns a kind of grant, and the name of the save that gets it. That is "" if no game accepts the kind.
func (s *Service) grantKind(name string) (kind game.GrantKind, save string) {
	for _, def := range s.host.Games() {
		if k := slices.IndexFunc(def.Grants, func(k game.GrantKind) bool { return k.Name == name }); k >= 0 {
			return def.Grants[k], host.SaveName(def)
		}
	}
	return kind, ""
}

// Write is outbox.Store.Write. It tries until the database has answered, or ctx ends.
func (s *Service) Write(ctx context.Context, m *host.Match, c loop.Call, key string) (err error) {
	tick := c.Tick        // a restored match may repeat a number
	if m.Config().World { // its owner tells calls apart, and putting it back changes their ticks
		tick = 0
	}
	key = fmt.Sprintf("call %s %d %s", key, tick, c.Request)
	attempt := func() error { return fmt.Errorf("%w: malformed request", game.ErrCallRefused) }
	if g, ok := c.Grant(); ok {
		attempt = func() error { return s.grantFrom(ctx, m, c.Tick, g, key) }
	} else if w, ok := c.BoardWrite(); ok {
		attempt = func() error {
			return s.inTurn(ctx, func() error { return s.score(ctx, w, key, s.cfg.Private(m.ID(), m.Labels)) })
		}
	}
	for range backoff.Attempts(ctx, 20*time.Millisecond, retryEvery) {
		if err = attempt(); !errors.Is(err, admin.ErrUnreachable) {
			break
		}
	}
	if errors.Is(err, admin.ErrInvalid) {
		s.cfg.Log.Error("write to a leaderboard skipped", "match", m.ID(), "err", err)
	}
	return err
}

func (s *Service) inTurn(ctx context.Context, write func() error) error {
	if s.health.down() || s.writers.acquire(ctx, maxTimeout) != nil {
		return errDown
	}
	defer s.writers.release()
	return write()
}

// grantFrom adds a grant that a match has sent in a tick. The saves of a world are in the checkpoint of that call.
func (s *Service) grantFrom(ctx context.Context, m *host.Match, tick uint32, g game.Grant, key string) error {
	x := store.Sending{Final: true, Seated: slices.Contains(m.Info().Present, g.To)}
	x.Gift = g.From != "" && g.From != g.To
	if s.health.down() {
		return errDown
	}
	if cfg := m.Config(); cfg.Game.Saves && !cfg.World {
		taken := func(player string, changed uint32) bool { return player == g.From && changed >= tick }
		switch err := s.inTurn(ctx, func() error { return s.storeSaves(ctx, m, tick, nil, taken) }); {
		case errors.Is(err, ErrLeaseLost) || err == nil && s.rejected.get(playerIn{m.ID(), g.From}) >= tick:
			x.Refusal = staleSave
		case err != nil:
			return err
		}
	}
	err := s.inTurn(ctx, func() error { return s.addGrant(ctx, x, g, key) })
	if why, ok := errors.AsType[refusal](err); ok && store.Refusal(why) != store.NoPlayer {
		s.health.note(&s.health.grant, "a grant of a match was refused",
			fmt.Errorf("%.32q from match %s for %s: %w", g.Kind, m.ID(), g.To, why))
	}
	return err
}

// Give adds a grant once for a key, and returns its id. Errors are admin.ErrInvalid, a refusal, and
// admin.ErrUnreachable, after which the grant may have been added.
func (s *Service) Give(ctx context.Context, g game.Grant, key string) (id int64, err error) {
	if err := checkKey(key); err != nil {
		return 0, err
	}
	if len(g.Data) > game.MaxGrantData {
		return 0, invalid("the grant has %d bytes, the maximum is %d", len(g.Data), game.MaxGrantData)
	}
	key = "key " + key
	return store.GrantID(key), s.addGrant(ctx, store.Sending{}, g, key)
}

func checkKey(key string) error {
	if key == "" || len(key) > maxKey {
		return invalid("the idempotency key must have 1 to %d bytes", maxKey)
	}
	return nil
}

func (s *Service) addGrant(ctx context.Context, x store.Sending, g game.Grant, key string) error {
	why, added := store.NoPlayer, false
	if token.ValidID(g.To) { // the database may not take any other text
		_, save := s.grantKind(g.Kind)
		x.Grant = store.Grant{ID: store.GrantID(key), Player: g.To, Game: save, Kind: g.Kind, Data: g.Data}
		s.players.Load(ctx, g.To)
		err := s.change(ctx, queryTimeout, func(ctx context.Context) (err error) {
			if err = s.repeatMoves(ctx, s.accounts(g.To)); err == nil {
				added, why, err = s.db.AddGrant(ctx, &x)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	if why != "" {
		s.grants.refused.Add(1)
		return refusal(why)
	}
	if added {
		s.grants.sent.Add(1)
	}
	s.tellSeats(g.To) // also after a repeat, since the first attempt may have ended before this
	return nil
}

// Score writes to a board once for a key. Errors are those of Give.
func (s *Service) Score(ctx context.Context, w game.BoardWrite, key string) error {
	if err := checkKey(key); err != nil {
		return err
	}
	return s.score(ctx, w, "key "+key, false)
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
	s.players.Load(ctx, w.Player)
	err := s.change(ctx, queryTimeout, func(ctx context.Context) (err error) {
		if err = s.repeatMoves(ctx, s.accounts(w.Player)); err == nil {
			written, why, err = s.db.Score(ctx, &r)
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case why != "":
		return refusal(why)
	case written:
		s.outcomes[store.SaveWritten].Add(1)
	default:
		s.outcomes[store.SaveRepeated].Add(1)
	}
	return nil
}
