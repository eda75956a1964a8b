package progress

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// bansEvery is how often a node looks for bans that it was not told about.
const bansEvery = 5 * time.Second

// banList is a copy of all bans, so that they hold while the database is down. It is immutable.
type banList struct {
	version int64
	players map[string]store.Ban
	expires time.Time // of the ban that ends first; zero if none does
}

// Banned returns an error for the player to read if they are banned.
func (s *Service) Banned(player string) error {
	if s == nil {
		return nil
	}
	ban, ok := s.ban(player)
	if !ok {
		return nil
	}
	text := "you are banned"
	if !ban.Expires.IsZero() {
		text += " until " + ban.Expires.Format("2006-01-02 15:04 UTC")
	}
	if ban.Reason != "" {
		text += ": " + ban.Reason
	}
	return errors.New(text)
}

func (s *Service) ban(player string) (store.Ban, bool) {
	bans := s.bans.Load().players
	for _, id := range s.players.Related(player) {
		if ban, ok := bans[id]; ok && (ban.Expires.IsZero() || time.Now().Before(ban.Expires)) {
			return ban, true
		}
	}
	return store.Ban{}, false
}

func (s *Service) loadBans(ctx context.Context, db *store.Store) error {
	for {
		old := s.bans.Load()
		players, version, err := db.Bans(ctx, old.version)
		if err != nil || players == nil {
			return err
		}
		list := &banList{version: version, players: players}
		for _, ban := range players {
			if !ban.Expires.IsZero() && (list.expires.IsZero() || ban.Expires.Before(list.expires)) {
				list.expires = ban.Expires
			}
		}
		if s.bans.CompareAndSwap(old, list) {
			s.pages.clear()
			return nil
		}
	}
}

// refreshBans loads the list and removes banned players from this node's matches. It does so every time, because a
// match may have arrived from another node.
func (s *Service) refreshBans(ctx context.Context) error {
	err := s.DB.Query(ctx, false, 0, s.loadBans)
	if len(s.bans.Load().players) == 0 {
		return err
	}
	interrupted := map[string][]string{} // matches by player
	for _, m := range s.host.All() {
		for _, id := range m.Info().Present {
			banned := s.Banned(id)
			remove := func() error { return m.Remove(id, banned.Error()) }
			if banned != nil && m.Submit(ctx, remove) == nil { // or else the next time
				interrupted[id] = append(interrupted[id], m.ID())
			}
		}
	}
	for id, matches := range interrupted {
		if err == nil { // or else they are protected for as long as the ban lasts
			err = s.annulInterrupted(ctx, matches, id)
		}
	}
	return err
}

// endBans deletes the bans that have expired, so that their players are on the boards again.
func (s *Service) endBans(ctx context.Context) {
	at := s.bans.Load().expires
	if !at.IsZero() && time.Now().After(at) && s.DB.Write(ctx, s.DB.Store.EndBans) == nil {
		_ = s.refreshBans(ctx) // it reports outages itself
	}
}

func (s *Service) handleBans(ctx context.Context, _ string, _ peers.Nothing) (peers.Nothing, error) {
	return peers.Nothing{}, s.refreshBans(ctx)
}

// setBan stores a ban, or with nil lifts it, and tells all nodes.
func (s *Service) setBan(ctx context.Context, player string, ban *store.Ban) error {
	if err := s.players.Load(ctx, player); err != nil {
		return err
	}
	var name string
	if ban != nil {
		name = s.playingAs(ctx, player) // the ban ends their seats
	}
	err := s.DB.Write(ctx, func(ctx context.Context) error {
		if ban != nil {
			if err := s.DB.Store.KeepName(ctx, s.players.Owner(player), name); err != nil {
				return err
			}
		}
		return s.DB.Store.SetBan(ctx, s.players.Related(player), ban)
	})
	if err != nil {
		return err
	}
	if ban != nil { // first, since a match may end when it loses the player
		err = s.annulRunning(ctx, player)
	}
	peers.CallAll(ctx, s.cfg.Peers, bansMethod, peers.Nothing{})
	return err
}
