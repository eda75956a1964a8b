package loop

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game/internal/pending"
)

func pendingStages(m *Match) (stages []Stage) {
	for _, call := range m.Info().Pending.Calls {
		stages = append(stages, pending.StageOf(&call.Call))
	}
	return stages
}

func TestLeaveWaitsForTheAnswer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, nil)
		ok(t, m.Command(l, 1, []byte("buy")))
		ok(t, m.Leave(l))
		wait(60)
		reply, err := m.Revoke(7, true)
		ok(t, err)
		if <-reply; l.gone != GoneLeft || len(m.Info().Present) != 1 {
			t.Fatalf("the link is %+v, and %v have seats", l, m.Info().Present)
		}
		ok(t, m.Resolve(1, []byte("3"), nil))
		if wantSave(t, m, "13"); len(m.Info().Present) > 0 {
			t.Error("the player still has the seat")
		}
	})
}

func TestTransferWaitsForTheAnswerButNotForEver(t *testing.T) {
	for _, answers := range []bool{true, false} {
		bubble(t, func(t *testing.T) {
			m, l := startMarket(t, nil)
			tell(t, m, l, "buy")
			tell(t, m, l, "go")
			if wait(270); !slices.Equal(pendingStages(m), []Stage{0}) {
				t.Fatalf("pending: %v", pendingStages(m))
			}
			if answers {
				ok(t, m.Resolve(1, []byte("3"), nil))
				wait(2)
			} else {
				wait(61)
			}
			if !slices.Contains(pendingStages(m), StageFind) {
				t.Errorf("pending: %v", pendingStages(m))
			}
		})
	}
}
