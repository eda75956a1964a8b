// Package reports takes the reports that players make of each other, keeps them, and serves them to the admin API.
//
// A report is written to the database before it is acknowledged. Without a database, it is kept in the memory of the
// node that took it.
package reports

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/diagnose"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// Config is what a Service is made from.
type Config struct {
	Peers       *peers.Peers
	Diagnostics *diagnose.Service
	Replays     *replays.Service
	Players     *identity.Registry
	DB          *database.DB                       // nil: the node has no store
	Post        func(id, match string, report any) // to the webhook; may be nil
	Log         *slog.Logger
}

// Service is a node's access to reports. Its methods may be called from any goroutine.
type Service struct {
	cfg    Config
	recent recent // locks itself

	accepted, repeated, evicted atomic.Uint64
}

// New makes a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Counters returns how many reports this node has seen, by outcome.
func (s *Service) Counters() map[string]uint64 {
	return map[string]uint64{"accepted": s.accepted.Load(), "repeated": s.repeated.Load(), "evicted": s.evicted.Load()}
}

var (
	errNoMatch = httpapi.NewProblem(http.StatusNotFound, "not-found",
		"the match is unknown, or has ended too long ago")
	errNoSeat   = httpapi.NewProblem(http.StatusForbidden, "forbidden", "you have had no seat in this match")
	errNoPlayer = httpapi.NewProblem(http.StatusNotFound, "no-such-player", "no player of this match has this number")
	errSelf     = httpapi.Invalid("you cannot report yourself")
)

// Add takes a request that has passed Check. It does nothing if the reporter has already reported that player in that
// match. Errors are an *httpapi.Problem, or wrap vocab.ErrUnreachable.
func (s *Service) Add(ctx context.Context, reporter string, in Request) error {
	r, err := s.compose(ctx, reporter, in)
	if err != nil {
		return err
	}
	s.cfg.Replays.Hold(ctx, r.Match)
	var added bool
	if s.cfg.DB != nil {
		added, err = s.addToStore(ctx, r)
	} else {
		added = s.addToMemory(ctx, r)
	}
	if added {
		s.accepted.Add(1)
	} else if err == nil {
		s.repeated.Add(1)
	}
	return err
}

// compose finds both players in the match's diagnostics.
func (s *Service) compose(ctx context.Context, caller string, in Request) (r store.Report, err error) {
	log, err := s.cfg.Diagnostics.Match(ctx, in.Match)
	if errors.Is(err, diagnose.ErrNone) {
		return r, errNoMatch
	} else if err != nil {
		return r, err
	}
	// A player may have had seats under several ids. The first one names the report, whichever a request uses.
	reporter := log.Find(s.ids(ctx, caller)...)
	if reporter == nil {
		return r, errNoSeat
	}
	player := log.Numbered(in.Number)
	if player == nil {
		return r, errNoPlayer
	}
	r = store.Report{
		Match: in.Match, Game: log.Game, Created: time.Now().UnixMilli(), Reason: in.Reason, Text: clean(in.Text),
		Player: partyOf(player), Reporter: partyOf(reporter), Diagnostics: anonymous(log, *player, *reporter),
	}
	if player.ID == "" {
		r.ID = s.idForDeleted(ctx, in.Match, reporter.ID, player.Numbers)
		return r, nil
	}
	first := log.Find(s.ids(ctx, player.ID)...)
	if first == reporter || slices.Contains(s.cfg.Players.Related(caller), player.ID) {
		return store.Report{}, errSelf
	}
	r.ID = reportID(in.Match, reporter.ID, first.ID)
	return r, nil
}

func reportID(match, reporter, player string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(match+" "+reporter+" "+player)))
}

// maxCompared is among how many of a match's newest reports idForDeleted looks.
const maxCompared = 1000

// idForDeleted returns the id of a report of a deleted player. If the reporter has made one before the deletion, it is
// that one's, so that this counts as a repeat.
func (s *Service) idForDeleted(ctx context.Context, match, reporter string, numbers []int64) string {
	list, _ := s.find(ctx, store.ReportQuery{Match: match, Limit: maxCompared})
	for _, r := range list {
		if r.Reporter.ID != reporter || r.Player.ID != "" {
			continue
		}
		whole, _ := s.find(ctx, store.ReportQuery{ID: r.ID, Limit: 1})
		for _, r := range whole {
			log, err := loop.DecodeDiagnostics(r.Diagnostics)
			if err == nil && log.Numbered(uint32(numbers[0])) != nil {
				return r.ID
			}
		}
	}
	return reportID(match, reporter, fmt.Sprint("number ", numbers[0])) // no id has a space
}

func (s *Service) ids(ctx context.Context, player string) []string {
	s.cfg.Players.TryLoad(ctx, player)
	return s.cfg.Players.IDs(player)
}

