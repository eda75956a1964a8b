package gametest_test

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	auction struct {
		Lots int32 `show:"all"`
	}
	hammer struct{}
)

var (
	lot    = structs.Grant[int]{Name: "lot", Refund: true}
	trophy = structs.Grant[int]{Name: "trophy"}
)

func (*auction) sell(t *structs.Tick, _ uint32, _ struct{}) error {
	lot.Send(t, "ada", 1)
	return nil
}

// The random matches end before the timer fires.
func sharedSend() game.Def {
	return ruled(structs.Rules[auction]{
		Join:     func(_ *auction, t *structs.Tick, _ game.Player) { t.After(100, hammer{}) },
		Commands: []structs.Handler[auction]{structs.Command("sell", (*auction).sell)},
		Handlers: []structs.Handler[auction]{
			structs.Timer(func(m *auction, t *structs.Tick, _ hammer) { _ = m.sell(t, 0, struct{}{}) }),
		},
	})
}

type ceremony auction

func rewards() game.Def {
	return ruled(structs.Rules[ceremony]{Join: func(_ *ceremony, t *structs.Tick, p game.Player) {
		trophy.Send(t, "ada", 1)
		lot.SendFrom(t, "", "ada", 1)
	}})
}

func TestRefundWithoutASenderFailsWithoutStrict(t *testing.T) {
	got := checked(t, sharedSend(), false)
	if !got.Failed() || strings.Count(got.text, "SendFrom") != 1 || strings.Contains(got.text, "overtime:ignore") {
		t.Errorf("%s\n%s", got.text, got.log)
	}
	if got := checked(t, rewards(), false); got.Failed() {
		t.Errorf("rewards: %s", got.text)
	}
}
