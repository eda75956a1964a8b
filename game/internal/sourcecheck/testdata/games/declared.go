package main

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Declared struct {
	Chat, Recent, Limited, Bought []string
	Gold                          int
	Ends                          uint32
}

type (
	Listed   struct{ N int }
	Unlisted struct{ N int }
)

var (
	shop  = structs.Service[Listed, int]{Name: "shop"}
	bank  = structs.Service[Unlisted, int]{Name: "bank"}
	fair  = structs.Service[Listed, int]{Name: "fair"}
	gift  = structs.Grant[int]{Name: "gift"}
	prize = structs.Grant[Unlisted]{Name: "prize"}
	trip  = structs.Transfer[int]{Name: "trip"}
)

func broadcast(t *structs.Tick, message any) { t.Send(game.All, message) }

func (m *Declared) step(t *structs.Tick) {
	t.Send(game.All, Unlisted{})          // want message
	broadcast(t, &Unlisted{})             // want message
	t.After(1, Unlisted{})                // want timer
	t.End(Unlisted{})                     // want result
	t.End(1)                              // want result
	bank.Call(t, Unlisted{})              // want service
	prize.SendFrom(t, "", "", Unlisted{}) // want grant
	trip.Send(t, game.Destination{}, 1)   // want transfer
	fair.Call(t, Listed{})                // want service
	t.Send(game.All, "hello")             // want message
	t.Lineup()                            // want def
	if t.N >= m.Ends {                    // want postpone
		t.End(nil)
	}

	m.Ends = t.N + 900
	broadcast(t, &Listed{})
	t.At(t.Now(), Listed{})
	t.Finish(&Listed{})
	shop.Call(t, Listed{})
	gift.SendFrom(t, "", "", 1)
	m.Recent = m.Recent[1:]
}

func (m *Declared) say(_ *structs.Tick, _ uint32, line string) error {
	if len(line) > 100 {
		return errors.New("too long")
	}
	m.Chat = append(m.Chat, line) // want unbounded
	m.Recent = append(m.Recent, line)
	return nil
}

func (m *Declared) note(_ *structs.Tick, _ uint32, line string) error {
	if len(m.Limited) < 10 {
		m.Limited = append(m.Limited, line)
	}
	return nil
}

func (m *Declared) buy(_ *structs.Tick, _ uint32, item string) error {
	if m.Gold > 0 {
		m.Gold--
		m.Bought = append(m.Bought, item)
	}
	return nil
}

var _ = structs.Rules[Declared]{
	Def:      game.Def{Name: "declared", Clock: true},
	Step:     (*Declared).step,
	Messages: []any{Listed{}},
	Result:   Listed{},
	Leave:    func(_ *Declared, t *structs.Tick, n uint32) { t.Log(t.Player(n).Name) }, // want leave
	Commands: []structs.Handler[Declared]{
		structs.Command("say", (*Declared).say),
		structs.Command("note", (*Declared).note),
		structs.Command("buy", (*Declared).buy),
	},
	Handlers: []structs.Handler[Declared]{
		structs.Timer(func(*Declared, *structs.Tick, Listed) {}),
		structs.Answer(shop, func(*Declared, *structs.Tick, Listed, int, error) error { return nil }),
		structs.Receive(gift, func(*Declared, *structs.Tick, uint32, int) error { return nil }),
		structs.GrantOutcome(gift, func(m *Declared, _ *structs.Tick, _ string, gold int, err error) {
			if err != nil {
				m.Gold += gold // want refund
			}
		}),
		structs.Outcome(trip, func(m *Declared, _ *structs.Tick, gold int, r game.TransferResult) {
			if r.Err != nil && errors.Is(r.Err, game.ErrCallRefused) {
				m.Gold += gold
			}
		}),
	},
}
