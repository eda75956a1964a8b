// Package grants takes grants into the store, once for each key, and offers those that wait to the seats of a node.
package grants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

const maxKey = 255 // bytes

// Config is what a Service is made from.
type Config struct {
	Peers   *peers.Peers
	Host    *host.Host
	Players *identity.Registry
	Saves   *saves.Service
	Log     *slog.Logger
}

// Service sends and offers grants. Its methods may be called from any goroutine.
type Service struct {
	cfg     Config
	db      *database.DB
	notices chan string // players for whom a grant waits; nil if no game accepts any

	sent, refused, overflowed, accepted, declined atomic.Uint64
}

// New returns a Service. Call it before the node serves.
func New(db *database.DB, cfg Config) *Service {
	s := &Service{cfg: cfg, db: db}
	if s.acceptsGrants() {
		s.notices = make(chan string, maxNotices)
	}
	cfg.Peers.Serve(peers.Handle(grantedMethod, s.handleGranted))
	return s
}

// Start starts to offer grants, until the node ends.
func (s *Service) Start() {
	if s.notices != nil {
		s.cfg.Peers.Go(s.offerGrants)
	}
}

// Counters counts the grants of this node by what has become of them.
func (s *Service) Counters() vocab.GrantCounters {
	return vocab.GrantCounters{Sent: s.sent.Load() + s.cfg.Saves.Granted(), Refused: s.refused.Load(),
		Accepted: s.accepted.Load(), Declined: s.declined.Load(), Overflowed: s.overflowed.Load()}
}

// Refusal wraps game.ErrCallRefused, and the problem that an HTTP API answers with.
type Refusal store.Refusal

func (r Refusal) Error() string { return store.Refusal(r).Text() }

// RefusalCode returns the code on which a match acts; see journal.RefusalOf.
func (r Refusal) RefusalCode() journal.Refusal {
	switch store.Refusal(r) {
	case store.NoPlayer:
		return journal.RefusedNoPlayer
	case store.NoKind:
		return journal.RefusedNoKind
	case store.TooMany:
		return journal.RefusedTooMany
	}
	return 0
}

func (r Refusal) Unwrap() []error {
	var problem error
	switch store.Refusal(r) {
	case store.StaleSave: // the value is still in the stored save, so a refund would duplicate it
		return nil
	case store.KeyReused:
		problem = vocab.ErrKeyReused
	case store.NoPlayer:
		problem = httpapi.NewProblem(http.StatusNotFound, "no-such-player", r.Error())
	case store.NoKind:
		problem = httpapi.NewProblem(http.StatusBadRequest, "unknown-grant", r.Error())
	default:
		problem = httpapi.NewProblem(http.StatusConflict, "too-many-grants", r.Error())
	}
	return []error{game.ErrCallRefused, problem}
}

// rescued is a refusal whose value the store has kept. It is no game.ErrCallRefused, which would invite a refund.
type rescued struct{ why Refusal }

func (r rescued) Error() string { return r.why.Error() + "; the store has refunded or kept the grant" }

// refunded is rescued for a game that has left the refund to the store.
type refunded struct{ Refusal }

func (refunded) RefusalCode() journal.Refusal { return journal.RefusedRefunded }

// Kind returns a kind of grant, and the name of the save that gets it. That is "" if no game accepts the kind.
func (s *Service) Kind(name string) (kind game.GrantKind, save string) {
	for _, def := range s.cfg.Host.Games() {
		if k := slices.IndexFunc(def.Grants, func(k game.GrantKind) bool { return k.Name == name }); k >= 0 {
			return def.Grants[k], host.SaveName(def)
		}
	}
	return kind, ""
}

// Sending returns the request that adds a grant of a match.
func (s *Service) Sending(m *host.Match, c loop.Call, g game.Grant, key string) store.Sending {
	x := store.Sending{Grant: s.row(g, key), Final: true, Seated: slices.Contains(m.Info().Present, g.To)}
	x.Release = s.cfg.Host.Games().ReleaseOf(m)
	x.Epoch = int64(m.Info().Epoch)
	x.From, x.Yields = g.From, g.From != g.To
	x.Gift = x.Yields && g.From != ""
	if def := m.Config().Game; def.Saves {
		x.MatchSave = host.SaveName(def)
	}
	if c.Refund && x.Gift && token.ValidID(g.From) {
		x.RefundTo, x.Handled = g.From, c.Handled
	}
	return x
}

func (s *Service) row(g game.Grant, key string) store.Grant {
	_, save := s.Kind(g.Kind)
	if !token.ValidID(g.To) { // the database may not take any other text
		g.To = ""
	}
	return store.Grant{ID: store.GrantID(key), Player: g.To, Game: save, Kind: g.Kind, Data: g.Data}
}

