package replays

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/screen"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

// screen turns the track of a player into that of their screen.
func (s *Service) screen(ctx context.Context, v *survey, now *segment.Track, ref archive.Ref) (*segment.Track, error) {
	if len(now.Ticks) == 0 {
		return now, nil
	}
	def, err := s.cfg.Games.Find(now.Welcome.Game)
	if err != nil {
		return nil, cannotDraw(err)
	}
	var before, composed *segment.Track
	var level []byte
	if earlier, ok := v.before(ref); ok {
		before, err = s.track(ctx, v, now.Viewpoint, earlier)
		if err != nil && !errors.Is(err, segment.ErrDamaged) { // which costs only the first moment
			return nil, err
		}
	}
	if hash := now.Welcome.MapHash; hash != "" {
		if level, err = s.fetch(ctx, v, item{Map: hash}); err != nil {
			return nil, err
		}
	}
	err = s.work(ctx, func() error {
		err := sandbox.Run(serveTime, func() error {
			static, err := segment.Decompress(level)
			if err == nil {
				composed, err = screen.Compose(sandbox.Unwrapped(def), static, before, now)
			}
			return err
		})
		if err != nil && !errors.Is(err, segment.ErrDamaged) {
			return cannotDraw(err)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return composed, nil
}

func cannotDraw(why error) error {
	return httpapi.NewProblem(http.StatusUnprocessableEntity, "cannot-draw",
		"this version of the game cannot draw the player's screen, so watch their viewpoint instead: "+why.Error())
}

// before returns the segment that another one continues.
func (v *survey) before(ref archive.Ref) (archive.Ref, bool) {
	tick := ref.First - 1
	for _, s := range slices.Backward(v.spans) {
		if s.Epoch <= ref.Epoch && s.First <= tick && tick <= s.Last {
			return archive.Ref{Epoch: s.Epoch, First: max(s.First, (tick-1)/s.Length*s.Length+1), Last: tick}, true
		}
	}
	return archive.Ref{}, false
}
