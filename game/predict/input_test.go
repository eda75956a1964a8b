package predict

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// recorder is a game that notes the input of player 1, and the first axis that player 2 had last.
type recorder struct {
	game.Match
	samples []uint32
	aim     int16
}

func (*recorder) Rows(*game.Rows)   {}
func (*recorder) See(s *game.Sight) { s.Repeat(2, game.Input{Axes: [game.NumAxes]int16{99}}) }

func (m *recorder) Step(t *game.Tick) {
	in, _ := t.Input(1)
	m.samples, m.aim = append(m.samples, in.Seq), hosting.Of(t.Host).LastInput(2).Axes[0]
}

func record(t *testing.T, from, to uint32, waiting []Sample) *recorder {
	m := &recorder{}
	p, err := New(game.Def{New: func(game.Setup) (game.Match, error) { return m, nil }}, game.Setup{Hz: 30})
	if err != nil {
		t.Fatal(err)
	}
	p.Play(&State{Sight: game.Sight{Tick: from, Me: 1}, Waiting: waiting}, to, game.Input{})
	return m
}

// The samples and their ticks are those of TestCatchingUpKeepsPresses in package loop.
func TestLateSamplesCatchUpAsOnTheServer(t *testing.T) {
	var waiting []Sample
	for i, buttons := range []uint16{1, 0, 1, 0, 0, 0, 0, 0} {
		waiting = append(waiting, Sample{game.Input{Seq: uint32(i + 1), Buttons: buttons}, uint32(10 + i)})
	}
	if got, want := record(t, 11, 17, waiting).samples[:6], []uint32{1, 2, 3, 4, 6, 8}; !slices.Equal(got, want) {
		t.Errorf("the last sample of each tick: %v, want %v", got, want)
	}
}

func TestOthersKeepTheirAimThroughAStall(t *testing.T) {
	if got := record(t, 10, 70, nil).aim; got != 99 {
		t.Errorf("the aim after two seconds: %d, want 99", got)
	}
}
