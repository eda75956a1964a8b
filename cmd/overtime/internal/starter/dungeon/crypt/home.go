package crypt

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// everybody returns the heroes to send home. Those who are offline stay: they may be playing elsewhere by now, and a
// seat in the town would take over their save.
func (m *Crypt) everybody() (players []uint32) {
	for _, h := range m.Heroes {
		if h.Online && !h.Leaving {
			players = append(players, h.Number)
		}
	}
	return players
}

// sendHome transfers players to their town.
func (m *Crypt) sendHome(t *structs.Tick, victory bool, players ...uint32) {
	if len(players) == 0 {
		return
	}
	for _, number := range players {
		h := m.hero(number)
		h.Leaving = true
		t.FinalScore(number, h.Score)
	}
	report := hero.Report{Party: m.Party, Floor: m.Floor, Victory: victory}
	hero.Return.Send(t, game.Destination{Game: "town", Name: m.Town}, report, players...)
}

// returned gets the outcome. After a failure the players are still here, and can flee.
func (m *Crypt) returned(t *structs.Tick, report hero.Report, r game.TransferResult) {
	if r.Err == nil {
		stays := func(h *Hero) bool { return !slices.Contains(r.Players, h.Number) }
		if report.Victory || !slices.ContainsFunc(m.Heroes, stays) {
			t.Finish(nil) // so that the party's next trip leads to a new crypt
		}
		return
	}
	t.Log("a party cannot go home", "err", r.Err)
	for _, number := range r.Players {
		if h := m.hero(number); h != nil {
			h.Leaving, h.Point = false, m.entrance
			t.Send(game.Own(number), hero.Notice{Text: "The way home is blocked: " + r.Reason() + ". Try again."})
		}
	}
}

func (m *Crypt) flee(t *structs.Tick, number uint32, _ struct{}) error {
	if m.hero(number).Leaving {
		return errors.New("you are on your way")
	}
	m.sendHome(t, false, number)
	return nil
}

// Defeat is the event of the timer that starts when the last active hero falls, leaves or loses the connection.
type Defeat struct{}

func (m *Crypt) checkDefeat(t *structs.Tick, seconds float64) {
	if !m.anybodyActive() {
		t.Cancel(m.defeat)
		m.defeat = t.After(seconds, Defeat{})
	}
}

func (m *Crypt) carryHome(t *structs.Tick, _ Defeat) {
	if m.anybodyActive() {
		return
	}
	fallen := m.everybody()
	for _, number := range fallen {
		t.Send(game.Own(number), hero.Notice{Text: "Defeated! The villagers carry you home."})
	}
	m.sendHome(t, false, fallen...)
}
