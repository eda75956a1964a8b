package replaycost

import (
	"bytes"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/statediff"
	"github.com/overtime-server/overtime/game/loop"
)

// sampler does for a tick what an owner and its standby do with differences.
type sampler struct {
	differ      statediff.Differ
	base        loop.State
	diff        []byte
	held, spare []byte // as by a standby; nil for a disk, which applies no differences
}

func newSampler(state *loop.State, reach Reach) *sampler {
	s := &sampler{}
	s.base.Set(state)
	if reach != Disk {
		s.held = bytes.Clone(state.Bytes())
	}
	return s
}

// take returns the size of the difference from the last state, and the time of all that.
func (s *sampler) take(state *loop.State) (size int, took time.Duration) {
	began := time.Now()
	s.diff = s.differ.AppendState(s.diff[:0], &s.base, state)
	s.base.Set(state)
	if s.held != nil {
		applied, _ := statediff.Apply(s.spare[:0], s.held, s.diff, state.Len()) // it was just made
		loop.StateHash(applied)
		s.held, s.spare = applied, s.held
	}
	return len(s.diff), time.Since(began)
}
