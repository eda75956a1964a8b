package main

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/crypt"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/town"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// These also check that each game continues from the states of its earlier versions, which they keep in testdata.
func TestTown(t *testing.T) {
	gametest.CheckVersions(t, town.Game(), "testdata/town", gametest.Options{
		Strict: true, Name: town.Name, Dropped: []string{"Villager.descending"},
	})
}

func TestCrypt(t *testing.T) {
	gametest.CheckVersions(t, crypt.Game(), "testdata/crypt", gametest.Options{Strict: true, Players: hero.PartySize})
}

// A floor is read only when a party reaches it.
func TestFloors(t *testing.T) {
	for round := uint32(1); round <= crypt.Floors; round++ {
		if _, err := crypt.Game().New(game.Setup{Round: round}); err != nil {
			t.Error(err)
		}
	}
}

// world plays the town and its crypts together.
type world struct {
	*gametest.Cluster
	t    *testing.T
	town *gametest.Sim
	sent map[*gametest.Sim][]gametest.Message // during the calls of send
}

func newWorld(t *testing.T, players ...string) *world {
	w := &world{Cluster: gametest.NewCluster(town.Game(), crypt.Game()), t: t}
	w.sent = map[*gametest.Sim][]gametest.Message{}
	for _, id := range players {
		var err error
		if w.town, _, err = w.Enter(game.Destination{Name: town.Name}, game.Player{ID: id, Name: id}); err != nil {
			t.Fatal(err)
		}
	}
	w.Step()
	return w
}

// newParty returns a world whose players stand at the gate as one party.
func newParty(t *testing.T, players ...string) *world {
	w := newWorld(t, players...)
	m := w.state()
	for i, player := range players {
		m.Villagers[i].Point = m.Gate
		w.send(player, "joinParty", m.Villagers[0].Party)
	}
	return w
}

// descend sends ada's party into the crypt.
func (w *world) descend() (*gametest.Sim, *crypt.Crypt) {
	w.send("ada", "descend", struct{}{})
	sim, _ := w.Where("ada")
	return sim, structs.State[crypt.Crypt](sim.Match)
}

func (w *world) state() *town.Town { return structs.State[town.Town](w.town.Match) }

func (w *world) send(player, command string, argument any) {
	sim, number := w.Where(player)
	text, _ := json.Marshal(argument)
	sim.Command(number, append([]byte(command+" "), text...))
	for range 4 { // enough for a transfer
		w.Step()
		for _, match := range w.Matches {
			w.sent[match] = append(w.sent[match], match.Sent...)
		}
	}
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
	if w.told("ada", "You have received a sword") != 1 || w.told("bob", "ada has given you a sword") != 1 {
		t.Error("the sword has arrived without a word")
	}
}

func TestAPurchaseFollowsItsBuyer(t *testing.T) {
	w := newParty(t, "ada", "bob")
	m, armor := w.state(), hero.Item{Slot: hero.Armor, Tier: 1}
	m.Villagers[1].Point = m.Shop
	w.town.Command(1, []byte("descend"))
	w.town.Command(2, []byte(`buy {"item": {"slot": "armor", "tier": 1}, "price": 20}`))
	w.Step()
	slow := w.Grants // the parcel takes longer than the gate
	w.Grants = nil
	w.Run(4)
	w.Grants = slow
	w.Step()
	sim, _ := w.Where("bob")
	if bob := w.saved("bob"); sim == w.town || bob.Gold != 10 || !slices.Equal(bob.Bag, []hero.Item{armor}) {
		t.Fatalf("bob is in the %s with %+v", sim.Def.Name, bob)
	}
	if h := structs.State[crypt.Crypt](sim.Match).Heroes[1]; h.Health != 16 || h.MaxHealth != 16 {
		t.Errorf("bob has %d of %d health", h.Health, h.MaxHealth)
	}
}

