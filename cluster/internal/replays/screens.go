package replays

import (
	"context"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/replays/segment"
)

// screen turns the track of a player into that of their screen.
func (s *Service) screen(ctx context.Context, v *survey, now *segment.Track, ref archive.Ref) (*segment.Track, error) {
	if earlier, ok := v.endingAt(ref.First - 1); ok {
		if _, err := s.track(ctx, v, now.Viewpoint, earlier); err != nil {
			return nil, err
		}
	}
	if hash := now.Welcome.MapHash; hash != "" {
		if _, err := s.fetch(ctx, v, item{Map: hash}); err != nil {
			return nil, err
		}
	}
	return nil, httpapi.NewProblem(http.StatusUnprocessableEntity, "cannot-draw", "this server cannot make screens")
}

// endingAt returns the segment whose last tick is the given one.
func (v *survey) endingAt(tick uint32) (archive.Ref, bool) {
	for _, s := range v.spans {
		if s.First <= tick && tick <= s.Last {
			return archive.Ref{Epoch: s.Epoch, First: max(s.First, (tick-1)/s.Length*s.Length+1), Last: tick}, true
		}
	}
	return archive.Ref{}, false
}
