package main

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/crypt"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/town"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func TestTown(t *testing.T) { gametest.Check(t, town.Game(), gametest.Options{Name: town.Name}) }
func TestCrypt(t *testing.T) {
	gametest.Check(t, crypt.Game(), gametest.Options{Players: hero.PartySize})
}

// world plays the town and its crypts together.
type world struct {
	*gametest.Cluster
	t    *testing.T
	town *gametest.Sim
}

func newWorld(t *testing.T, players ...string) *world {
	w := &world{Cluster: gametest.NewCluster(town.Game(), crypt.Game()), t: t}
	for _, id := range players {
		var err error
		if w.town, _, err = w.Enter(game.Destination{Name: town.Name}, game.Player{ID: id, Name: id}); err != nil {
			t.Fatal(err)
		}
	}
	w.Step()
	return w
}

func (w *world) state() *town.Town { return structs.State[town.Town](w.town.Match) }

func (w *world) send(player, command string, argument any) {
	sim, number := w.Where(player)
	text, _ := json.Marshal(argument)
	sim.Command(number, append([]byte(command+" "), text...))
	w.Run(4) // enough for a transfer
}

func (w *world) saved(player string) (s hero.Sheet) {
	if err := json.Unmarshal(w.Saves[gametest.SaveKey{Name: hero.SaveName, Player: player}], &s); err != nil {
		w.t.Fatal(err)
	}
	return s
}

func TestBuyAndGive(t *testing.T) {
	w := newWorld(t, "ada", "bob")
	m, sword := w.state(), hero.Item{Slot: hero.Sword, Tier: 1}
	m.Villagers[0].Point, m.Villagers[1].Point = m.Shop, m.Shop
	w.send("ada", "buy", town.Offer{Item: sword, Price: 1})
	w.send("ada", "buy", town.Offer{Item: sword, Price: sword.Price()})
	for range 2 {
		w.send("ada", "give", town.Gift{To: m.Villagers[1].Number, Item: sword})
	}
	if ada, bob := w.saved("ada"), w.saved("bob"); ada.Gold != 10 || len(ada.Bag) > 0 ||
		!slices.Equal(bob.Bag, []hero.Item{sword}) {
		t.Errorf("ada has %+v, and bob %+v", ada, bob)
	}
}

// Two well-equipped heroes who never dodge get through all floors, and come home as one party.
func TestAPartyDefeatsTheLich(t *testing.T) {
	w := newWorld(t, "ada", "bob")
	m := w.state()
	for i := range m.Villagers {
		v := &m.Villagers[i]
		v.Point, v.Sheet.Gold = m.Shop, 1000
		for _, offer := range m.Stock[len(m.Stock)-2:] {
			w.send(v.Name, "buy", offer)
		}
	}
	m.Villagers[0].Point = m.Gate
	w.send("bob", "joinParty", m.Villagers[0].Party)
	w.send("ada", "descend", struct{}{})
	sim, _ := w.Where("bob")
	ticks := 0
	for ; m.Victories == 0 && ticks < 20*60*30 && len(m.Villagers) == 0; ticks++ {
		state := structs.State[crypt.Crypt](sim.Match)
		for _, h := range state.Heroes {
			fight(sim, state, h)
		}
		w.Step()
	}
	t.Logf("after %d s: %s; ada has %+v", ticks/30, m.Chat[0].Text, w.saved("ada"))
	if m.Victories != 1 || len(m.Villagers) != 2 || m.Villagers[0].Party != m.Villagers[1].Party {
		t.Errorf("the town has %d victories, and %+v", m.Victories, m.Villagers)
	}
}

// fight steers a hero to the nearest fallen friend, monster or gold, and in the end to the stairs.
func fight(sim *gametest.Sim, m *crypt.Crypt, h crypt.Hero) {
	goals := map[int]bool{}
	cell := func(p level.Point) int { return int(p.Y)*int(m.Width) + int(p.X) }
	for _, e := range m.Monsters {
		goals[cell(e.Point)] = true
	}
	for _, l := range m.Loot {
		goals[cell(l.Point)] = goals[cell(l.Point)] || l.Kind == crypt.Gold || l.Kind == crypt.Chest
	}
	for _, friend := range m.Heroes {
		goals[cell(friend.Point)] = goals[cell(friend.Point)] || friend.Health == 0
	}
	goals[slices.Index(m.Tiles, level.Stairs)] = len(m.Monsters) == 0
	next := firstStep(&m.Map, cell(h.Point), goals)
	x, y, _ := h.Toward(level.Point{X: float64(next%int(m.Width)) + 0.5, Y: float64(next/int(m.Width)) + 0.5})
	sim.Input(h.Number, structs.Sample(hero.Input{X: x, Y: y, Attack: true}))
	if h.Health > 0 && h.Health < h.MaxHealth/3 && h.Sheet.Potions > 0 {
		sim.Command(h.Number, []byte("drink"))
	}
}

// firstStep returns the neighbor of a tile on the shortest way to a goal.
func firstStep(m *level.Map, from int, goals map[int]bool) int {
	first := map[int]int{from: from}
	for queue := []int{from}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		if goals[at] {
			return first[at]
		}
		for _, next := range []int{at - 1, at + 1, at - int(m.Width), at + int(m.Width)} {
			if _, seen := first[next]; !seen && m.Tiles[next].Walkable() {
				if first[next] = first[at]; at == from {
					first[next] = next
				}
				queue = append(queue, next)
			}
		}
	}
	return from
}
