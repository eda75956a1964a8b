package game_test

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
)

func ExampleDef_Validate() {
	def := game.Def{Name: "chess", Version: 1, Hz: 500}
	fmt.Println(def.WithDefaults().Validate())
	// Output: game chess: Def.Hz is 500, must be 1 to 128
}

// A row's channel decides who receives it.
func ExampleRows_Put() {
	const kindCard = 0
	rows := game.NewRows([]game.Kind{kindCard: {Name: "card", Fields: []game.Field{{Name: "rank", Bits: 4}}}})

	rows.Put(game.Own(2), 11, kindCard)[0] = 12 // in player 2's hand
	rows.Put(game.All, 10, kindCard)[0] = 7     // on the table

	rows.Sort()
	for _, row := range rows.All() {
		fmt.Println(row.Channel, row.ID, rows.Values(row))
	}
	// Output:
	// All 10 [7]
	// Own(2) 11 [12]
}

// With interest management, a player receives the rows near their viewpoint.
func ExampleRows_PutAt() {
	const player, team, kindTree = 1, 0, 0
	rows := game.NewRows([]game.Kind{kindTree: {Name: "tree", Fields: []game.Field{{Name: "height", Bits: 8}}}})

	rows.Look(player, 0, 0)
	rows.PutAt(300, 400, 1, kindTree)[0] = 20
	rows.PutAt(5000, 0, 2, kindTree)[0] = 35

	rows.Sort()
	for _, row := range rows.All() {
		fmt.Println("tree", row.ID, rows.Sees(game.Interest{Cell: 800, Reach: 600}, player, team, row))
	}
	// Output:
	// tree 1 true
	// tree 2 false
}

// A copy of a generator continues with the same numbers, as a match does after a failover.
func ExampleRand() {
	owner := game.NewRand(7)
	standby := *owner
	fmt.Println(owner.Range(1, 6), owner.Range(1, 6), owner.Range(1, 6))
	fmt.Println(standby.Range(1, 6), standby.Range(1, 6), standby.Range(1, 6))
	// Output:
	// 3 4 1
	// 3 4 1
}

// This example moves 100 units towards a target, using only integers.
func ExampleAtan2() {
	const speed = 100
	heading := game.Atan2(500, 0)
	fmt.Println(speed*game.Cos(heading)/game.One, speed*game.Sin(heading)/game.One)
	// Output: 0 100
}

func ExampleMergeInputs() {
	const jump, fire = 1 << 0, 1 << 1
	in, _ := game.MergeInputs([]game.Input{
		{Buttons: jump, Axes: [game.NumAxes]int16{100}},
		{Buttons: fire, Axes: [game.NumAxes]int16{-50}},
	})
	fmt.Println(in.Buttons == jump|fire, in.Axes[0])
	// Output: true -50
}

func ExampleCutText() {
	fmt.Println(game.CutText("café", 4)) // é takes two bytes
	// Output: caf
}

func ExampleOnlySettings() {
	def := game.Def{
		PublicSettings: game.OnlySettings("size", "mode"),
	}
	fmt.Printf("%s\n", def.PublicSettings([]byte(`{"size":9,"solution":"giraffe"}`)))
	// Output: {"size":9}
}
