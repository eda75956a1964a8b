// Package worlds finds and creates matches by their names, carries transfers between matches, and has the operations of
// the admin API about worlds. Package durable stores worlds, and package loop has the protocol of a transfer.
//
// Package durable decides which match has the name of a world. The lobby's leader decides about all other names.
package worlds

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// Config is what a Service is made from.
type Config struct {
	Peers    *peers.Peers
	Router   *routing.Router
	Host     *host.Host
	Failover *failover.Failover
	Durable  *durable.Service
	Lobby    *controller.Controller
	Saves    *saves.Service // nil: the node has no store
	Log      *slog.Logger

	// RepeatDeletions is that of progress.Service; nil if there is no store, or the game has no hook for deletions.
	RepeatDeletions func(ctx context.Context, ids []string) error

	MaxWorlds int // in the whole cluster
	MaxAwake  int // for each node: matches that players and transfers have created by this package, and that run
}

// Service is a node's part in names and transfers. Its methods may be called from any goroutine.
type Service struct {
	cfg                        Config // static
	accepted, refused, unknown atomic.Uint64
	lockouts                   atomic.Uint64 // see Lockouts
	refusalLogged              atomic.Int64  // Unix time; one is logged each second
	counted                    atomic.Int64  // see Count

	mu       sync.Mutex               // guards the following
	creating map[string]chan struct{} // by prefix; closed when the attempt is over
}

// New returns the Service of a node.
func New(cfg Config) *Service { return &Service{cfg: cfg, creating: map[string]chan struct{}{}} }

// Methods are what other nodes may call.
func (s *Service) Methods() []peers.Handler {
	patient := s.cfg.Peers.Patient // they wait for checkpoints
	return []peers.Handler{
		peers.Handle(serialMethod, s.handleSerial),
		patient(peers.Handle(offerMethod, s.handleOffer)),
		patient(peers.Handle(settleMethod, s.handleSettle)),
	}
}

var errAwake = errLimit("the server has reached its limit of matches that players and transfers may start")

func errLimit(format string, args ...any) error {
	return httpapi.NewProblem(http.StatusServiceUnavailable, "full", fmt.Sprintf(format, args...)).
		RetryAfter(5 * time.Second)
}

// Count returns about how many worlds the cluster has, and its limit. If the database does not answer within a second,
// the count is the last one.
func (s *Service) Count() (count, limit int) {
	if slices.ContainsFunc(s.cfg.Host.Games(), func(g game.Def) bool { return g.Worlds }) {
		ctx, cancel := s.cfg.Peers.Within(time.Second)
		defer cancel()
		if n, err := s.cfg.Durable.CountWorlds(ctx); err == nil {
			s.counted.Store(int64(n))
		}
	}
	return int(s.counted.Load()), s.cfg.MaxWorlds
}

// Is reports whether an id is that of a world.
func Is(match string) bool { return names.IsWorld(match) }

// Spec returns the spec of a game's match with a name, as Def.Named makes it. Errors wrap vocab.ErrInvalid, unless they
// are the game's fault.
func Spec(def game.Def, name string) (spec vocab.MatchSpec, err error) {
	if def.Named == nil {
		return spec, invalid{fmt.Errorf("game %s has no named matches (it has no Def.Named)", def.Name)}
	}
	if name, err = names.Normalize(name); err != nil {
		return spec, invalid{err}
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("game %s: Def.Named panicked: %v", def.Name, p)
		}
	}()
	spec = vocab.MatchSpec{Game: def.Name, Name: name}
	switch settings, err := def.Named(name); {
	case err != nil:
		return spec, invalid{err}
	case len(settings) == 0:
	case !json.Valid(settings):
		return spec, fmt.Errorf("game %s: Def.Named returned settings that are not valid JSON", def.Name)
	default:
		spec.Settings = settings
	}
	return spec, nil
}

// invalid is an vocab.ErrInvalid that has only the text of its cause.
type invalid struct{ error }

func (invalid) Unwrap() error { return vocab.ErrInvalid }

