package structs_test

import (
	"fmt"

	"github.com/overtime-server/overtime/game/structs"
)

type Forest struct {
	Trees structs.Collection[uint32, Tree] `show:"all"`
}

type Tree struct {
	ID   uint32 `show:"id"`
	X, Y int32  `show:"all"`
	Wood int32  `show:"all"`
}

func (f *Forest) chop(id uint32) {
	f.Trees.Update(id, func(tree *Tree) {
		if tree.Wood--; tree.Wood == 0 {
			f.Trees.Delete(id)
		}
	})
}

func ExampleCollection() {
	var f Forest
	f.Trees.Set(7, Tree{ID: 7, Wood: 3})
	f.Trees.Set(4, Tree{ID: 4, Wood: 1})
	f.Trees.Set(2, Tree{ID: 2, Wood: 5})
	f.chop(4)
	f.chop(7)
	for id, tree := range f.Trees.All() {
		fmt.Println(id, tree.Wood)
	}
	// Output:
	// 2 5
	// 7 2
}
