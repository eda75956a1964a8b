//go:build collections

package main

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// These are worlds of world.go with their objects in a collection.

type objects = structs.Collection[uint32, object]

type collectionWorld struct {
	actors  `show:"all"`
	Objects objects `show:"all"`
}

type nearCollectionWorld struct {
	actors  `show:"all"`
	Objects objects `show:"near"`
}

func init() {
	resting := func(n int) func(*collectionWorld, *structs.Tick) {
		return func(w *collectionWorld, t *structs.Tick) { restIn(&w.Objects, n, t) }
	}
	worlds = append(worlds,
		world("2k-collection", 100, game.Interest{}, resting(2000)),
		world("20k-collection", 100, game.Interest{}, resting(20000)),
		world("near-collection", 100, nearby, func(w *nearCollectionWorld, t *structs.Tick) {
			restIn(&w.Objects, 20000, t)
		}),
		world("churn-collection", 100, game.Interest{}, func(w *collectionWorld, t *structs.Tick) {
			restIn(&w.Objects, 20000, t) // replaces the two of the last tick
			for range 2 {
				w.Objects.Delete(anyKey(&w.Objects, t))
			}
		}))
}

// restIn is rest for a collection.
func restIn(c *objects, n int, t *structs.Tick) {
	for c.Len() < n {
		o := newObject(t)
		c.Set(o.ID, o)
	}
	if t.N%hz == 0 {
		c.Update(anyKey(c, t), func(o *object) { o.HP-- })
	}
}

func anyKey(c *objects, t *structs.Tick) uint32 {
	for id := range c.From(uint32(t.Rand.IntN(c.Len()))) {
		return id
	}
	return 0
}
