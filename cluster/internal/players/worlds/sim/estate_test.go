package sim

import (
	"errors"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// The estate is a game of worlds in three versions. Its players move gold at random between all the places that their
// version has for it: in the world, in their saves, in timers and in transfers. Some handlers mint a coin and panic.

type (
	estateCore struct {
		Vault    int32 `show:"all"`
		Born     uint32
		Migrated [4]int // by version
		Lent     int    // timers that have gold
		Unknown  int    // outcomes of transfers
	}
	plot1 struct {
		ID   uint32
		Gold int32
	}
	plot2 struct {
		ID           uint32
		Gold, Buried int32
	}
	chest3 struct{ Gold int32 }

	estate1 struct {
		Core  estateCore `show:"all"`
		Plots []plot1
	}
	estate2 struct {
		Core  estateCore `show:"all"`
		Plots []plot2
		Bank  struct{ Counter int32 }
	}
	estate3 struct {
		Core  estateCore `show:"all"`
		Plots []plot2
		Bank  struct {
			Counter int32
			Safe    chest3
		}
	}

	heir1 struct{ Gold int32 }
	heir2 struct{ Gold, Pouch int32 }
	heir3 struct{ Gold, Pouch, Belt int32 }

	repayment struct{ Gold int32 } // from version 2 on
	curse     struct{}
)

func (m *estate1) pockets() []*int32 {
	m.Plots[0], m.Plots[1] = m.Plots[1], m.Plots[0]
	return []*int32{&m.Core.Vault, &m.Plots[0].Gold, &m.Plots[1].Gold}
}

func plotPockets(p []plot2) []*int32 {
	return []*int32{&p[0].Gold, &p[0].Buried, &p[1].Gold, &p[1].Buried}
}

func (m *estate2) pockets() []*int32 {
	return append(plotPockets(m.Plots), &m.Core.Vault, &m.Bank.Counter)
}

func (m *estate3) pockets() []*int32 {
	return append(plotPockets(m.Plots), &m.Core.Vault, &m.Bank.Counter, &m.Bank.Safe.Gold)
}

func (m *estate1) start()            { m.Plots = []plot1{{ID: 1}, {ID: 2}} }
func (m *estate2) start()            { m.Plots = []plot2{{ID: 1}, {ID: 2}} }
func (m *estate3) start()            { m.Plots = []plot2{{ID: 1}, {ID: 2}} }
func (m *estate1) core() *estateCore { return &m.Core }
func (m *estate2) core() *estateCore { return &m.Core }
func (m *estate3) core() *estateCore { return &m.Core }
func (h *heir1) pockets() []*int32   { return []*int32{&h.Gold} }
func (h *heir2) pockets() []*int32   { return []*int32{&h.Gold, &h.Pouch} }
func (h *heir3) pockets() []*int32   { return []*int32{&h.Gold, &h.Pouch, &h.Belt} }

func sumOf(pockets []*int32) (sum int32) {
	for _, p := range pockets {
		sum += *p
	}
	return sum
}

// estateAudit is what a world says of itself.
type estateAudit struct {
	Core    estateCore
	Gold    int32
	Version uint32
	Hz      int
}

var parcel = structs.Transfer[int32]{Name: "parcel"} // from version 2 on

var survey = structs.Method[struct{}, estateAudit]{Name: "survey"}

func estateVersion(version uint32) []game.Def {
	return []game.Def{[]func(uint32) game.Def{
		1: estateGame[estate1, heir1], 2: estateGame[estate2, heir2], 3: estateGame[estate3, heir3],
	}[version](version)}
}

func estateGame[S, H any, PS interface {
	*S
	pockets() []*int32
	start()
	core() *estateCore
}, PH interface {
	*H
	pockets() []*int32
}](version uint32) game.Def {
	type tick = structs.Tick
	lend := func(m *S, t *tick, from *int32, seconds float64) {
		*from, PS(m).core().Lent = *from-3, PS(m).core().Lent+1
		t.After(seconds, repayment{3})
	}
	fail := func(m *S) {
		PS(m).core().Vault++
		panic("a bug in a handler")
	}
	arrive := func(m *S, _ *tick, gold int32, _ game.Arrival) { PS(m).core().Vault += gold }
	refund := func(m *S, _ *tick, gold int32, r game.TransferResult) {
		if errors.Is(r.Err, game.ErrCallRefused) {
			PS(m).core().Vault += gold
		} else if r.Err != nil {
			PS(m).core().Unknown++
		}
	}
	act := func(m *S, t *tick, player uint32) {
		save, _ := structs.Saved[H](t, player)
		pockets := append(PS(m).pockets(), PH(&save).pockets()...)
		from, to := pockets[t.Rand.IntN(len(pockets))], pockets[t.Rand.IntN(len(pockets))]
		away, amount := game.Destination{Name: simtest.RealmNames[t.Rand.IntN(len(simtest.RealmNames))]},
			int32(1+t.Rand.IntN(9))
		switch n := t.Rand.IntN(6 * t.Hz); {
		case n < 12:
			*from -= amount
			*to += amount
		case n == 12:
			*from -= amount
			simtest.Caravan.Send(t, away, amount)
		case n == 13:
			*from -= amount
			simtest.Caravan.Send(t, away, amount, player)
		case n == 16 && version > 1:
			*from -= amount
			parcel.Send(t, away, amount)
		case n == 14:
			t.After(1, curse{})
		case n == 15 && version > 1:
			lend(m, t, from, 20)
		}
		_ = structs.SetSaved(t, player, save)
	}
	rules := structs.Rules[S]{
		Def: game.Def{Name: "realm", Version: version, Hz: 5 * int(version), Seats: 2 + int(version), SeatHold: 5,
			Exact: true, Saves: true, Worlds: true, Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *S, _ game.Setup) error {
			PS(m).start()
			*PS(m).core() = estateCore{Vault: simtest.RealmGold, Born: version}
			return nil
		},
		Step: func(m *S, t *tick) {
			for _, p := range t.Players {
				if p.Online {
					act(m, t, p.Number)
				}
			}
		},
		Leave: func(m *S, _ *tick, player uint32) {
			if player%3 == 0 {
				fail(m)
			}
		},
		Handlers: []structs.Handler[S]{
			structs.Timer(func(m *S, _ *tick, _ curse) { fail(m) }),
			structs.Arrival(simtest.Caravan, arrive), structs.Outcome(simtest.Caravan, refund),
			structs.Handle(survey, func(m *S, t *tick, _ struct{}) (estateAudit, error) {
				return estateAudit{*PS(m).core(), sumOf(PS(m).pockets()), version, t.Hz}, nil
			}),
		},
	}
	for v := uint32(2); v <= version; v++ {
		rules.Def.Loads = append(rules.Def.Loads, v-1)
		rules.Handlers = append(rules.Handlers, structs.Migration(v, func(m *S, t *tick, _ game.Migration) {
			PS(m).core().Migrated[v]++
			lend(m, t, &PS(m).core().Vault, 40)
		}))
	}
	if version > 1 {
		rules.Handlers = append(rules.Handlers, structs.Arrival(parcel, arrive), structs.Outcome(parcel, refund))
		rules.Handlers = append(rules.Handlers, structs.Timer(func(m *S, _ *tick, e repayment) {
			PS(m).core().Vault += e.Gold
			PS(m).core().Lent--
		}))
	}
	return rules.Game()
}
