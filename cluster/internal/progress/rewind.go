package progress

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// After the database has gone back, a match takes its lost lease again with its next write; see store.Store.Retake.
// Nothing announces that fault, so whoever reads a save before then asks all nodes for their leases on it.

// leaseQueryTime is how long a node has to name its leases. Those of a slower one may go to the reader.
const leaseQueryTime = 500 * time.Millisecond

var errRewound = errors.New("the database has lost commits, as after a failover to a lagging replica or a restore")

type leaseQuery struct {
	Player string `json:"player"`
	Game   string `json:"game"`
}

type heldLease struct {
	store.Lease
	Player string `json:"player"` // the id of the seat
}

// retakeLeases restores what the database has lost of the right to a save.
func (s *Service) retakeLeases(ctx context.Context, player, game string) error {
	if err := s.repeatMoves(ctx, player); err != nil {
		return err
	}
	for _, x := range s.leasesOnNodes(ctx, leaseQuery{player, game}) {
		var retaken bool
		err := s.use(ctx, func(ctx context.Context) (err error) {
			retaken, err = s.db.Retake(ctx, x.Player, game, x.Lease)
			return err
		})
		if err != nil {
			return err
		}
		if retaken {
			s.noteRetaken(x.Player, game, x.Match)
		}
	}
	return nil
}

// repeatMoves keeps an account from starting over because the database has lost its first sign-in.
func (s *Service) repeatMoves(ctx context.Context, player string) error {
	owner := s.players.Owner(player)
	guests := slices.DeleteFunc(s.players.IDs(owner), func(id string) bool {
		return id == owner || s.players.Owner(id) != owner
	})
	if len(guests) == 0 {
		return nil
	}
	return s.use(ctx, func(ctx context.Context) error {
		repeated, err := s.db.RepeatMoves(ctx, owner, guests)
		if repeated {
			s.cfg.Log.Warn("guest moved to their account again: the database had lost that", "player", owner)
		}
		return err
	})
}

// leasesOnNodes returns the leases on a save that matches and spools have, the oldest first.
func (s *Service) leasesOnNodes(ctx context.Context, in leaseQuery) []heldLease {
	ctx, cancel := context.WithTimeout(ctx, leaseQueryTime)
	defer cancel()
	p := s.cfg.Peers
	answers, _ := peers.AskAll(ctx, p, func(ctx context.Context, node string) ([]heldLease, error) {
		if node != p.ID() && (!p.Linked(node) || p.Silent(node) > leaseQueryTime) {
			return nil, nil
		}
		return peers.Call[[]heldLease](ctx, p, node, "store_leases", in)
	})
	all := slices.Concat(answers...)
	slices.SortFunc(all, func(a, b heldLease) int { return cmp.Compare(a.Lease.Lease, b.Lease.Lease) })
	return slices.Compact(all)
}

func (s *Service) handleLeases(_ context.Context, _ string, in leaseQuery) (list []heldLease, _ error) {
	ids := s.players.IDs(in.Player)
	for _, m := range s.host.All() {
		i := m.Info()
		add := func(id string, lease uint64) {
			if lease != 0 && slices.Contains(ids, id) && s.saveName(i) == in.Game {
				list = append(list, heldLease{store.Lease{Match: i.ID, Lease: int64(lease)}, id})
			}
		}
		for k, id := range i.Present {
			add(id, i.Leases[k])
		}
		for _, x := range i.Pending.Saves {
			add(x.ID, x.Lease)
		}
	}
	for _, x := range s.spool.savesOf(ids, in.Game) {
		list = append(list, heldLease{store.Lease{Match: x.Match, Lease: x.Lease}, x.Player})
	}
	return list, nil
}

func (s *Service) noteRetaken(player, game, match string) {
	s.retaken.Add(1)
	s.health.noteRewind()
	s.cfg.Log.Warn("lease of a save taken again: the database had lost it", "player", player, "game", game,
		"match", match)
}

// noteRewind has Problems say for a while that the database has gone back.
func (h *health) noteRewind() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.rewind = incident{cause: errRewound, at: time.Now()}
}