func TestParcelsWaitForRoom(t *testing.T) {
	w := newWorld(t, "ada")
	ada, sword := w.state().Villagers[0], hero.Item{Slot: hero.Sword, Tier: 1}
	ada.Point, ada.Sheet.Bag = w.state().Shop, slices.Repeat([]hero.Item{sword}, hero.BagSize)
	parcel := game.Grant{Kind: hero.Parcel.Name, To: "ada", Data: []byte(`{"Slot": "armor", "Tier": 2}`)}
	w.Grants = slices.Repeat([]game.Grant{parcel}, 3)
	w.send("ada", "buy", w.state().Stock[0])
	if s := w.saved("ada"); s.Potions != 3 || s.Best(hero.Armor) != 0 {
		t.Errorf("with a full bag, ada has %+v", s)
	}
	w.send("ada", "sell", sword)
	if s := w.saved("ada"); len(w.Grants) != 2 || s.Best(hero.Armor) != 2 || len(s.Bag) != hero.BagSize {
		t.Errorf("after a sale, ada has %+v", s)
	}
}

func TestOneRewardADay(t *testing.T) {
	w := newParty(t, "ada")
	claim := func(want int32) {
		t.Helper()
		if w.send("ada", "claim", struct{}{}); w.saved("ada").Gold != want {
			t.Errorf("ada has %d gold, want %d", w.saved("ada").Gold, want)
		}
	}
	claim(55)
	w.descend()
	w.send("ada", "flee", struct{}{})
	midnight := w.Now().Next(game.Day, 0)
	w.SetTime(midnight - game.Second)
	claim(55)
	w.SetTime(midnight)
	claim(80)
	claim(80)
}

func TestAPartyComesHomeToAFullTown(t *testing.T) {
	party := []string{"ada", "bob", "cy", "dee"}
	w := newParty(t, party...)
	before := slices.Clone(w.state().Villagers)
	_, below := w.descend()
	for i, h := range below.Heroes {
		if h.Hue != before[i].Hue || h.Hue == before[(i+1)%len(party)].Hue {
			t.Errorf("%s has the hue %d in the crypt, and had %d", h.Name, h.Hue, before[i].Hue)
		}
	}
	for n := 0; ; n++ {
		if _, _, err := w.Enter(game.Destination{Name: town.Name}, game.Player{ID: strconv.Itoa(n)}); err != nil {
			break
		} else if n > 100 {
			t.Fatal("the town takes every newcomer")
		}
	}
	for _, player := range party {
		w.send(player, "flee", struct{}{})
	}
	home := w.state().Villagers[100:]
	if len(home) != len(party) {
		t.Fatalf("%d heroes are home", len(home))
	}
	for i, v := range home {
		crowded := slices.ContainsFunc(home[:i], func(other *town.Villager) bool { return v.Within(other.Point, 0.5) })
		if v.Hue != before[i].Hue || crowded {
			t.Errorf("%s is at %v with the hue %d", v.Name, v.Point, v.Hue)
		}
	}
}

func TestTheChatForgetsADeletedPlayer(t *testing.T) {
	w := newParty(t, "ada", "bob")
	w.send("ada", "say", "hello")
	w.send("bob", "say", "hi")
	w.descend()
	w.send("ada", "flee", struct{}{}) // which the town announces
	if _, err := w.town.Invoke(town.Forget.Name, []byte(`["ada's account", "ada"]`)); err != nil {
		t.Fatal(err)
	}
	if chat := w.state().Chat; len(chat) != 1 || chat[0].Name != "bob" {
		t.Errorf("the chat has %+v", chat)
	}
}

// newScatteredWorld returns a world with ada and bob in a crypt, and cy and dee in the town.
func newScatteredWorld(t *testing.T) *world {
	w := newWorld(t, "ada", "bob", "cy", "dee")
	m := w.state()
	m.Villagers[0].Point = m.Gate
	w.send("bob", "joinParty", m.Villagers[0].Party)
	w.descend()
	return w
}

