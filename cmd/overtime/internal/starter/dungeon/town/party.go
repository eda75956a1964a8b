package town

import (
	"errors"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// foundParty makes a villager the only member of a new party. Its code is secret, and players could predict t.Rand.
func (v *Villager) foundParty(t *structs.Tick) {
	code := []byte("0123456789abcdefghijklmnopqrstuvwxyz")
	t.Shuffle(len(code), func(i, j int) { code[i], code[j] = code[j], code[i] })
	v.Party, v.PartyID = string(code[:8]), t.NewID()
}

func (m *Town) members(party string) (list []*Villager) {
	for _, v := range m.Villagers {
		if v.Party == party {
			list = append(list, v)
		}
	}
	return list
}

func (m *Town) joinParty(_ *structs.Tick, number uint32, party string) error {
	switch v, members := m.villager(number), m.members(party); {
	case v.Party == party:
	case len(members) == 0:
		return errors.New("that party is not in town")
	case len(members) >= hero.PartySize:
		return errors.New("that party is full")
	default:
		v.Party, v.PartyID = party, members[0].PartyID
	}
	return nil
}

func (m *Town) leaveParty(t *structs.Tick, number uint32, _ struct{}) error {
	m.villager(number).foundParty(t)
	return nil
}

// descend sends a party into its crypt, which is new unless members are below. Those who are offline can follow later.
func (m *Town) descend(t *structs.Tick, number uint32, _ struct{}) error {
	v := m.villager(number)
	if !v.Within(m.Gate, reach) {
		return errors.New("go to the gate first")
	}
	var players []uint32
	for _, member := range m.members(v.Party) {
		if t.Player(member.Number).Online && !member.Leaving {
			member.Leaving = true
			players = append(players, member.Number)
		}
	}
	if len(players) > 0 {
		hero.Descend.Send(t, game.Destination{Game: "crypt", Name: v.Party}, hero.Trip{Party: v.Party}, players...)
	}
	return nil
}

// descended gets the outcome. After a failure the party is still here, and can try again.
func (m *Town) descended(t *structs.Tick, _ hero.Trip, r game.TransferResult) {
	if r.Err == nil {
		return
	}
	t.Log("a party cannot descend", "err", r.Err)
	for _, number := range r.Players {
		if v := m.villager(number); v != nil {
			v.Leaving = false
			t.Send(game.Own(number), hero.Notice{Text: "The gate is stuck: " + r.Reason() + ". Try again."})
		}
	}
}

// returned runs after join for players who come back from the crypt.
func (m *Town) returned(t *structs.Tick, report hero.Report, a game.Arrival) {
	var names, ids []string
	for _, number := range a.Players {
		v := m.villager(number)
		if len(m.members(report.Party)) == 0 {
			v.Party = report.Party
		}
		_ = m.joinParty(t, number, report.Party) // if it has filled up meanwhile, they are on their own
		v.Point = m.freeSpot(t, m.Gate)
		names, ids = append(names, v.Name), append(ids, t.Player(number).ID)
	}
	news := " came back from floor " + strconv.Itoa(int(report.Floor))
	if report.Victory {
		m.Victories++
		news = " defeated the Lich!"
	}
	m.write(t, Line{Text: strings.Join(names, " and ") + news, about: ids})
}
