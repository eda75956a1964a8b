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