// told counts the messages with a text that a player has been sent.
func (w *world) told(player, text string) (n int) {
	sim, number := w.Where(player)
	for _, m := range w.sent[sim] {
		if (m.To == game.All || m.To == game.Own(number)) && strings.Contains(string(m.Data), text) {
			n++
		}
	}
	return n
}

func TestTheTownAndItsCryptsShareTheChat(t *testing.T) {
	w := newScatteredWorld(t)
	w.send("ada", "say", "help")
	w.send("cy", "say", "coming")
	if chat := w.state().Chat; len(chat) != 2 || chat[0].Name != "ada" || chat[0].Text != "help" ||
		chat[0].Player != 0 || chat[1].Player != w.state().Villagers[0].Number {
		t.Errorf("the chat has %+v", chat)
	}
	if w.told("bob", "help") != 1 || w.told("bob", "coming") != 1 {
		t.Error("bob has not got each line once")
	}
}

func TestAWhisperReachesOnlyItsRecipient(t *testing.T) {
	for from, to := range map[string]string{"ada": "cy", "dee": "bob"} {
		w := newScatteredWorld(t)
		w.send(from, "whisper", hero.Whisper{To: to, Text: "psst"})
		for _, player := range []string{"ada", "bob", "cy", "dee"} {
			if n := w.told(player, "psst"); (n == 1) != (player == to) || n > 1 {
				t.Errorf("%s has got %d whispers from %s to %s", player, n, from, to)
			}
		}
		if chat := w.state().Chat; len(chat) > 0 {
			t.Errorf("the chat has %+v", chat)
		}
	}
}

func TestTheOnlineListHidesMatches(t *testing.T) {
	below := []cluster.OnlineMatch{{ID: "secret", Game: "crypt"}}
	page := cluster.OnlineList{Next: "bob", Players: []cluster.OnlinePlayer{
		{ID: "ada", Name: "Ada", Matches: below}, {ID: "bob", Name: "Bob", Matches: below},
	}}
	got, _ := json.Marshal(others(page, "ada"))
	if string(got) != `{"players":[{"id":"bob","name":"Bob","game":"crypt"}],"next":"bob"}` {
		t.Errorf("ada gets %s", got)
	}
}

func TestAnUnreadableSaveIsLeftAlone(t *testing.T) {
	w, key := newWorld(t), gametest.SaveKey{Name: hero.SaveName, Player: "ada"}
	w.Saves[key] = []byte(`{"Gold": "plenty"}`)
	if _, _, err := w.Enter(game.Destination{Name: town.Name}, game.Player{ID: "ada"}); err != nil {
		t.Fatal(err)
	}
	w.Run(3)
	if sim, _ := w.Where("ada"); sim != nil || string(w.Saves[key]) != `{"Gold": "plenty"}` {
		t.Errorf("ada has a seat, or the save %s", w.Saves[key])
	}
}

func TestTheTownIsTheOnlyWayIn(t *testing.T) {
	for action, want := range map[string]bool{"signin": true, "enter": true, "join": true,
		"quickplay": false, "room": false, "queue": false} {
		if err := admit(t.Context(), &cluster.Visit{Action: action, Game: "town"}); (err == nil) != want {
			t.Errorf("%s: %v", action, err)
		}
	}
	if admit(t.Context(), &cluster.Visit{Action: "enter", Game: "crypt"}) == nil {
		t.Error("a party's code leads into its crypt")
	}
}

func TestADeployUpdatesTheTown(t *testing.T) {
	old, deployed := newWorld(t, "ada"), newWorld(t)
	m := old.state()
	tiles, stock := slices.Clone(m.Tiles), slices.Clone(m.Stock)
	m.Tiles[0], m.Stock[0].Price, m.Villagers[0].Point = level.Stone, 1, level.Point{X: 0.5, Y: 0.5}

	deployed.town, _ = deployed.Match(game.Destination{Name: town.Name})
	if err := deployed.town.Match.Load(old.town.Match.Save(nil)); err != nil {
		t.Fatal(err)
	}
	deployed.Step()
	if m = deployed.state(); !slices.Equal(m.Tiles, tiles) || !slices.Equal(m.Stock, stock) {
		t.Errorf("the town still has its old map, or the stock %v", m.Stock)
	}
	if p := m.Villagers[0].Point; !m.At(p).Walkable() {
		t.Errorf("ada is stuck at %v", p)
	}
}

