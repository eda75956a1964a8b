package scheduler

import (
	"crypto/sha256"
	"testing"
	"testing/synctest"

	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/game"
)

type emptyHeap struct{}

func (emptyHeap) Read() memory.Reading { return memory.Reading{Limit: 100 << 20} }
func (emptyHeap) Collect()             {}

// busyHost runs one match, and loads every game.
type busyHost struct{ Host }

func (busyHost) Games() (none host.Games)                     { return none }
func (busyHost) All() []*host.Match                           { return nil }
func (busyHost) Get(string) *host.Match                       { return nil }
func (busyHost) Count() int                                   { return 1 }
func (busyHost) Sizes() map[int]int                           { return map[int]int{2: 1} }
func (busyHost) Made(string) (sum [sha256.Size]byte, ok bool) { return sum, false }

func (busyHost) Loading(_ string, version, _ uint32, _ vocab.MatchSpec) (game.Def, bool) {
	return game.Def{Version: version}, true
}

func TestMemoryIsKeptOnlyWithAPlace(t *testing.T) {
	for _, move := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			budget, one := memory.New(emptyHeap{}, nil), func() int { return 1 }
			s := New(Config{
				Host: busyHost{}, Memory: budget, MaxMatches: 10, MaxPlayers: 100, Connections: one, Copies: one,
				Overloaded: func() bool { return false }, Copied: func(string) bool { return false },
			})
			handle := s.handleStand
			if move {
				handle = s.handleReserve
			}
			// There is memory for one of these matches.
			for _, step := range []struct {
				match string
				limit float64
				want  place.Status
			}{
				{"a", 0, place.Risen}, {"b", place.Any, place.Held},
				{"c", place.Any, place.Refused}, {"c", place.Any, place.Refused},
			} {
				got, _ := handle(t.Context(), "", roomRequest{
					Match: step.match, Hold: true, Limit: step.limit, Move: move, Seats: 2, Bytes: 8 << 20,
					Rules: Rules{Game: "tag", Version: 1},
				})
				if got.Status != step.want {
					t.Errorf("move %v, %+v: got %+v; %v", move, step, got, budget.Status())
				}
			}
		})
	}
}
