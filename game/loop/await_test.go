package loop

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

func pendingStages(m *Match) (stages []Stage) {
	for _, call := range m.Info().Pending.Calls {
		stages = append(stages, pending.StageOf(&call.Call))
	}
	return stages
}

func TestLeaveWaitsForTheAnswer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, func(c *Config) { c.Format = journal.Latest() })
		ok(t, m.Command(l, 1, []byte("buy")))
		ok(t, m.Leave(l))
		wait(90 * 30) // beyond the seat hold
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
			wait(299 * 30)
			if !slices.Equal(pendingStages(m), []Stage{0}) {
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

func TestEvictedBuyerStaysConnectedForTheAnswer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, func(c *Config) { c.Format = journal.Latest() })
		tell(t, m, l, "buy")
		_, err := m.Revoke(7, true)
		ok(t, err)
		tell(t, m, l, "close")
		wait(20 * 30)
		if !l.holds() || marketOf(t, m).Closed {
			t.Fatalf("the link is %+v, and the state %+v", l, marketOf(t, m))
		}
		ok(t, m.Resolve(1, []byte("3"), nil))
		wantSave(t, m, "13")
		if l.gone != GoneRemoved || l.why != EvictedText {
			t.Errorf("the link is %+v", l)
		}
	})
}

func TestPauseKeepsTheSaveOfABuyer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, func(c *Config) {
			c.Game.Door = nil
			c.World = false
			c.Name = ""
			c.Format = journal.Latest()
		})
		tell(t, m, l, "buy")
		ok(t, m.Pause(true))
		ok(t, m.Resolve(1, []byte("3"), nil))
		wait(310 * 30)
		_, err := m.Revoke(7, true)
		ok(t, err)
		wait(2)
		ok(t, m.Pause(false))
		wantSave(t, m, "13")
	})
}

func TestPurchaseIsRefusedDuringATransfer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, func(c *Config) { c.Format = journal.Latest() })
		tell(t, m, l, "go")
		tell(t, m, l, "buy#1")
		wait(2)
		if !slices.Equal(pendingStages(m), []Stage{StageFind}) || !strings.Contains(l.texts()[0], "moving") {
			t.Fatalf("pending: %v; the player is told %q", pendingStages(m), l.texts())
		}
		ok(t, m.Resolve(1, nil, game.ErrCallRefused))
		wait(2)
		tell(t, m, l, "buy#2")
		wait(2)
		if !slices.Equal(pendingStages(m), []Stage{0}) {
			t.Errorf("after the transfer has failed, pending: %v", pendingStages(m))
		}
	})
}

func TestPurchaseIsRefusedInTheTickOfADeparture(t *testing.T) {
	for name, depart := range map[string]func(*testing.T, *Match, *link){
		"transfer": func(t *testing.T, m *Match, l *link) {
			tell(t, m, l, "go")
			ok(t, m.Resolve(1, Target{Match: "other", Game: "market", Key: "key"}.Reply(), nil))
			wait(2)
			ok(t, m.Command(l, 2, []byte("buy#1")))
			ok(t, m.Resolve(2, nil, nil))
		},
		"kick": func(t *testing.T, m *Match, l *link) {
			ok(t, m.Command(l, 1, []byte("buy#1")))
			ok(t, m.Kick(m.Info().Present[0], "go away"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				m, l := startMarket(t, func(c *Config) { c.Format = journal.Latest() })
				depart(t, m, l)
				wait(2)
				if len(m.Info().Present) > 0 || slices.Contains(pendingStages(m), 0) {
					t.Errorf("%v have seats, and pending: %v", m.Info().Present, pendingStages(m))
				}
			})
		})
	}
}
