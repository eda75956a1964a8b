package progress

import (
	"cmp"
	"context"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// Matches forget a deleted player when their node is told, and when they come to a node: by a wake, a failover or a
// restart. The store decides each time, because the player may have come back as a new one.

type forgetRequest struct {
	Players []string `json:"players"`
	Match   string   `json:"match,omitempty"` // that is to be woken
	// Fresh says that they have been deleted just now. The store does not know since when a spectator watches.
	Fresh bool `json:"fresh,omitempty"`
}

// tellDeletion has the running matches of all nodes forget a player.
func (s *Service) tellDeletion(ctx context.Context, in forgetRequest) error {
	p := s.cfg.Peers
	nodes := append(p.Others(), p.ID())
	_, silent := peers.AskEach(ctx, p, nodes, func(ctx context.Context, node string) (bool, error) {
		if _, err := peers.Call(ctx, p, node, forgetMethod, in); !peers.Unsupported(err) {
			return true, err
		}
		return false, nil // it has no store; its matches forget when they leave it
	})
	if len(silent) > 0 {
		return peers.NoAnswer(silent[0])
	}
	return nil
}

// endSessions is tellDeletion, and wakes the matches in which the player has a seat.
func (s *Service) endSessions(ctx context.Context, ids []string) error {
	err := s.tellDeletion(ctx, forgetRequest{Players: ids})
	for _, id := range ids {
		for _, seat := range s.host.Whereabouts(ctx, host.PlayerQuery{Player: id, Seats: true}).Seats {
			in := forgetRequest{Players: ids, Match: seat.Match}
			_, _ = routing.CallOwner(ctx, s.router, in.Match, forgetMethod, in) // or at its next wake
		}
	}
	return err
}

func (s *Service) handleForget(ctx context.Context, _ string, in forgetRequest) (out peers.Nothing, err error) {
	if in.Fresh {
		s.deleting.Store(&deletingList{})
	}
	if in.Match != "" {
		if _, err := s.host.Find(in.Match); err != nil {
			return out, err
		}
	}
	err = s.forget(ctx, s.host.All(), in)
	if s.cfg.Forget != nil { // afterwards, because a match may have ended meanwhile
		err = cmp.Or(err, s.cfg.Forget(ctx, in.Players))
	}
	return out, err
}

// newcomers returns a function that has the matches forget deleted players which have come to this node since its last
// call.
func (s *Service) newcomers() func(context.Context) {
	var checked map[*host.Match]bool
	return func(ctx context.Context) {
		var fresh []*host.Match
		now := map[*host.Match]bool{}
		for _, m := range s.host.All() {
			if m.First == 0 { // it has begun here
				continue
			}
			if now[m] = checked[m]; !checked[m] && m.Info().Tick > m.First {
				fresh = append(fresh, m)
			}
		}
		if checked = now; len(fresh) > 0 && s.forget(ctx, fresh, forgetRequest{}) == nil { // it reports outages itself
			for _, m := range fresh {
				checked[m] = true
			}
		}
	}
}

// remembered returns the ids that the runtime has in a match. It may leave out those that are not among some wanted.
func remembered(m *host.Match, i *loop.Info, wanted []string) []string {
	ids := append(m.Diagnosed(wanted), i.Present...)
	if m.Config().World {
		ids = append(append(ids, i.Leavers...), i.Removed...)
		for _, in := range i.Inbound {
			ids = append(ids, in.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// forget removes deleted players from some matches: those of a request or, if it names none, all.
func (s *Service) forget(ctx context.Context, matches []*host.Match, in forgetRequest) error {
	type candidate struct {
		m  *host.Match
		i  *loop.Info
		id string
	}
	var list []candidate
	var ids []string
	for _, m := range matches {
		i := m.Info()
		for _, id := range remembered(m, i, in.Players) {
			if i.Outcome == 0 && (in.Players == nil || slices.Contains(in.Players, id)) {
				list, ids = append(list, candidate{m, i, id}), append(ids, id)
			}
		}
	}
	if len(list) == 0 {
		return nil
	}
	s.Saves.Settle(ctx) // visits decide who has come back
	var deleted map[string]store.Tombstone
	err := s.DB.Read(ctx, func(ctx context.Context) (err error) {
		deleted, err = s.DB.Store.Tombstones(ctx, ids)
		return err
	})
	for _, x := range list {
		if t, ok := deleted[x.id]; ok && isOutdated(x.i, x.id, t, in.Fresh) {
			failed := x.m.Commit(ctx, func() error { return x.m.Forget(x.id, saves.DeletedText) })
			if x.m.Info().Outcome == 0 { // else it is over, or its next node checks it
				err = cmp.Or(err, failed)
			}
		} else if ok {
			x.m.ForgetBefore(x.id, t.Time())
		}
	}
	return err
}

// isOutdated reports whether what a match has of a player is from before their deletion.
func isOutdated(i *loop.Info, id string, t store.Tombstone, fresh bool) bool {
	switch k := slices.Index(i.Present, id); {
	case k >= 0 && i.Roster[k].Spectator:
		return fresh
	case k >= 0 && i.Leases[k] != 0:
		return t.Ends(int64(i.Leases[k]))
	case slices.ContainsFunc(i.Inbound, func(in loop.Inbound) bool { return in.ID == id }):
		return len(t.Returned) == 0
	}
	return !slices.Contains(t.Returned, i.ID)
}
