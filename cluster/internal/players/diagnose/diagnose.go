// Package diagnose finds the diagnostics of matches wherever they are: in a running match, with a recent result on some
// node, or in the database. It writes those of ended matches to the database, and serves the admin API.
package diagnose

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/game/loop"
)

// Config is what a Service is made from.
type Config struct {
	Peers   *peers.Peers
	Router  *routing.Router
	Host    *host.Host
	Results *results.Store
	Players *identity.Registry
	DB      *database.DB // nil: the node has no store
	Log     *slog.Logger
}

// Service is a node's access to diagnostics. Its methods may be called from any goroutine.
type Service struct {
	cfg     Config
	dropped atomic.Uint64
}

// New makes a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Methods are what other nodes may call.
func (s *Service) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(matchMethod, s.handleMatch),
		peers.Handle(playerMethod, s.handlePlayer),
	}
}

// ErrNone says that there are no diagnostics of a match.
var ErrNone = httpapi.NewProblem(http.StatusNotFound, "no-diagnostics",
	"the match has no diagnostics: it is unknown, had no players, or ended too long ago")

// Match returns the diagnostics of a match, running or ended, and wakes it if it sleeps. The caller may change them.
// Errors are ErrNone, and vocab.ErrUnreachable if a node or the database that may have them does not answer.
func (s *Service) Match(ctx context.Context, match string) (*loop.Diagnostics, error) {
	var data []byte
	node, err := s.cfg.Router.Owner(ctx, match)
	if err == nil {
		data, err = peers.Call(ctx, s.cfg.Peers, cmp.Or(node, s.cfg.Peers.ID()), matchMethod,
			matchRequest{Match: match, Wake: true})
	}
	if errors.Is(err, vocab.ErrNotFound) {
		err = nil
	}
	log, _ := loop.DecodeDiagnostics(data)
	if log == nil && s.cfg.DB != nil {
		err = cmp.Or(err, s.cfg.DB.Read(ctx, func(ctx context.Context) (err error) {
			log, err = s.cfg.DB.Store.Diagnostics(ctx, match)
			return err
		}))
	}
	if log == nil { // it is changing nodes, or has outlasted its result
		copies, silent := peers.CallAll(ctx, s.cfg.Peers, matchMethod, matchRequest{Match: match})
		for _, data := range copies {
			if other, _ := loop.DecodeDiagnostics(data); other != nil && (log == nil || other.To > log.To) {
				log = other
			}
		}
		if err == nil && len(silent) > 0 {
			err = peers.NoAnswer(silent[0])
		}
	}
	if log == nil {
		return nil, cmp.Or(err, error(ErrNone))
	}
	s.hideDeleted(ctx, log)
	return log, nil
}

func (s *Service) ids(ctx context.Context, player string) []string {
	s.cfg.Players.TryLoad(ctx, player)
	return s.cfg.Players.IDs(player)
}

type matchRequest struct {
	Match string `json:"match"`
	Wake  bool   `json:"wake,omitempty"`
}

func (s *Service) handleMatch(_ context.Context, _ string, in matchRequest) ([]byte, error) {
	m := s.cfg.Host.Get(in.Match)
	if m == nil && in.Wake {
		m, _ = s.cfg.Host.Find(in.Match) // it may have ended
	}
	if m != nil {
		return m.Diagnostics(), nil
	}
	return s.cfg.Results.Diagnostics(in.Match), nil
}

// Query selects the matches in which a player had a seat between two times.
type Query struct {
	From  int64 `json:"from"` // Unix milliseconds
	To    int64 `json:"to"`
	Limit int   `json:"limit"` // the latest so many, up to maxMatches
}

// maxMatches bounds Query.Limit.
const maxMatches = 100

// Played is a match of a player. Its log has no other players.
type Played struct {
	Match string
	Log   *loop.Diagnostics
}

func (x Played) until() (last int64) {
	for _, p := range x.Log.Players {
		last = max(last, x.Log.Until(p))
	}
	return last
}

type playerRequest struct {
	Query
	IDs []string `json:"ids"`
}

// Player returns the matches of a player under all of their ids, the latest first. silent names the nodes that have not
// answered, and "store". It wakes no match.
func (s *Service) Player(ctx context.Context, player string, q Query) (list []Played, silent []string) {
	in := playerRequest{q, s.ids(ctx, player)}
	logs := map[string]*loop.Diagnostics{}
	if s.cfg.DB != nil {
		err := s.cfg.DB.Read(ctx, func(ctx context.Context) error {
			stored, err := s.cfg.DB.Store.Diagnosed(ctx, in.IDs, q.From, q.To, q.Limit)
			maps.Copy(logs, stored)
			return err
		})
		if err != nil {
			silent = append(silent, "store")
		}
	}
	parts, missing := peers.CallAll(ctx, s.cfg.Peers, playerMethod, in)
	for _, part := range parts {
		for match, data := range part {
			if log, _ := loop.DecodeDiagnostics(data); log != nil && (logs[match] == nil || log.To > logs[match].To) {
				logs[match] = log
			}
		}
	}
	s.hideDeleted(ctx, slices.Collect(maps.Values(logs))...)
	return in.selectFrom(logs), append(silent, missing...)
}

func (s *Service) handlePlayer(_ context.Context, _ string, in playerRequest) (map[string][]byte, error) {
	out := map[string][]byte{}
	if len(in.IDs) == 0 {
		return out, nil
	}
	logs := s.cfg.Results.Diagnosed(in.IDs)
	for _, m := range s.cfg.Host.All() {
		if len(m.Diagnosed(in.IDs)) == 0 {
			continue
		}
		if log, _ := loop.DecodeDiagnostics(m.Diagnostics()); log != nil {
			logs[m.ID()] = log
		}
	}
	for _, x := range in.selectFrom(logs) {
		out[x.Match] = x.Log.Encode()
	}
	return out, nil
}

func (in playerRequest) selectFrom(logs map[string]*loop.Diagnostics) (list []Played) {
	for match, log := range logs {
		log = log.Only(in.IDs...)
		log.Remove(func(p *loop.DiagnosedPlayer) bool { return p.Joined > in.To || log.Until(p) < in.From })
		if len(log.Players) > 0 {
			list = append(list, Played{match, log})
		}
	}
	slices.SortFunc(list, func(a, b Played) int {
		return cmp.Or(cmp.Compare(b.until(), a.until()), cmp.Compare(a.Match, b.Match))
	})
	return list[:max(0, min(len(list), in.Limit, maxMatches))]
}

// hideDeleted removes the players whose deletion a copy has missed, as on a node that was down. While the database is
// down, it does nothing.
func (s *Service) hideDeleted(ctx context.Context, logs ...*loop.Diagnostics) {
	deleted, _ := s.deleted(ctx, logs)
	for _, log := range logs {
		log.Forget(deleted)
	}
}

// deleted returns when the players of some logs were last deleted, for loop.Diagnostics.Forget.
func (s *Service) deleted(ctx context.Context, logs []*loop.Diagnostics) (times map[string]int64, err error) {
	var ids []string
	for _, log := range logs {
		for _, p := range log.Players {
			ids = append(ids, p.ID)
		}
	}
	if s.cfg.DB != nil && len(ids) > 0 {
		err = s.cfg.DB.Read(ctx, func(ctx context.Context) (err error) {
			times, err = s.cfg.DB.Store.DeletionTimes(ctx, ids)
			return err
		})
	}
	return times, err
}
