package saves

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// Only one seat at a time can change a save. Before a seat gets a lease, every other lease is revoked in its match, and
// the seat that has it leaves or yields. The store issues the new one only if none has been added meanwhile. A match
// that does not run is not asked: it finds out before its next tick; see Restored.

// A grip is how a seat holds a save. The values are sent to other nodes.
type grip int

const (
	noGrip     grip = iota // no running match has a seat that holds the lease
	gripLeaves             // its player can be removed
	gripYields             // it stays, and can give the save up
	gripKeeps              // it stays, but the format of its match cannot yield
	gripMoves              // its player is in a transfer
	gripBinds              // its player would become the leaver of a queue's match
)

var (
	errSeated = errors.New("the player has a seat with the save in this match")
	errBound  = errors.New("finish or leave it first")

	// errSaveInUse makes a client try again.
	errSaveInUse error = saveInUse{}
	// errLeftPaused does too.
	errLeftPaused error = leftPaused{}
)

type saveInUse struct{ saveUnavailable }

func (saveInUse) Error() string { return "your saved progress is still in use in another match" }

type leftPaused struct{ saveUnavailable }

func (leftPaused) Error() string {
	return "you have left this world, and can return once it is no longer paused"
}

// holds reports whether a match has a seat, or a player who is parting, that may change a save with a lease.
func holds(i *loop.Info, lease uint64) bool {
	return lease != 0 && i.Outcome == 0 && !slices.Contains(i.Yielded, lease) &&
		(slices.Contains(i.Leases, lease) || slices.Contains(i.Parting, lease))
}

// keepsSeats reports whether the players of a match may play elsewhere meanwhile.
func keepsSeats(m *host.Match, i *loop.Info) bool { return m.CanSleep() || i.Paused }

// gripOf is for a match that is no world.
func gripOf(m *host.Match, i *loop.Info, lease uint64) grip {
	switch k := slices.Index(i.Leases, lease); {
	case !holds(i, lease):
		return noGrip
	case slices.Contains(i.Moving, lease):
		return gripMoves
	case keepsSeats(m, i) && m.Yields():
		return gripYields
	case keepsSeats(m, i):
		return gripKeeps
	case k >= 0 && i.Binds(i.Present[k]):
		return gripBinds
	}
	return gripLeaves
}

// recentOffer is longer than an entry can take from its survey on.
const recentOffer = 10 * time.Second

// evictHolders brings the stored save of a player up to date, and takes it from all seats that hold it, so that a match
// can have it. It returns the leases that it has revoked. A world that does not let go keeps its lease in the store.
func (s *Service) evictHolders(ctx context.Context, to *netcode.Match, player string, how entry,
	asked survey) (seen store.Holding, err error) {
	world := to.Config().World
	in := flushRequest{Player: player, Game: s.saveName(to.Info()), Revoke: true, nodes: asked.nodes, awake: true}
	in.Unasked = how.unasked || how.overdue
	if err := s.restore(ctx, player, in.Game, asked); err != nil {
		return seen, err
	}
	err = s.db.Read(ctx, func(ctx context.Context) (err error) {
		seen, err = s.db.Store.Holders(ctx, player, in.Game)
		return err
	})
	if err != nil {
		return seen, err
	}
	in.recent = seen.Since(recentOffer)
	holders := otherLeases(seen.Leases, asked.seatsOutside(to.ID(), in.Game), how.yielded)
	if how.unasked && slices.ContainsFunc(holders, func(x store.Lease) bool { return names.IsWorld(x.Match) }) {
		return seen, errSaveInUse
	}
	// A world is evicted at once: while it holds a save, no match has it that could refuse.
	in.Evict = !slices.ContainsFunc(holders, func(x store.Lease) bool { return world && x.Match == to.ID() })
	found, err := s.flushAll(ctx, in, holders)
	if err != nil {
		return seen, err
	}
	var evicted []int // indexes of holders
	here := to.Info()
	for k, x := range holders {
		// The game sees a player leave only after a pause. Until then their old seat is like that of another match.
		left := here.Paused && x.Match == to.ID() && slices.Contains(here.Parting, uint64(x.Lease))
		switch f := found[k]; {
		case left && world && !how.transferred:
			return seen, errLeftPaused
		case x.Match == to.ID() && (world || !left):
			if f.Grip != noGrip || world && f.Presence != absent {
				return seen, errSeated
			}
		case names.IsWorld(x.Match):
			if !in.Evict {
				evicted = append(evicted, k)
			}
		case how.unasked && f.Grip != noGrip && !(how.online && f.Grip == gripYields && f.Presence != online):
			return seen, errSaveInUse
		case f.Grip == gripBinds:
			return seen, fmt.Errorf("you are still playing in match %s: %w", x.Match, errBound)
		case f.Grip == gripKeeps && !world, f.Grip == gripMoves && how.transferred:
		case f.Grip != noGrip:
			evicted = append(evicted, k)
		}
	}
	in.Evict = true
	for _, k := range evicted {
		in.Lease = holders[k]
		maySend := how.transferred && found[k].Grip == noGrip // a sender that reports a grip has gripMoves
		if err := s.evict(ctx, in, maySend); err != nil {
			return seen, err
		}
	}
	if seen.Deferred != "" {
		err = s.flushSave(ctx, player, in.Game, offline, asked)
	}
	return seen, err
}

// evict returns when a seat has given a save up, and its last changes are stored. maySend says that its match may be
// the sender of the player's transfer, and so may still have them.
func (s *Service) evict(ctx context.Context, in flushRequest, maySend bool) error {
	left, err := s.reclaim(ctx, in)
	switch {
	case lockout.Of(err) == lockout.Unloadable && !names.IsWorld(in.Match):
		return nil
	case err == nil && left != absent && !maySend:
		return errSaveInUse
	}
	return err
}

// otherLeases returns the leases of matches in the store and in seats, except for one.
func otherLeases(stored []store.Lease, seats []surveyedSeat, except uint64) []store.Lease {
	list := slices.Clone(stored)
	for _, x := range seats {
		if !slices.Contains(list, x.Lease) {
			list = append(list, x.Lease)
		}
	}
	return slices.DeleteFunc(list, func(x store.Lease) bool { return x.Match == "" || x.Lease == int64(except) })
}

// seatsOutside returns the seats that hold a save in other matches than one.
func (found survey) seatsOutside(match, game string) []surveyedSeat {
	return slices.DeleteFunc(slices.Clone(found.seats), func(x surveyedSeat) bool {
		return x.Match == match || x.Game != game
	})
}
