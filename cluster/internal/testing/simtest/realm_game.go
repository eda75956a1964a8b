package simtest

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Realm is a game of worlds, in which the players who are online move gold at random: between their saves and the
// world's vault, and from world to world, with or without going along.
type Realm struct {
	Vault             int32 `show:"all"`
	Name              string
	Arrived, Refunded int
	Unknown, Revivals int
}

// Purse is a save of the realm.
type Purse struct {
	Gold   int32
	Minted int32 // by routes, which is included in Gold
}

const RealmGold = 1000 // of each new world

var (
	RealmNames = []string{"north", "south", "east"}
	Caravan    = structs.Transfer[int32]{Name: "caravan"}
	Audit      = structs.Method[struct{}, Realm]{Name: "audit"}
	Endow      = structs.Method[int32, bool]{Name: "endow"}
	// Dispatch sends gold from the vault, with everybody who is there.
	Dispatch = structs.Method[game.Destination, bool]{Name: "dispatch"}
)

// RealmRules returns the game. With busy, players move gold in every tick.
func RealmRules(busy bool) structs.Rules[Realm] {
	type tick = structs.Tick
	act := func(m *Realm, t *tick, player uint32) {
		save, _ := structs.Saved[Purse](t, player)
		to := game.Destination{Name: RealmNames[t.Rand.IntN(len(RealmNames))]}
		amount := int32(1 + t.Rand.IntN(9))
		switch t.Rand.IntN(30) {
		case 0, 1, 2, 3:
			m.Vault, save.Gold = m.Vault-amount, save.Gold+amount
		case 4, 5:
			m.Vault, save.Gold = m.Vault+amount, save.Gold-amount
		case 6, 7:
			m.Vault -= amount
			Caravan.Send(t, to, amount)
		case 8:
			save.Gold -= amount
			Caravan.Send(t, to, amount, player)
		}
		if err := structs.SetSaved(t, player, save); err != nil {
			panic(err)
		}
	}
	return structs.Rules[Realm]{
		Def: game.Def{Name: "realm", Version: 1, Hz: 10, Seats: 3, SeatHold: 5, Exact: true, Saves: true, Worlds: true,
			Named: func(name string) ([]byte, error) {
				if strings.HasPrefix(name, "-") {
					return nil, errors.New("no such realm")
				}
				return nil, nil
			}},
		Start: func(m *Realm, s game.Setup) error { m.Vault, m.Name = RealmGold, s.Name; return nil },
		Step: func(m *Realm, t *tick) {
			if t.Revived {
				m.Revivals++
			}
			for _, p := range t.Players {
				if p.Online && busy {
					act(m, t, p.Number)
				}
			}
		},
		Handlers: []structs.Handler[Realm]{
			structs.Arrival(Caravan, func(m *Realm, _ *tick, gold int32, _ game.Arrival) {
				m.Vault, m.Arrived = m.Vault+gold, m.Arrived+1
			}),
			structs.Outcome(Caravan, func(m *Realm, _ *tick, gold int32, r game.TransferResult) {
				if errors.Is(r.Err, game.ErrCallRefused) {
					m.Vault, m.Refunded = m.Vault+gold, m.Refunded+1
				} else if r.Err != nil {
					m.Unknown++
				}
			}),
			structs.Handle(Audit, func(m *Realm, _ *tick, _ struct{}) (Realm, error) { return *m, nil }),
			structs.Handle(Endow, func(m *Realm, _ *tick, gold int32) (bool, error) {
				if m.Vault += gold; gold == 0 {
					panic("nothing")
				}
				return true, nil
			}),
			structs.Handle(Dispatch, func(m *Realm, t *tick, to game.Destination) (bool, error) {
				var players []uint32
				for _, p := range t.Players {
					players = append(players, p.Number)
				}
				m.Vault -= 100
				Caravan.Send(t, to, 100, players...)
				return true, nil
			}),
		},
	}
}

// Pay adds gold to the saves of all players of a match.
var Pay = structs.Method[int32, bool]{Name: "pay"}

// PaidRealm has the realm with the method pay, and a game of ordinary matches with the same saves.
func PaidRealm() (games []game.Def) {
	for _, name := range []string{"realm", "inn"} {
		rules := RealmRules(false)
		rules.Def.Name, rules.Def.SaveName, rules.Def.Worlds, rules.Def.SeatHold = name, "realm", name == "realm", 60
		handler := structs.Handle(Pay, func(_ *Realm, t *structs.Tick, gold int32) (bool, error) {
			for _, p := range t.Players {
				save, _ := structs.Saved[Purse](t, p.Number)
				save.Gold += gold
				_ = structs.SetSaved(t, p.Number, save)
			}
			return true, nil
		})
		rules.Handlers = append(rules.Handlers, handler)
		games = append(games, rules.Game())
	}
	return games
}
