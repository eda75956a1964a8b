package progress

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// expireEvery is how often some node of the cluster begins to look through all players.
const expireEvery = time.Hour

// expireRetry is the pause after finding that a node has yet to write to the store.
const expireRetry = time.Minute

// expirer returns a function that deletes the next batch of unused guests. Nodes need not agree on whose turn it is.
func (s *Service) expirer() func(context.Context) {
	var after string
	var count int
	due := time.Now().Add(peers.SettleAfter)
	return func(ctx context.Context) {
		if time.Now().Before(due) || !s.knowsWhoPlays() {
			return
		}
		var ids []string
		var next string
		var done bool
		err := s.DB.Read(ctx, func(ctx context.Context) (err error) { // it reports outages itself
			ids, next, done, err = s.DB.Store.UnusedGuests(ctx, s.cfg.GuestExpiry, after)
			return err
		})
		if err != nil {
			return
		}
		if len(ids) > 0 && !s.storeIsCurrent(ctx) { // ExpireGuest sees what has been written since the scan
			due = time.Now().Add(expireRetry)
			return
		}
		after = next
		for _, id := range ids {
			if s.expire(ctx, id) {
				count++
			}
		}
		if !done {
			return
		}
		if count > 0 {
			s.cfg.Log.Info("unused guests deleted", "guests", count, "unused_for", s.cfg.GuestExpiry)
		}
		after, count, due = "", 0, time.Now().Add(expireEvery*time.Duration(1+len(s.cfg.Peers.Others())))
	}
}

// knowsWhoPlays is false while the store is down, or most nodes cannot be asked for seats.
func (s *Service) knowsWhoPlays() bool {
	return s.DB.Problem() == nil && s.cfg.Peers.Joined() && !s.cfg.Peers.Isolated()
}

// storeIsCurrent reports whether all nodes have written the visits and saves that they kept during an outage.
func (s *Service) storeIsCurrent(ctx context.Context) bool {
	current, silent := peers.CallAll(ctx, s.cfg.Peers, currentMethod, peers.Nothing{})
	return len(silent) == 0 && !slices.Contains(current, false)
}

func (s *Service) handleCurrent(ctx context.Context, _ string, _ peers.Nothing) (bool, error) {
	return s.Saves.CaughtUp(ctx), nil
}

// expire deletes a guest unless they have a seat or an account, and reports whether it did. If that cannot be found
// out, or the store fails, they stay until the next pass.
func (s *Service) expire(ctx context.Context, id string) bool {
	where := s.host.Whereabouts(ctx, host.PlayerQuery{Player: id, Seats: true, Inbound: true})
	if where.Partial || len(s.players.Related(id)) > 1 {
		return false
	}
	var x *store.Deletion
	err := s.DB.Write(ctx, func(ctx context.Context) (err error) {
		if len(where.Seats)+len(where.Inbound) > 0 {
			return s.DB.Store.Touch(ctx, id)
		}
		x, err = s.DB.Store.ExpireGuest(ctx, id, s.cfg.GuestExpiry, s.cfg.Deleted != nil)
		return err
	})
	if err != nil || x == nil {
		return false
	}
	s.expired.Add(1)
	if s.cfg.Deleted != nil { // so that the guest waits for the hook if they return now
		_ = s.tellDeletion(ctx, forgetRequest{Players: x.Players, Fresh: true}) // followUp does it again
	}
	s.wakeFollowUp()
	return true
}
