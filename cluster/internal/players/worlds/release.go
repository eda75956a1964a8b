package worlds

import (
	"context"
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

func errConflict(detail string) error {
	return httpapi.NewProblem(http.StatusConflict, "conflict", detail)
}

var errRuns = errConflict("the world runs or can be loaded, and returns its saves by itself")

func (s *Service) releaseRoute() admin.Route {
	release := func(c *admin.Call, in releaseIn) (releasedSaves, error) { return s.release(c, in) }
	return admin.Op("releaseWorldSaves", "POST /v1/worlds/{id}/release-saves", http.StatusOK,
		"Remove the players from a world that cannot be loaded, and give them their saves", release).
		Fails(vocab.ErrNotFound, vocab.ErrGame, vocab.ErrUnreachable, vocab.ErrBusy, errRuns,
			errUnloadable(matchfile.ErrRecords))
}

type releaseIn struct {
	ID        string `path:"id" min:"1" max:"64" doc:"match id of the world"`
	DropTicks string `query:"drop_ticks" enum:"true,false" doc:"whether the world and its saves may go back"`
}

type releasedSaves struct {
	Saves int `json:"saves" doc:"how many were written and released"`
}

// ReleaseSaves is saves.Config.ReleaseWorld. It never takes a world back.
func (s *Service) ReleaseSaves(ctx context.Context, world string) error {
	_, err := s.release(ctx, releaseIn{ID: world})
	return err
}

// release can be repeated after any error: the saves stay in the state until the world runs again.
func (s *Service) release(c context.Context, in releaseIn) (releasedSaves, error) {
	x, err := s.cfg.Durable.ReadWorld(c, in.ID)
	if err != nil {
		return releasedSaves{}, err
	}
	def, err := s.cfg.Host.Games().Find(x.Match.Game) // which names the saves
	if err != nil {
		return releasedSaves{}, err
	}
	_, live := s.cfg.Router.Live(c, in.ID) // on a single node, also if it sleeps
	if live && !s.cfg.Router.Sleeps(c, in.ID) || x.Problem == nil && s.shown(c, x.Match).Failure == "" {
		return releasedSaves{}, errRuns
	}
	count, err := s.cfg.Saves.Release(c, in.ID, def, func() (*loop.Info, error) {
		return s.cfg.Durable.Evict(c, in.ID, def, in.DropTicks == "true")
	})
	if errors.Is(err, matchfile.ErrRecords) {
		err = errConflict(err.Error() + ": start a version that loads it, or give them up with drop_ticks=true")
	}
	ctx, cancel := context.WithTimeout(c, peers.CallTime)
	defer cancel()
	_, _ = s.cfg.Router.Running(ctx, in.ID) // so that the world is noted again, as it is now
	if err != nil {
		return releasedSaves{}, problemOf(err)
	}
	s.cfg.Log.Warn("saves released from a world that does not run", "match", in.ID, "saves", count)
	return releasedSaves{count}, nil
}

// shown returns a stored world as lists show it.
func (s *Service) shown(ctx context.Context, m vocab.Match) vocab.Match {
	list := []vocab.Match{m}
	s.cfg.Host.ShowStopped(ctx, list)
	return list[0]
}
