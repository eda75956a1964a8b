package replays

import (
	"context"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
)

// remember stores marks here, even without any segment. Surveys find them, and repairs pass them on, also to nodes that
// are down now.
func (s *Service) remember(match string, marks archive.Marks) {
	if s.cfg.Dir != "" {
		s.report(cannotStore, s.archive.Mark(match, marks), "match", match)
		s.announce(match)
		s.checkSoon(match)
	}
}

// Ended is host.Config.Ended.
func (s *Service) Ended(match string) {
	marks := archive.Marks{Ended: s.now()}
	s.cfg.Peers.Go(func() { s.remember(match, marks) })
}

// Hold keeps the replay of a match, if it has one, for archive.HoldFor longer.
func (s *Service) Hold(ctx context.Context, match string) {
	marks := archive.Marks{Held: s.now()}
	if len(s.whole(ctx, match, marks).holders) == 0 && !s.cfg.Peers.Alone() && s.archive.Bytes() > 0 {
		s.remember(match, marks)
	}
}

// Delete deletes a replay. The errors are an vocab.ErrUnreachable, and ErrNoReplay if no running node has it.
func (s *Service) Delete(ctx context.Context, match string) error {
	marks := archive.Marks{Deleted: s.now()}
	v := s.whole(ctx, match, marks)
	if s.remember(match, marks); len(v.holders) == 0 {
		return v.check()
	}
	return v.incomplete()
}
