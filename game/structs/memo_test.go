package structs_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

type cellar struct {
	Heroes  []cellarHero `show:"predict"`
	Barrels []barrel     `show:"all"`
	Signs   []string     `show:"all"`
	Tiles   []uint8      `show:"all"`
	Depths  []int64      `show:"all"`
}

type cellarHero struct {
	Number uint32 `show:"player"`
	Sum    int32  `show:"all"`
}

type barrel struct {
	ID     uint32 `show:"id"`
	Litres int32  `show:"all"`
	Hidden int32
}

// step makes the hero depend on all lists, and then spoils them.
func (c *cellar) step(*structs.Tick) {
	hero := &c.Heroes[0]
	for i := range c.Barrels {
		hero.Sum += int32(i)*c.Barrels[i].Litres + c.Barrels[i].Hidden
		c.Barrels[i].Litres, c.Barrels[i].Hidden = 3, 4
	}
	for i := range c.Tiles {
		hero.Sum += int32(i) * int32(c.Tiles[i])
		c.Tiles[i]++
	}
}

// editList changes, inserts or removes an element, or gives the list another length.
func editList[T any](random *rand.Rand, list *[]T, most int, fresh func() T) {
	switch at := random.IntN(len(*list) + 1); {
	case random.IntN(10) == 0:
		length := 1 + random.IntN(most)
		for *list = (*list)[:min(length, len(*list))]; len(*list) < length; {
			*list = append(*list, fresh())
		}
	case at == len(*list) || random.IntN(4) == 0:
		*list = slices.Insert(*list, at, fresh())
	case len(*list) > 1 && random.IntN(4) == 0:
		*list = slices.Delete(*list, at, at+1)
	default:
		(*list)[at] = fresh()
	}
}

// A match that has seen many states, and has played on from each, sees and predicts exactly the server's.
func TestSeeingLongListsAgain(t *testing.T) {
	def := structs.Rules[cellar]{Def: game.Def{Name: "cellar", Version: 1}, Step: (*cellar).step}.Game().WithDefaults()
	setup := game.Setup{Seed: 1, Hz: 30, Seats: 1}
	server, err := def.New(setup)
	if err != nil {
		t.Fatal(err)
	}
	client, _ := def.New(setup)
	player, _ := predict.New(def, setup)
	random, state, lastID := rand.New(rand.NewPCG(1, 2)), structs.State[cellar](server), uint32(0)
	state.Heroes = []cellarHero{{Number: 1}}
	for step := range 300 {
		editList(random, &state.Barrels, 100, func() barrel {
			lastID++
			return barrel{ID: lastID, Litres: random.Int32N(9)}
		})
		editList(random, &state.Signs, 2000, func() string { return fmt.Sprint(random.IntN(20)) })
		editList(random, &state.Tiles, 2000, func() uint8 { return uint8(random.IntN(9)) })
		editList(random, &state.Depths, 1000, random.Int64)
		rows := game.NewRows(def.Kinds) // which numbers the texts anew
		server.Rows(rows)
		seen := predict.State{Sight: game.Sight{Tick: 1, Me: 1, Texts: rows.TextOf}}
		for _, r := range rows.All() {
			row := game.SightRow{Channel: r.Channel, ID: r.ID, Kind: r.Kind, Values: rows.Values(r)}
			seen.Rows = append(seen.Rows, row)
		}
		slices.SortFunc(seen.Rows, func(a, b game.SightRow) int { return cmp.Compare(a.ID, b.ID) })

		client.(game.Seer).See(&seen.Sight)
		got := structs.State[cellar](client)
		if !reflect.DeepEqual(got, state) {
			t.Fatalf("step %d: the client sees %v, want %v", step, got, state)
		}
		got.step(nil)
		own := player.Play(&seen, 2, game.Input{})
		if len(own) != 1 || own[0].Is[len(own[0].Is)-1] != got.Heroes[0].Sum {
			t.Fatalf("step %d: predicted %v, want the sum %d", step, own, got.Heroes[0].Sum)
		}
	}
}

// revisedView is the rows of a tick as a view with revisions. It counts the texts that are looked up.
type revisedView struct {
	game.Sight
	contents []string // of each kind, in the last tick
	lookups  int
}

func (v *revisedView) Tick() uint32              { return 1 }
func (v *revisedView) Revisions() game.Revisions { return v.Sight.Revisions }

func (v *revisedView) Each(kind uint8, f func(uint32, []int32)) {
	v.Sight.Each(kind, func(id uint32, row, _ []int32) { f(id, row) })
}

