package main

import (
	"fmt"
	"math/rand/v2"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	benchFrames   = 300
	tilesPerRow   = 22                                            // as a game written with structs packs a []int32
	tileRows      = 256 * ((256 + tilesPerRow - 1) / tilesPerRow) // of a 256 x 256 map
	firstMovingID = 1 << 20
	firstTileID   = 1 << 21
)

// shape describes a match. Moving and resting things are of one kind, which is the harder case for a client.
type shape struct {
	moving, resting int
	replaced        int // resting things that are removed in every tick, and inserted elsewhere
	tileRows        int
}

func benchTraces() map[string][]step {
	return map[string][]step{
		"1-16-moving":                        shape{moving: 16}.trace(),
		"2-100-moving-2000-resting":          shape{moving: 100, resting: 2000}.trace(),
		"3-100-moving-20000-resting":         shape{moving: 100, resting: 20000}.trace(),
		"4-16-moving-256x256-tiles":          shape{moving: 16, tileRows: tileRows}.trace(),
		"5-16-moving-20000-with-10-replaced": shape{moving: 16, resting: 20000, replaced: 10}.trace(),
	}
}

func benchKinds() []game.Kind {
	tiles := game.Kind{Name: "tiles"}
	for i := range tilesPerRow {
		tiles.Fields = append(tiles.Fields, game.Field{Name: fmt.Sprint("value", i), Bits: 8})
	}
	thing := game.Kind{Name: "thing", Fields: []game.Field{
		{Name: "n", Bits: 8}, {Name: "x", Bits: 20, Linear: true}, {Name: "y", Bits: 20, Linear: true},
	}}
	return []game.Kind{thing, tiles}
}

// trace plays the match. One resting thing and three tiles change per second.
func (m shape) trace() []step {
	s, random := newServer(benchKinds(), 1), rand.New(rand.NewPCG(1, 0))
	resting := make([]struct{ n, odd int32 }, m.resting)
	tiles := make([][tilesPerRow]int32, m.tileRows)
	for frame := range int32(benchFrames) {
		s.begin()
		if frame == 0 {
			s.welcome()
		}
		if frame%hz == 0 && m.resting > 0 {
			resting[random.IntN(m.resting)].n++
		}
		if frame%(hz/3) == 0 && m.tileRows > 0 {
			tiles[random.IntN(m.tileRows)][random.IntN(tilesPerRow)]++
		}
		for range m.replaced {
			resting[random.IntN(m.resting)].odd ^= 1
		}
		for i, r := range resting {
			s.rows.Add(game.All, uint32(2*i)+uint32(r.odd), 0, r.n, int32(i), int32(i))
		}
		for i := range tiles {
			s.rows.Add(game.All, firstTileID+uint32(i), 1, tiles[i][:]...)
		}
		for i := range int32(m.moving) {
			n := player * ((i + 1) / int32(m.moving)) // the last one is the player's
			s.rows.Add(game.All, firstMovingID+uint32(i), 0, n, 3*frame+(frame+i)/10, 2*frame+i)
		}
		s.rows.Add(game.Own(player), loop.AckID, uint8(len(s.kinds)-1), frame, frame, 0, 0, 0, 0)
		s.build()
		for _, c := range channels {
			s.sendFrame(c)
		}
	}
	return s.steps
}