func TestOnePlayerCannotFloodTheChat(t *testing.T) {
	w := newWorld(t, "ada")
	for range 20 {
		w.town.Command(1, []byte(`say "spam"`))
	}
	w.Run(30)
	w.send("ada", "say", "sorry")
	if chat := w.state().Chat; len(chat) != 6 || chat[5].Text != "sorry" {
		t.Errorf("the chat has %+v", chat)
	}
}

func TestHeroesSlideAlongWalls(t *testing.T) {
	w := newWorld(t, "ada")
	m := w.state()
	for i := range m.Tiles {
		m.Tiles[i] = level.Stone
	}
	ada := m.Villagers[0]
	ada.Point = level.Point{X: float64(m.Width) - 0.301, Y: 1}
	for range 10 {
		w.town.Input(ada.Number, structs.Sample(hero.Input{X: 0.005, Y: 0.9})) // as with a finger
		w.Step()
	}
	if ada.Y < 2 {
		t.Errorf("ada sticks to the wall at %v", ada.Point)
	}
}

func TestDescendingTwiceIsHarmless(t *testing.T) {
	w := newParty(t, "ada", "bob")
	w.Refuse = func(*gametest.Sim, game.Transfer) error { return errors.New("full") }
	w.send("ada", "descend", struct{}{})
	w.Refuse, w.town.Logged = nil, nil
	w.town.Command(2, []byte("descend"))
	if _, m := w.descend(); len(m.Heroes) != 2 || len(w.town.Logged) > 0 {
		t.Errorf("the crypt has %d heroes, and the town has logged %q", len(m.Heroes), w.town.Logged)
	}
}

func TestAMemberFollowsIntoThePartysCrypt(t *testing.T) {
	w := newParty(t, "ada", "bob")
	first, m := w.descend()
	m.Heroes[1].Score = 70
	w.send("bob", "flee", struct{}{})
	w.send("bob", "descend", struct{}{})
	if sim, _ := w.Where("bob"); sim != first || m.Heroes[1].Score != 70 {
		t.Fatalf("ada's crypt has %+v", m.Heroes)
	}
	w.send("ada", "flee", struct{}{})
	w.send("bob", "flee", struct{}{})
	if second, m := w.descend(); second == first || len(m.Heroes) != 2 {
		t.Error("the party's next trip does not lead to a new crypt")
	}
}

func TestACryptIsClosedToStrangers(t *testing.T) {
	w := newParty(t, "ada", "bob")
	sim, _ := w.descend()
	w.send("bob", "flee", struct{}{})
	for who, want := range map[*game.Player]bool{{ID: "eve"}: false, {ID: "bob"}: true, {Spectator: true}: true} {
		if err := sim.Knock(game.Visitor{Player: *who}); (err == nil) != want {
			t.Errorf("%+v: %v", who, err)
		}
	}
}

func TestMonstersAreTougherForAParty(t *testing.T) {
	_, alone := newParty(t, "ada").descend()
	_, together := newParty(t, "ada", "bob").descend()
	if one, two := alone.Monsters[0].Health, together.Monsters[0].Health; two <= one {
		t.Errorf("a monster has %d health against one hero, and %d against two", one, two)
	}
}

func TestAFallenHeroIsNotLeftBehind(t *testing.T) {
	w := newParty(t, "ada", "bob")
	_, m := w.descend()
	m.Heroes[1].Health = 0
	m.Heroes[0].X++ // too far away to help
	w.send("ada", "flee", struct{}{})
	w.Run(4 * 30)
	if sim, _ := w.Where("bob"); sim != w.town {
		t.Error("bob is still in the crypt")
	}
}

