package worlds

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// findTime is how long a transfer looks for its receiver before it is refused.
	findTime = 15 * time.Second
	// storeTime is how long it waits for the database to take the saves of its sender.
	storeTime = 5 * time.Minute
	// orphanTime is how long the transfers of a match that an operator has ended go on.
	orphanTime = time.Minute

	firstPause = 20 * time.Millisecond // between attempts; it doubles
	maxPause   = time.Second
)

// Transfer is outbox.Config.Transfer: it runs one stage of a transfer.
func (s *Service) Transfer(ctx context.Context, m *host.Match, c loop.Call) (reply []byte, err error) {
	x, err := loop.ParseTransfer(c.Request)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", game.ErrCallUnknown, err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // ends with ctx
		select {
		case <-ctx.Done():
		case <-m.Done():
			if x.Stage == loop.StageOffer || x.Stage == loop.StageSettle {
				sleep(ctx, orphanTime)
			}
			cancel()
		}
	}()
	switch x.Stage {
	case loop.StageFind:
		reply, err = s.find(ctx, m, &x, c.Tick)
	case loop.StageOffer:
		reply, err = s.offer(ctx, m, &x, c.Tick > m.First)
	case loop.StageSettle:
		return nil, s.settle(ctx, x.Target)
	default:
		return nil, s.arrive(ctx, m, &x, c.Number)
	}
	to := cmp.Or(x.To.Game, m.Config().Game.Name)
	switch {
	case ctx.Err() != nil || len(reply) > 0:
	case err == nil:
		s.accepted.Add(1)
	case errors.Is(err, peers.ErrRefused), errors.Is(err, ErrMissing): // the game has meant that
		s.refused.Add(1)
		s.cfg.Log.Debug("transfer refused", "match", m.ID(), "transfer", x.Kind, "to", to, "err", err)
	case errors.Is(err, game.ErrCallRefused):
		s.refused.Add(1)
		s.lockouts.Add(1)
		if now := time.Now().Unix(); s.refusalLogged.Swap(now) != now {
			s.cfg.Log.Warn("transfer refused", "match", m.ID(), "transfer", x.Kind, "to", to, "err", err)
		}
	default:
		s.unknown.Add(1)
		s.cfg.Log.Warn("outcome of a transfer unknown: its receiver has ended without an answer",
			"match", m.ID(), "transfer", x.Kind, "receiver", x.Target.Match)
	}
	return reply, err
}

// Counters returns the transfers by outcome, or nil if no game accepts any.
func (s *Service) Counters() map[string]uint64 {
	if !s.Transfers() {
		return nil
	}
	return map[string]uint64{"accepted": s.accepted.Load(), "refused": s.refused.Load(), "unknown": s.unknown.Load()}
}

// Lockouts counts the refused transfers, except those that a door or game.Destination.Existing has refused.
func (s *Service) Lockouts() uint64 { return s.lockouts.Load() }

// Transfers reports whether any game of this node accepts transfers.
func (s *Service) Transfers() bool {
	return slices.ContainsFunc(s.cfg.Host.Games(), func(g game.Def) bool { return len(g.Arrivals) > 0 || g.Named != nil })
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// retry calls f until its error is not one that may pass, or ctx ends. It returns the last error.
func retry(ctx context.Context, passes func(error) bool, f func() error) (err error) {
	for range backoff.Attempts(ctx, firstPause, maxPause) {
		if err = f(); err == nil || !passes(err) {
			break
		}
	}
	return err
}

func gone(err error) bool    { return errors.Is(err, vocab.ErrNotFound) || errors.Is(err, vocab.ErrOver) }
func notGone(err error) bool { return !gone(err) }

// transient reports whether finding a match may succeed in a moment.
func transient(err error) bool {
	if lockout.Of(err) == lockout.WorldFailed {
		return false
	}
	return gone(err) || errors.Is(err, vocab.ErrUnreachable) || errors.Is(err, vocab.ErrBusy) ||
		errors.Is(err, vocab.ErrDraining)
}

func refusal(why error) error { return fmt.Errorf("%w: %w", game.ErrCallRefused, why) }

// find runs loop.StageFind of a transfer that a match has made in a tick. Nothing has been offered, so every failure is
// a refusal.
func (s *Service) find(ctx context.Context, m *host.Match, x *loop.Transfer, tick uint32) ([]byte, error) {
	storing, stop := context.WithTimeout(ctx, storeTime)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, findTime)
	defer cancel()
	cfg := m.Config()
	def, err := s.cfg.Host.Games().Find(cmp.Or(x.To.Game, cfg.Game.Name))
	if err == nil && !x.AcceptedBy(&def) {
		err = fmt.Errorf("game %s accepts no transfer %s", def.Name, x.Kind)
	}
	if err == nil && s.cfg.Host.Players().UsesFirstGuest(def.Name) {
		err = s.identify(ctx, def.Name, x)
	}
	if err != nil {
		return nil, refusal(err)
	}
	stored := make(chan error, 1)
	go func() { stored <- s.storeSaves(storing, m, x, tick) }() // ends with storing
	target := loop.Target{Game: def.Name, Key: rand.Text()}
	if x.To.Name == "" {
		target.Match, err = s.createAnonymous(ctx, vocab.MatchSpec{Game: def.Name, Settings: x.To.Settings})
	} else {
		target.Match, target.Serial, err = s.findNamed(ctx, def, x.To)
	}
	if err == nil && target.Match == m.ID() {
		err = errors.New("a match cannot transfer to itself")
	}
	if err == nil {
		err = <-stored
	}
	if err != nil {
		return nil, refusal(err)
	}
	return target.Reply(), nil
}

