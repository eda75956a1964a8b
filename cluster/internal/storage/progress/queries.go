package progress

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// Profile returns a player's data.
func (s *Service) Profile(ctx context.Context, player string) (p store.Profile, err error) {
	err = s.DB.Read(ctx, func(ctx context.Context) (err error) {
		p, err = s.DB.Store.Profile(ctx, s.players.Owner(player))
		return err
	})
	return p, err
}

// Skill returns a player's rating in a queue. During an outage it is that of a new player, so that queues keep working.
func (s *Service) Skill(ctx context.Context, queue, player string) float64 {
	skill := store.NewRating.Mu
	_ = s.DB.Read(database.Batched(ctx), func(ctx context.Context) (err error) {
		skill, err = s.DB.Store.Skill(ctx, queue, s.players.Owner(player))
		return err
	})
	return skill
}

// RatingChanges returns what the rounds of a match have done to a player's rating.
func (s *Service) RatingChanges(ctx context.Context, match, player string) (list []store.RatingChange, err error) {
	if err := s.players.Load(ctx, player); err != nil {
		return nil, err
	}
	err = s.DB.Read(database.Batched(ctx), func(ctx context.Context) (err error) {
		list, err = s.DB.Store.RatingChanges(ctx, match, s.players.IDs(player))
		return err
	})
	return list, err
}

// SignIn is store.Store.SignIn.
func (s *Service) SignIn(ctx context.Context, in store.SignIn) (a store.Adoption, err error) {
	err = s.DB.Write(ctx, func(ctx context.Context) (err error) {
		a, err = s.DB.Store.SignIn(ctx, in)
		return err
	})
	return a, err
}

// Adoption is store.Store.Adoption.
func (s *Service) Adoption(ctx context.Context, in store.SignIn) (a store.Adoption, err error) {
	err = s.DB.Read(ctx, func(ctx context.Context) (err error) {
		a, err = s.DB.Store.Adoption(ctx, in)
		return err
	})
	return a, err
}

// Identity is identity.Config.Stored.
func (s *Service) Identity(ctx context.Context, player string) (identity.Record, error) {
	var x store.Identity
	err := s.DB.Briefly(ctx, func(ctx context.Context) (err error) {
		x, err = s.DB.Store.Identity(ctx, player)
		return err
	})
	if err != nil {
		return identity.Record{}, err
	}
	return identity.Record(x), nil
}

// Settle is identity.Config.Settle.
func (s *Service) Settle(ctx context.Context, player, id string, seated bool) (string, error) {
	var knownAs string
	err := s.DB.Briefly(ctx, func(ctx context.Context) (err error) {
		knownAs, err = s.DB.Store.Settle(ctx, player, id, seated)
		return err
	})
	if err != nil {
		return "", err
	}
	return knownAs, nil
}

// RecordGames is identity.Config.RecordGames.
func (s *Service) RecordGames(ctx context.Context, games map[string]bool) (map[string]bool, error) {
	var recorded map[string]bool
	err := s.DB.Briefly(ctx, func(ctx context.Context) (err error) {
		recorded, err = s.DB.Store.RecordGames(ctx, games)
		return err
	})
	if err != nil {
		return nil, err
	}
	return recorded, nil
}

// DeletedAt is identity.Config.Deleted.
func (s *Service) DeletedAt(ctx context.Context, account string) (time.Time, error) {
	var at time.Time
	err := s.DB.Briefly(ctx, func(ctx context.Context) (err error) {
		at, err = s.DB.Store.DeletedAt(ctx, account)
		return err
	})
	if err != nil {
		return time.Time{}, err
	}
	return at, nil
}

// Name returns a player's stored name. It is empty if there is none, and during an outage.
func (s *Service) Name(ctx context.Context, player string) (name string) {
	if s != nil {
		_ = s.DB.Read(ctx, func(ctx context.Context) (err error) {
			name, err = s.DB.Store.Name(ctx, player)
			return err
		})
	}
	return name
}

// SetName stores a player's name. During an outage, their next result or save does.
func (s *Service) SetName(ctx context.Context, player, name string) {
	if s != nil {
		_ = s.DB.Write(ctx, func(ctx context.Context) error { return s.DB.Store.SetName(ctx, player, name) })
	}
}

// Introduce is saves.Service.Introduce.
func (s *Service) Introduce(ctx context.Context, player string) {
	if s != nil {
		s.Saves.Introduce(ctx, player)
	}
}