// A Permit decides whether a match may be created, or else woken. done is called with its id, or with "" if that has
// failed.
type Permit func(creates bool) (done func(match string), err error)

// unlimited is the Permit of operators.
func unlimited(bool) (func(string), error) { return func(string) {}, nil }

// MayWake returns an error for players if a named match sleeps and Free has no place for it. Those who have a token of
// the match are not asked this. s may be nil.
func (s *Service) MayWake(ctx context.Context, match string) error {
	if s == nil || names.PrefixOf(match) == "" || s.Free() > 0 || !s.cfg.Router.Sleeps(ctx, match) {
		return nil
	}
	return errAwake
}

// Free returns how many more matches players and transfers may create or wake.
func (s *Service) Free() int {
	if !s.cfg.Peers.Alone() {
		return s.cfg.MaxAwake*(1+len(s.cfg.Peers.Others())) - s.cfg.Router.Directory().Names()
	}
	return s.cfg.MaxAwake - s.cfg.Host.CountNamed() // the directory of a single node also has the matches that sleep
}

// Enter returns the record of the one match with the name of a spec, which has come from Spec. If permit allows that,
// it wakes the match if it sleeps, and creates it if there is none: in the first of some regions that has room, or as a
// world of the first one. Errors are those of permit, an *httpapi.Problem for a limit, and those of creating a match.
func (s *Service) Enter(ctx context.Context, def game.Def, spec vocab.MatchSpec, permit Permit,
	regions []string) (directory.Record, error) {
	checked := func(creates bool) (func(string), error) {
		if err := names.CheckNew(spec.Name); creates && err != nil {
			return nil, invalid{err}
		}
		return permit(creates)
	}
	return s.enter(ctx, def, spec, checked, s.cfg.MaxWorlds, s.cfg.Durable.AddWorld, regions...)
}

// ErrMissing means that no match has a name.
var ErrMissing = httpapi.NewProblem(http.StatusNotFound, "not-found", loop.MissingText)

// EnterExisting is Enter, but fails with ErrMissing instead of creating a match.
func (s *Service) EnterExisting(ctx context.Context, def game.Def, spec vocab.MatchSpec,
	permit Permit) (directory.Record, error) {
	return s.enter(ctx, def, spec, permit, 0, nil)
}

// MayExist reports, without waking it, whether there seems to be a match with a name.
func (s *Service) MayExist(ctx context.Context, def game.Def, name string) bool {
	prefix := names.Prefix(def, name)
	return s.cfg.Router.Directory().Named(prefix) != "" || s.cfg.Router.MayExist(ctx, prefix)
}

// Awake returns, without a call, the record of the match with a name, if that is known to run.
func (s *Service) Awake(def game.Def, name string) (directory.Record, bool) {
	return s.Running(s.cfg.Router.Directory().Named(names.Prefix(def, name)))
}

// Running is Awake for the id of any match.
func (s *Service) Running(match string) (directory.Record, bool) {
	rec, ok := s.cfg.Router.Record(match)
	return rec, ok && rec.Live() && (!s.cfg.Peers.Alone() || s.cfg.Host.Get(rec.Match) != nil)
}

// An adder stores a new world; see durable.Service.AddWorld. With nil, no match is created.
type adder func(ctx context.Context, id string, spec vocab.MatchSpec) error

func (s *Service) enter(ctx context.Context, def game.Def, spec vocab.MatchSpec, permit Permit,
	maxWorlds int, add adder, regions ...string) (directory.Record, error) {
	for prefix := names.Prefix(def, spec.Name); ; {
		sleeps := s.cfg.Router.Sleeps(ctx, prefix)
		if !sleeps {
			if rec, err := s.cfg.Router.Named(ctx, prefix, false); !errors.Is(err, vocab.ErrNotFound) {
				return rec, err
			}
		}
		s.mu.Lock()
		other, joined := s.creating[prefix] // so that only one of many callers is charged
		if !joined {
			s.creating[prefix] = make(chan struct{})
		}
		s.mu.Unlock()
		if joined {
			select {
			case <-other:
				continue
			case <-ctx.Done():
				return directory.Record{}, ctx.Err()
			}
		}
		defer func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			close(s.creating[prefix])
			delete(s.creating, prefix)
		}()
		if sleeps {
			return s.wake(ctx, prefix, permit)
		}
		if add == nil {
			return s.search(ctx, prefix)
		}
		return s.create(ctx, def, prefix, spec, permit, maxWorlds, add, regions)
	}
}

