package hosting

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

type sleeper struct {
	game.Match
	deadline uint32
}

func (s sleeper) NextDeadline() uint32 { return s.deadline }

type wrapper struct{ game.Match }

func (w wrapper) Sandboxed() game.Match { return w.Match }

type sleepingWrapper struct{ wrapper }

func (sleepingWrapper) NextDeadline() uint32 { return 2 }

func TestFind(t *testing.T) {
	own := sleeper{deadline: 1}
	for name, c := range map[string]struct {
		match game.Match
		want  uint32 // 0: no Sleeper is found
	}{
		"bare":                     {own, 1},
		"in two wrappers":          {wrapper{wrapper{own}}, 1},
		"the wrapper's own method": {sleepingWrapper{wrapper{own}}, 2},
		"in a user's wrapper":      {wrapper{struct{ game.Match }{own}}, 0},
		"no match":                 {nil, 0},
	} {
		s, ok := Find[game.Sleeper](c.match)
		if ok != (c.want != 0) || ok && s.NextDeadline() != c.want {
			t.Errorf("%s: found %#v, want the deadline %d", name, s, c.want)
		}
	}
}