func partyOf(p *loop.DiagnosedPlayer) store.ReportParty {
	return store.ReportParty{ID: p.ID, Name: clean(p.Name), Joined: p.Joined}
}

// anonymous makes store.Report.Diagnostics.
func anonymous(log *loop.Diagnostics, player, reporter loop.DiagnosedPlayer) []byte {
	part := log.Only(player.ID, reporter.ID)
	player.ID, player.Name, reporter.ID, reporter.Name = "", "", "", ""
	part.Players = []*loop.DiagnosedPlayer{&player, &reporter}
	return part.Encode()
}

// addToStore posts the report before it writes it. The other way round, the retry after a write whose answer was lost
// would count as a repeat, and never be posted.
func (s *Service) addToStore(ctx context.Context, r store.Report) (added bool, err error) {
	if known, err := s.stored(ctx, store.ReportQuery{ID: r.ID, Limit: 1}); err != nil || len(known) > 0 {
		return false, err
	}
	s.post(r)
	err = s.cfg.DB.Write(ctx, func(ctx context.Context) (err error) {
		added, err = s.cfg.DB.Store.AddReport(ctx, r)
		return err
	})
	return added && err == nil, err
}

// addToMemory may keep a report that a silent node has too. Both have one id, so lists and receivers merge them.
func (s *Service) addToMemory(ctx context.Context, r store.Report) (added bool) {
	if known, _ := s.find(ctx, store.ReportQuery{ID: r.ID, Limit: 1}); len(known) > 0 {
		return false
	}
	added, evicted := s.recent.add(r)
	if evicted && s.evicted.Add(1)%maxRecent == 1 {
		s.cfg.Log.Warn("the oldest reports are dropped: keeping more needs a store",
			"limit", maxRecent)
	}
	if added {
		s.post(r)
	}
	return added
}

func (s *Service) post(r store.Report) {
	if s.cfg.Post != nil {
		s.cfg.Post(r.ID, r.Match, showWhole(r))
	}
}

func (s *Service) stored(ctx context.Context, q store.ReportQuery) (list []store.Report, err error) {
	err = s.cfg.DB.Read(ctx, func(ctx context.Context) (err error) {
		list, err = s.cfg.DB.Store.Reports(ctx, q)
		return err
	})
	return list, err
}

// Methods are what other nodes may call.
func (s *Service) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(recentMethod, func(_ context.Context, _ string, q store.ReportQuery) ([]store.Report, error) {
			return s.recent.find(q), nil
		}),
		peers.Handle(closeMethod, func(_ context.Context, _ string, in closeRequest) (struct{}, error) {
			s.recent.close(in.ID, in.Closed)
			return struct{}{}, nil
		}),
	}
}

// find is store.Store.Reports for the store and all nodes. silent names the nodes that have not answered, and "store".
func (s *Service) find(ctx context.Context, q store.ReportQuery) (list []store.Report, silent []string) {
	parts, silent := peers.CallAll(ctx, s.cfg.Peers, recentMethod, q)
	if s.cfg.DB != nil {
		stored, err := s.stored(ctx, q)
		if parts = append(parts, stored); err != nil {
			silent = append(silent, "store")
		}
	}
	return newest(slices.Concat(parts...), q.Limit), silent
}

// setClosed is store.Store.CloseReport for the store and all nodes.
func (s *Service) setClosed(ctx context.Context, id string, closed int64) error {
	peers.CallAll(ctx, s.cfg.Peers, closeMethod, closeRequest{id, closed})
	if s.cfg.DB == nil {
		return nil
	}
	return s.cfg.DB.Write(ctx, func(ctx context.Context) error { return s.cfg.DB.Store.CloseReport(ctx, id, closed) })
}

// newest sorts reports like store.Store.Reports, and returns the first ones without repeats.
func newest(list []store.Report, limit int) []store.Report {
	slices.SortFunc(list, func(a, b store.Report) int {
		return cmp.Or(cmp.Compare(b.Created, a.Created), cmp.Compare(b.ID, a.ID))
	})
	seen := map[string]bool{}
	list = slices.DeleteFunc(list, func(r store.Report) bool {
		repeat := seen[r.ID]
		seen[r.ID] = true
		return repeat
	})
	return list[:max(0, min(len(list), limit))]
}

// Forget removes those of some players who have been deleted from the reports in this node's memory. It needs a store,
// whose error it returns.
func (s *Service) Forget(ctx context.Context, ids []string) error {
	if !s.recent.has(ids) {
		return nil
	}
	return s.cfg.DB.Read(ctx, func(ctx context.Context) error {
		deleted, err := s.cfg.DB.Store.DeletionTimes(ctx, ids)
		s.recent.forget(deleted)
		return err
	})
}