// search asks all nodes for a match of which this one may not have heard yet.
func (s *Service) search(ctx context.Context, prefix string) (directory.Record, error) {
	rec, err := s.cfg.Router.Named(ctx, prefix, true)
	if errors.Is(err, vocab.ErrNotFound) {
		err = ErrMissing
	}
	return rec, err
}

func (s *Service) wake(ctx context.Context, prefix string, permit Permit) (directory.Record, error) {
	done, err := permit(false)
	if err != nil {
		return directory.Record{}, err
	}
	rec, err := s.cfg.Router.Named(ctx, prefix, false)
	done(rec.Match)
	return rec, err
}

func (s *Service) create(ctx context.Context, def game.Def, prefix string, spec vocab.MatchSpec,
	permit Permit, maxWorlds int, add adder, regions []string) (rec directory.Record, err error) {
	if def.Worlds {
		if count, err := s.cfg.Durable.CountWorlds(ctx); err != nil {
			return rec, err
		} else if count >= maxWorlds {
			return rec, lockout.Mark(lockout.WorldLimit,
				errLimit("the server has reached its limit of %d worlds", maxWorlds))
		}
	}
	done, err := permit(true)
	if err != nil {
		return rec, err
	}
	defer func() { done(rec.Match) }()
	if def.Worlds {
		// A single node that has joined the cluster may still be moving the world into the store.
		if rec, err = s.cfg.Router.Named(ctx, prefix, true); !errors.Is(err, vocab.ErrNotFound) {
			return rec, err
		}
		if len(regions) > 0 {
			spec.Region = regions[0]
		} else if spec.Region != "" && !s.hasRegion(spec.Region) {
			return rec, fmt.Errorf("%w: %q", vocab.ErrRegion, spec.Region)
		}
		if err = add(ctx, names.NewID(prefix), spec); err != nil {
			return rec, err
		}
		return s.cfg.Router.Named(ctx, prefix, false)
	}
	made, err := s.cfg.Lobby.CreateNamed(ctx, prefix, spec,
		controller.Placement{Regions: regions, Owed: scheduler.Owed(ctx)})
	if err != nil {
		return rec, err
	}
	return s.cfg.Router.Running(ctx, made.ID)
}

// Create is Enter for the admin API, whose spec may have more than a name. Def.Named still checks the name, but
// names.CheckNew does not.
func (s *Service) Create(ctx context.Context, spec vocab.MatchSpec) (vocab.Created, error) {
	def, err := s.cfg.Host.Games().Find(spec.Game)
	if err != nil {
		return vocab.Created{}, err
	}
	named, err := Spec(def, spec.Name)
	if err != nil {
		return vocab.Created{}, err
	}
	if spec.Game, spec.Name = named.Game, named.Name; len(spec.Settings) == 0 {
		spec.Settings = named.Settings
	}
	var rec directory.Record
	enter := func(regions []string) (err error) {
		rec, err = s.enter(ctx, def, spec, unlimited, s.cfg.MaxWorlds, s.cfg.Durable.AddWorld, regions...)
		return err
	}
	wanted := spec
	if def.Worlds && spec.Region == "" { // a world stays in its first region, so it must not evade a line
		wanted.Region = s.cfg.Peers.RegionOf(s.cfg.Peers.ID())
	}
	if s.MayExist(ctx, def, spec.Name) {
		err = enter(nil)
	} else {
		err = s.cfg.Lobby.InTurn(ctx, wanted, enter)
	}
	return vocab.Created{ID: rec.Match, URL: s.cfg.Peers.URL(rec.Owner)}, err
}