// identify makes sure that the receiver of a transfer can know the ids of its players. It can no longer refuse
// once it may have accepted an earlier offer.
func (s *Service) identify(ctx context.Context, game string, x *loop.Transfer) error {
	return retry(ctx, transient, func() error {
		for _, p := range x.Players {
			if _, err := s.cfg.Host.Players().Identify(ctx, game, p.ID); err != nil {
				return err
			}
		}
		return nil
	})
}

// storeSaves waits until the saves of a sender are stored. Those of a world are in the checkpoint of the transfer.
func (s *Service) storeSaves(ctx context.Context, m *host.Match, x *loop.Transfer, tick uint32) error {
	if cfg := m.Config(); !cfg.Game.Saves || !cfg.Progress || cfg.World {
		return nil
	}
	var players []string
	for _, p := range x.Players {
		players = append(players, p.ID)
	}
	return retry(ctx, transient, func() error { return s.cfg.Saves.StoreSaves(ctx, m, tick, players) })
}

// permit is the Permit of transfers.
func (s *Service) permit(bool) (func(string), error) {
	if s.Free() <= 0 {
		return nil, errAwake
	}
	return func(string) {}, nil
}

func (s *Service) createAnonymous(ctx context.Context, spec vocab.MatchSpec) (match string, err error) {
	if _, err = s.permit(true); err != nil {
		return "", err
	}
	err = retry(ctx, transient, func() error { // a match that an attempt leaves behind ends by itself
		match = names.NewAnonymousID()
		order := failover.Order{Match: match, Spec: spec, Regions: s.cfg.Peers.Near(""), Owed: true}
		_, err := s.cfg.Failover.Create(ctx, order)
		return err
	})
	return match, err
}

func (s *Service) findNamed(ctx context.Context, def game.Def, to game.Destination) (match string, serial uint32,
	err error) {
	spec, err := Spec(def, to.Name)
	if err != nil {
		return "", 0, err
	}
	ctx = scheduler.WithOwed(ctx)
	enter := func() (directory.Record, error) {
		if to.Existing {
			return s.EnterExisting(ctx, def, spec, s.permit)
		}
		return s.Enter(ctx, def, spec, s.permit, s.cfg.Peers.Near(""))
	}
	err = retry(ctx, transient, func() error {
		rec, err := enter()
		if match = rec.Match; err == nil {
			serial, err = routing.CallOwner(ctx, s.cfg.Router, match, serialMethod, match)
		}
		return err
	})
	return match, serial, err
}

// offer runs loop.StageOffer. first says that no earlier run of the match can have made this offer.
func (s *Service) offer(ctx context.Context, m *host.Match, x *loop.Transfer, first bool) ([]byte, error) {
	cfg := m.Config()
	x.From, x.Lasting = game.Origin{Match: cfg.ID, Game: cfg.Game.Name, Name: cfg.Name}, m.Lasts()
	in := offerRequest{x.Target.Match, x.Append(nil), s.cfg.Host.Games().ReleaseOf(m)}
	var got offerResponse
	err := s.insist(ctx, in.Match, func(ctx context.Context, owner string) (err error) {
		got, err = peers.Call(ctx, s.cfg.Peers, owner, offerMethod, in)
		first = first && (gone(err) || errors.Is(err, vocab.ErrBusy))
		return err
	})
	switch {
	case err != nil && first:
		return nil, refusal(vocab.ErrOver)
	case err != nil:
		return nil, fmt.Errorf("%w: the receiver has ended without an answer", game.ErrCallUnknown)
	case got.Door:
		return nil, refusal(peers.Refusal(got.Refusal))
	case got.Refusal != "":
		return nil, refusal(errors.New(game.TransferResult{Err: errors.New(got.Refusal)}.Reason()))
	case got.Forgotten:
		return nil, loop.ErrForgotten
	case got.Serial != nil:
		x.Target.Serial = *got.Serial
		return x.Target.Reply(), nil
	}
	return nil, nil
}

func (s *Service) settle(ctx context.Context, target loop.Target) error {
	return s.insist(ctx, target.Match, func(ctx context.Context, owner string) error {
		_, err := peers.Call(ctx, s.cfg.Peers, owner, settleMethod, target)
		return err
	})
}

// insist calls f with the owner of a match until it succeeds or the match is gone.
func (s *Service) insist(ctx context.Context, match string, f func(ctx context.Context, owner string) error) error {
	return retry(ctx, notGone, func() error { return routing.Follow(ctx, s.cfg.Router, match, f) })
}
