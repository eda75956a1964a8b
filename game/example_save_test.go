package game_test

import (
	"fmt"
	"log"

	"github.com/overtime-server/overtime/game/structs"
)

// maze is the state of a game on rows.
type maze struct {
	Walls []int32
	steps int32
}

func (m *maze) Save(b []byte) []byte { return structs.Save(b, m) }
func (m *maze) Load(b []byte) error  { return structs.Load(b, m) }

// A game on rows with a large state saves it with the binary encoder of package structs.
func ExampleMatch_binarySave() {
	owner, standby := maze{Walls: []int32{3, 5}, steps: 7}, maze{}
	if err := standby.Load(owner.Save(nil)); err != nil {
		log.Fatal(err)
	}
	fmt.Println(standby)
	// Output: {[3 5] 7}
}