// AddSpooled adds a grant whose match has stopped. A refusal is no error.
func (s *Service) AddSpooled(ctx context.Context, timeout time.Duration, x store.Sending) error {
	err := s.addGrant(ctx, timeout, x)
	switch why := err.(type) {
	case rescued:
	case Refusal:
		s.noteRefusal(x, "the spool", why)
		if x.Orphan && store.Refusal(why).Rescuable() {
			s.logOf(x, "lost").Warn("grant failed after its match had ended", "err", why)
		} else {
			s.logOf(x, "data").Info("grant refused", "err", why)
		}
	default:
		return err
	}
	return nil
}

// logOf returns a log with what support needs to make up for a grant. key is that of the value.
func (s *Service) logOf(x store.Sending, key string) *slog.Logger {
	data, _ := store.SplitNote(x.Data)
	return s.cfg.Log.With("grant", x.Kind, "from", x.From, "to", x.Player, key, string(data))
}

func (s *Service) noteRefusal(x store.Sending, source string, why Refusal) {
	err := fmt.Errorf("%.32q from %s for %s: %w", x.Kind, source, x.Player, why)
	switch {
	case store.Refusal(why) != store.NoPlayer:
		s.db.Note(database.GrantFailed, "a grant of a match was refused", err)
	case x.From == "": // with a sender, a mistyped recipient is no problem of the operator's
		s.db.Note(database.NoSender, "a refused grant has no sender to refund (if a player pays, use SendFrom)", err)
	}
}

// Send adds the grant of a match's call. The saves of a world are in the checkpoint of that call.
func (s *Service) Send(ctx context.Context, m *host.Match, c loop.Call, g game.Grant, key string) error {
	x := s.Sending(m, c, g, key)
	if s.db.Down() {
		return database.ErrDown
	}
	if cfg := m.Config(); cfg.Game.Saves && !cfg.World {
		switch err := s.cfg.Saves.StoreFor(ctx, m, c); {
		case errors.Is(err, saves.ErrLeaseLost):
			x.Refusal = store.StaleSave
		case err != nil:
			return err
		}
	}
	err := s.db.AsCall(ctx, func() error { return s.addGrant(ctx, database.Timeout, x) })
	if why, ok := errors.AsType[Refusal](err); ok {
		s.noteRefusal(x, "match "+m.ID(), why)
		if !c.Paid || store.Refusal(why) == store.NoPlayer { // or else it was logged before, and waits again
			s.logOf(x, "data").Info("grant refused", "match", m.ID(), "payers", c.Payers, "err", why)
		}
	}
	if r, ok := errors.AsType[rescued](err); ok {
		s.noteRefusal(x, "match "+m.ID(), r.why)
		if x.RefundTo != "" && !c.Handled {
			return refunded{r.why}
		}
	}
	return err
}

// Give adds a grant once for a key, and returns its id. Errors are vocab.ErrInvalid, a Refusal, and
// vocab.ErrUnreachable, after which the grant may have been added.
func (s *Service) Give(ctx context.Context, g game.Grant, key string) (id int64, err error) {
	if err := CheckKey(key); err != nil {
		return 0, err
	}
	if len(g.Data) > game.MaxGrantData {
		return 0, fmt.Errorf("%w: the grant has %d bytes, the maximum is %d", vocab.ErrInvalid, len(g.Data),
			game.MaxGrantData)
	}
	x := store.Sending{Grant: s.row(g, "key "+key)}
	x.Release = s.cfg.Host.Games().Release()
	if err := s.cfg.Saves.AwaitIntroduction(ctx, g.To); err != nil {
		return x.ID, err
	}
	return x.ID, s.addGrant(ctx, database.Timeout, x)
}

// CheckKey returns an vocab.ErrInvalid unless a text can be an idempotency key.
func CheckKey(key string) error {
	if key == "" || len(key) > maxKey {
		return fmt.Errorf("%w: the idempotency key must have 1 to %d bytes", vocab.ErrInvalid, maxKey)
	}
	return nil
}

func (s *Service) addGrant(ctx context.Context, timeout time.Duration, x store.Sending) error {
	why, added, kept := cmp.Or(x.Refusal, store.NoPlayer), false, false
	players := slices.DeleteFunc([]string{x.Player, x.RefundTo}, func(id string) bool { return id == "" })
	if len(players) > 0 {
		err := s.cfg.Saves.WriteFor(ctx, timeout, players, func(ctx context.Context) (err error) {
			added, why, err = s.db.Store.AddGrant(ctx, &x)
			if err == nil && x.Final && why.Rescuable() {
				kept, err = s.db.Store.Rescued(ctx, x.ID)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	if why == store.TooMany {
		s.overflowed.Add(1)
	}
	if why != "" {
		s.refused.Add(1)
		if !kept {
			return Refusal(why)
		}
		for _, id := range players {
			s.tellSeats(id)
		}
		return rescued{Refusal(why)}
	}
	if added {
		s.sent.Add(1)
	}
	s.tellSeats(x.Player) // also after a repeat, since the first attempt may have ended before this
	return nil
}