// update takes the rows, and gives the revision to the kinds that have changed.
func (v *revisedView) update(rows *game.Rows, revision uint64) {
	v.Rows = nil
	for _, r := range rows.All() {
		v.Rows = append(v.Rows, game.SightRow{ID: r.ID, Kind: r.Kind, Values: rows.Values(r)})
	}
	slices.SortFunc(v.Rows, func(a, b game.SightRow) int { return cmp.Compare(a.ID, b.ID) })
	v.Texts = func(value int32) string { v.lookups++; return rows.TextOf(value) }
	for kind := range v.contents {
		var content []byte
		v.Each(uint8(kind), func(id uint32, row []int32) { content = fmt.Append(content, id, row) })
		if v.contents[kind] != string(content) {
			v.contents[kind], v.Sight.Revisions.Kinds[kind] = string(content), revision
		}
	}
}

type vault struct {
	Heroes []cellarHero `show:"predict"`
	Relics []relic      `show:"all"`
	Signs  []string     `show:"all"`
	Tiles  []uint8      `show:"all"`
}

type relic struct {
	ID     int32  `show:"id"`
	Name   string `show:"all"`
	Hidden int32
}

func (v *vault) spoil() {
	clear(v.Tiles)
	clear(v.Signs)
	for i := range v.Relics {
		v.Relics[i] = relic{1, "spoiled", 1}
	}
}

// With revisions, prediction and bots get the server's state although they modify theirs, a view that a bot keeps stays
// as it is, and only the texts of changed rows are looked up.
func TestReadingByRevisions(t *testing.T) {
	var botView *vault
	def := structs.Rules[vault]{
		Def: game.Def{Name: "vault", Version: 1},
		Bot: func(view *vault, _ *structs.Bot) { botView = view },
	}.Game().WithDefaults()
	setup := game.Setup{Seed: 1, Hz: 30, Seats: 1}
	server, err := def.New(setup)
	if err != nil {
		t.Fatal(err)
	}
	client, _ := def.New(setup)
	brain := def.Brain(game.BrainSetup{Hz: 30})
	random, state, lastID := rand.New(rand.NewPCG(3, 4)), structs.State[vault](server), int32(0)
	newRelic := func() relic {
		lastID++
		return relic{ID: lastID, Name: fmt.Sprint("relic ", random.IntN(500))}
	}
	state.Heroes, state.Signs, state.Tiles = []cellarHero{{Number: 1}}, []string{"a"}, []uint8{1}
	state.Relics = []relic{newRelic()}
	rows, view := game.NewRows(def.Kinds), &revisedView{contents: make([]string, len(def.Kinds))}
	view.Sight.Revisions = game.Revisions{Kinds: make([]uint64, len(def.Kinds)), Texts: 1}
	revision := uint64(1)
	publish := func() {
		revision++
		rows.Reset()
		server.Rows(rows)
		view.update(rows, revision)
	}
	read := func() {
		client.(game.Seer).See(&view.Sight)
		brain.Think(view, 1)
	}
	check := func() {
		t.Helper()
		kept, was := botView, fmt.Sprint(botView)
		read()
		got := structs.State[vault](client)
		if !reflect.DeepEqual(got, state) || !reflect.DeepEqual(botView, state) {
			t.Fatalf("revision %d: the client sees %v and the bot %v, want %v", revision, got, botView, state)
		}
		if fmt.Sprint(kept) != was {
			t.Fatalf("revision %d: the bot's last view has changed", revision)
		}
		got.spoil()
		botView.spoil()
	}
	for range 600 {
		switch random.IntN(6) {
		case 0, 1:
			editList(random, &state.Relics, 200, newRelic)
		case 2:
			i, j := random.IntN(len(state.Relics)), random.IntN(len(state.Relics))
			state.Relics[i], state.Relics[j] = state.Relics[j], state.Relics[i]
		case 3:
			editList(random, &state.Signs, 2000, func() string { return fmt.Sprint(random.IntN(20)) })
		case 4:
			editList(random, &state.Tiles, 4000, func() uint8 { return uint8(random.IntN(9)) })
		}
		if random.IntN(30) == 0 { // another node numbers the texts
			rows, view.Sight.Revisions.Texts = game.NewRows(def.Kinds), revision+1
		}
		publish()
		if texts := view.Texts; random.IntN(10) == 0 { // the texts come late
			view.Texts = nil
			read()
			view.Texts = texts
		}
		check()
	}

	for state.Signs = []string{""}; len(state.Relics) < 1000; {
		state.Relics = append(state.Relics, newRelic())
	}
	slices.SortFunc(state.Relics, func(a, b relic) int { return cmp.Compare(a.ID, b.ID) })
	publish()
	check()
	state.Relics, view.lookups = append(state.Relics[1:], newRelic()), 0
	publish()
	check()
	check()
	if view.lookups != 2 {
		t.Errorf("%d texts were looked up, want the new one once by each reader", view.lookups)
	}
}