func TestJoiningAgainNeitherHealsNorRevives(t *testing.T) {
	for _, health := range []int32{0, 2} {
		w := newParty(t, "ada", "bob")
		sim, m := w.descend()
		m.Monsters, m.Heroes[1].Health = nil, health
		m.Heroes[0].X += 3 // too far away to help
		sim.Leave(m.Heroes[1].Number)
		w.Step()
		sim.Join(game.Player{ID: "bob"})
		if w.Run(2); len(m.Heroes) != 2 || m.Heroes[1].Health != health {
			t.Errorf("bob has left with a health of %d, and the heroes are %+v", health, m.Heroes)
		}
	}
}

func TestAFallenHeroWaitsBrieflyForAnOfflineFriend(t *testing.T) {
	w := newParty(t, "ada", "bob")
	sim, m := w.descend()
	m.Heroes[1].Health = 0
	m.Heroes[0].X++ // too far away to help
	sim.Drop(m.Heroes[0].Number)
	w.Run(8 * 30)
	sim.Return(m.Heroes[0].Number)
	w.Step()
	sim.Drop(m.Heroes[0].Number) // the wait begins again
	w.Run(10 * 30)
	if at, _ := w.Where("bob"); at != sim {
		t.Error("bob has gone before ada could reload her page")
	}
	w.Run(6 * 30)
	if at, _ := w.Where("bob"); at != w.town {
		t.Error("bob is still in the crypt")
	}
}

// An offline player may be in another crypt by now. A seat in the town would take their save away from that crypt.
func TestOfflineHeroesAreNotSentHome(t *testing.T) {
	w := newParty(t, "ada", "bob")
	sim, m := w.descend()
	sim.Drop(m.Heroes[1].Number)
	m.Floor, m.Monsters, m.Heroes[0].Point = crypt.Floors, nil, stairs(m)
	w.Run(4)
	if in := w.state().Villagers; len(in) != 1 || in[0].Name != "ada" {
		t.Errorf("the town has %+v", in)
	}
	if next, _ := w.descend(); next == sim {
		t.Error("ada is back in the crypt that she has won")
	}
}

func TestTheLastStairsScoreOnce(t *testing.T) {
	w := newParty(t, "ada")
	_, m := w.descend()
	w.Refuse = func(*gametest.Sim, game.Transfer) error { return errors.New("the town is full") }
	for range 2 {
		m.Floor, m.Monsters, m.Heroes[0].Point = crypt.Floors, nil, stairs(m)
		w.Run(4)
	}
	if score := m.Heroes[0].Score; score != 100*crypt.Floors {
		t.Errorf("ada has %d points", score)
	}
}

func stairs(m *crypt.Crypt) level.Point { return center(&m.Map, slices.Index(m.Tiles, level.Stairs)) }

func center(m *level.Map, tile int) level.Point {
	return level.Point{X: float64(tile%int(m.Width)) + 0.5, Y: float64(tile/int(m.Width)) + 0.5}
}

// Two well-equipped heroes who never dodge get through all floors, and come home as one party.
func TestAPartyDefeatsTheLich(t *testing.T) {
	w := newParty(t, "ada", "bob")
	m := w.state()
	for i := range m.Villagers {
		v := m.Villagers[i]
		v.Point, v.Sheet.Gold = m.Shop, 1000
		for _, offer := range m.Stock[len(m.Stock)-2:] {
			w.send(v.Name, "buy", offer)
		}
	}
	m.Villagers[0].Point = m.Gate
	sim, _ := w.descend()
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
func fight(sim *gametest.Sim, m *crypt.Crypt, h *crypt.Hero) {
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
	x, y, _ := h.Toward(center(&m.Map, firstStep(&m.Map, cell(h.Point), goals)))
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
