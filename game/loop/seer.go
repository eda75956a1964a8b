package loop

import (
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// seerIdle is how long a seer keeps a match that nobody has asked.
const seerIdle = 30 * time.Second

// Seer returns a function that calls game.Seer.See as a client would, so that a sink learns which rows a player
// predicts. It never changes the match's state, but uses a game.Match of its own: that of Def.Unstarted, which has no
// level, or else one that Def.New creates in the background. It drops that after 30 s without a call.
//
// It marks nothing until that match exists, nor in a game without prediction, nor after the game has failed in it once.
// Only the match's goroutine may call the function.
func (m *Match) Seer() func(*game.Sight) {
	s := &seer{m: m}
	return s.see
}

type seer struct {
	m      *Match
	copy   *atomic.Pointer[game.Seer] // nil until it is needed; empty while the match is created, and once idle
	idle   *time.Timer                // drops the match; it refers to nothing else, since it may outlive m
	failed atomic.Bool
}

func (s *seer) see(sight *game.Sight) {
	if _, predicts := hosting.Find[game.Seer](s.m.core.world); !predicts || s.failed.Load() {
		return
	}
	defer s.m.core.watch.Enter().Leave()
	if s.copy == nil || !s.idle.Reset(seerIdle) {
		s.create()
	}
	if found := s.copy.Load(); found != nil && !s.try(func() error { (*found).See(sight); return nil }) {
		sight.Own = sight.Own[:0]
	}
}

// create fills a new copy, at once if that runs no code of the game.
func (s *seer) create() {
	c, into := s.m.core, new(atomic.Pointer[game.Seer])
	if s.idle != nil {
		s.idle.Stop()
	}
	s.copy, s.idle = into, time.AfterFunc(seerIdle, func() { into.Store(nil) })
	setup := game.Setup{Hz: c.head.Hz, Seats: c.head.Seats, Settings: s.m.public, Static: c.static}
	fill := func(create func(game.Setup) (game.Match, error)) {
		s.try(func() error {
			created, err := create(setup)
			if found, ok := hosting.Find[game.Seer](created); ok && err == nil {
				into.Store(&found)
			}
			return err
		})
	}
	if c.def.Unstarted != nil {
		fill(c.def.Unstarted)
	}
	if into.Load() == nil && !s.failed.Load() {
		go fill(c.def.New)
	}
}

// try calls the game, and gives up for good after an error or a panic. Any goroutine may call it.
func (s *seer) try(f func() error) (ok bool) {
	var err error
	defer func() {
		if what := recover(); what != nil {
			err = &panicError{what: what}
		}
		if ok = err == nil; !ok && !s.failed.Swap(true) {
			s.m.cfg.Log.Warn("prediction failed on the server: a slow player's own rows may lag", "match", s.m.cfg.ID,
				"err", err)
		}
	}()
	err = f()
	return
}
