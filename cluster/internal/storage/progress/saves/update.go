package saves

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
)

const (
	updateTimeout  = seatTimeout + 3*time.Second // after which UpdateSave starts no further attempt
	maxUpdatePause = 500 * time.Millisecond      // between attempts
)

var errContended = peers.Unavailable("the save is being changed by other requests")

// SaveLimit returns the maximum size of the saves with a name, in bytes.
func (s *Service) SaveLimit(name string) (int, error) {
	for _, def := range s.host.Games() {
		if def.Saves && host.SaveName(def) == name {
			head := journal.Header{Format: s.db.Format(), LargeSaves: def.LargeSaves}
			return min(def.SaveLimit(), head.SaveLimit()), nil // no more than the cluster's matches can load
		}
	}
	return 0, fmt.Errorf("no game has Def.Saves with the name or SaveName %.40q", name)
}

// ReadSave returns a player's save, including what their matches have not written yet.
// writer is store.Stored.Writer.
func (s *Service) ReadSave(ctx context.Context, player, name string) (data []byte, writer int, err error) {
	player = s.Owner(ctx, player)
	if err := s.Flush(ctx, player, name); err != nil {
		return nil, 0, err
	}
	return s.Stored(ctx, player, name)
}

// Owner returns who has the progress of an id.
func (s *Service) Owner(ctx context.Context, player string) string {
	s.players.TryLoad(ctx, player)
	return s.players.Owner(player)
}

func (s *Service) storedSave(ctx context.Context, player, name string) (save store.Stored, err error) {
	err = s.db.Read(ctx, func(ctx context.Context) (err error) {
		save, err = s.db.Store.Saved(ctx, player, name)
		return err
	})
	return save, err
}

// A Change returns what replaces a save. writer is store.Stored.Writer.
type Change func(save []byte, writer int) ([]byte, error)

// UpdateSave replaces a player's save by what change returns, unless they have a seat in a match that may write it.
// It returns that match then. change may be called again if something else comes first.
func (s *Service) UpdateSave(ctx context.Context, player, name string, change Change) (holder string, err error) {
	player = s.Owner(ctx, player)
	end := time.Now().Add(updateTimeout)
	for range backoff.Attempts(ctx, 10*time.Millisecond, maxUpdatePause) {
		holder, err = s.tryUpdate(ctx, player, name, change)
		if err != errAgain {
			return holder, err
		}
		if time.Now().After(end) {
			return "", errContended
		}
	}
	return "", ctx.Err()
}

// errAgain never leaves UpdateSave.
var errAgain = errors.New("try again")

func (s *Service) tryUpdate(ctx context.Context, player, name string, change Change) (holder string, err error) {
	found := s.survey(ctx, player)
	if err := s.restore(ctx, player, name, found); err != nil {
		return "", err
	}
	var claim store.Claim
	err = s.db.Write(ctx, func(ctx context.Context) (err error) {
		claim, err = s.db.Store.Claim(ctx, player, name, seatTimeout)
		return err
	})
	if err != nil {
		return "", err
	}
	save := flushRequest{Player: player, Game: name}
	if !slices.ContainsFunc(claim.Matches, store.Lease.IsRecent) { // else the player may have a seat since the survey
		save.nodes = found.nodes
	}
	if holder, err = s.seatedIn(ctx, save, claim.Matches); holder != "" || err != nil {
		return holder, err
	}
	if claim.Entering {
		return "", errAgain
	}
	if len(claim.Matches) > 0 {
		err = s.db.Write(ctx, func(ctx context.Context) error {
			return s.db.Store.WriteDeferred(ctx, player, name)
		})
		if err != nil {
			return "", err
		}
	}
	old, err := s.storedSave(ctx, player, name)
	if err != nil {
		return "", err
	}
	next := store.Stored{Versions: s.versions(name)}
	writer := old.Writer(next.Versions)
	if writer > 0 {
		next.Versions = old.Versions
	}
	next.Data, err = change(slices.Clone(old.Data), writer)
	if err != nil || bytes.Equal(next.Data, old.Data) {
		return "", err
	}
	var replaced bool
	err = s.db.Write(ctx, func(ctx context.Context) (err error) {
		replaced, err = s.db.Store.Replace(ctx, &claim, old.Data, next)
		return err
	})
	if err == nil && !replaced {
		return "", errAgain
	}
	return "", err
}

// seatedIn has matches write what they have of a save, and returns the first in which the player has a seat, or "".
func (s *Service) seatedIn(ctx context.Context, save flushRequest, leases []store.Lease) (string, error) {
	found, err := s.flushAll(ctx, save, leases)
	if err != nil {
		return "", err
	}
	if k := slices.IndexFunc(found, func(x flushResponse) bool { return x.Presence > absent }); k >= 0 {
		return leases[k].Match, nil
	}
	return "", nil
}

type seatRequest struct {
	Match  string `json:"match"`
	Player string `json:"player"`
}

// SeatID returns the id under which a match knows a player, which may be that of a guest who has since signed in. It
// is player itself if the match cannot be asked.
func (s *Service) SeatID(ctx context.Context, match, player string) string {
	if len(s.players.IDs(player)) < 2 {
		return player
	}
	id, _ := routing.CallOwner(ctx, s.router, match, seatMethod, seatRequest{match, player})
	return cmp.Or(id, player)
}

func (s *Service) handleSeat(_ context.Context, _ string, in seatRequest) (string, error) {
	m, err := s.host.Find(in.Match)
	if err != nil {
		return "", err
	}
	present := m.Info().Present
	if k := identity.Index(present, s.players.SeatIDs(in.Player)); k >= 0 {
		return present[k], nil
	}
	return "", nil
}

func (s *Service) handleEvict(ctx context.Context, _ string, in seatRequest) (out peers.Nothing, err error) {
	m, err := s.host.Find(in.Match)
	if err != nil {
		return out, err
	}
	for _, id := range s.players.SeatIDs(in.Player) {
		if err == nil && slices.Contains(m.Info().Present, id) {
			err = m.Commit(ctx, func() error { return m.Remove(id, "support is correcting your progress") })
		}
	}
	return out, err
}

// Evict removes a player from a match, so that their save can be corrected. The match need not exist.
func (s *Service) Evict(ctx context.Context, match, player string) error {
	_, err := routing.CallOwner(ctx, s.router, match, evictMethod, seatRequest{match, player})
	if errors.Is(err, vocab.ErrNotFound) || errors.Is(err, vocab.ErrOver) {
		return nil
	}
	return err
}

// Flush has a player's matches write what they have of the saves with some names.
func (s *Service) Flush(ctx context.Context, player string, names ...string) (err error) {
	ask := sync.OnceValue(func() survey { return s.survey(ctx, player) })
	for _, name := range names {
		err = cmp.Or(err, s.flushSave(ctx, player, name, absent, ask()))
	}
	return err
}

// Stored is ReadSave without what matches have not written yet.
func (s *Service) Stored(ctx context.Context, player, name string) (data []byte, writer int, err error) {
	stored, err := s.storedSave(ctx, player, name)
	return stored.Data, stored.Writer(s.versions(name)), err
}
