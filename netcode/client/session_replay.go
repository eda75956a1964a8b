package client

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// A replay has no goroutine for its client. Update passes the records through the client's receive path, on a link
// without a socket, and then takes them over like those of a connection.

// stepReplay is the first part of Update.
func (s *Session) stepReplay() {
	r, c := s.replay, s.client
	now := c.now()
	seconds := (now - r.stepped).Seconds()
	if r.stepped, r.jumped = now, false; r.paused {
		seconds = 0
	}
	if err := r.loader.ctx.Err(); err != nil || c.isLeaving() {
		s.endReplay(err)
		return
	}
	r.loader.update(&r.head, now)
	for _, due := range r.head.advance(seconds, r.speed) {
		if err := s.playRecord(due); err != nil {
			s.endReplay(err)
			return
		}
	}
	status := Status{Phase: Playing, Next: NextPlay}
	if c.state == nil {
		status = Status{Phase: Connecting, Next: NextConnect}
	}
	switch final, err := r.loader.obstacle(&r.head); {
	case final:
		s.endReplay(err)
		return
	case err != nil:
		status.Text, status.Next = err.Error(), NextConnect
	case r.Live() && (!r.head.placed || r.head.empty):
		status.Text, status.Next = "the replay has not begun yet", NextWait
	}
	c.tell(status)
}

func (s *Session) endReplay(err error) {
	if s.replay.over {
		return
	}
	if s.client.isLeaving() {
		err = nil
	}
	s.replay.over, s.next.ended, s.next.err = true, true, err
	s.cancel()
	s.client.over(err)
}

func (s *Session) playRecord(due cue) error {
	r, c, m := s.replay, s.client, due.message
	if w, ok := schema.ReadWelcome(m); ok {
		if err := r.options.check(&w); err != nil {
			return fmt.Errorf("%w: %w", ErrCannotDraw, err)
		}
		if !c.adopt(&w) {
			return damagedAt(r.head.position, errors.New("its welcome is invalid"))
		}
		if due.restarts {
			r.jumped, s.picture.states = true, nil
		}
		c.link = &link{c: c, welcomed: true}
		c.cfg.Handler.Welcome(c, &c.welcome, false)
	}
	if schema.IsFrame(m) {
		c.frame(c.link, m)
	}
	if c.link.cut {
		return damagedAt(r.head.position, errors.New("a state frame does not fit"))
	}
	c.takeContext(c.link, m)
	if !due.skipped {
		for _, x := range schema.AppendMessages(nil, m) {
			c.cfg.Handler.Message(c, x.Kind, x.Data)
		}
	}
	return nil
}

func (o *ReplayOptions) check(w *schema.Welcome) error {
	switch {
	case o.Game != "" && w.Game != o.Game:
		return fmt.Errorf("it is of the game %s, not %s", w.Game, o.Game)
	case o.Check != nil:
		return o.Check(w)
	}
	return nil
}

// replayMoment returns the tick to draw. One state frame behind the position, there is always another to move towards.
func (s *Session) replayMoment() float64 {
	if s.replay.Ended() {
		return float64(s.latest)
	}
	return max(0, min(float64(s.latest), s.replay.head.tick-s.picture.every))
}

// replayTime returns the date and time at the position.
func (s *Session) replayTime() game.Time {
	if clock := s.client.ahead.Clock; clock.Hz != 0 {
		return clock.Time + game.Time((s.replay.head.tick-float64(clock.Tick))*game.Second/float64(clock.Hz))
	}
	return 0
}
