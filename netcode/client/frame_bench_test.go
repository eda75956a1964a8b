package client

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// This file also compiles in version 0.3, for comparison. netcode/web/bench has the same shapes.

// frameShape is a state that BenchmarkShapes plays.
type frameShape struct {
	name                   string
	monsters, props, tiles int
	churn                  int  // props that are removed in each tick, and that are added
	near                   bool // props enter at any place of the list, and not at its end
}

const (
	monsterKind = iota
	propKind
	tilesKind
	tilesPerRow = 23
)

func frameKinds() []game.Kind {
	kinds := []game.Kind{{Name: "monster"}, {Name: "prop"}, {Name: "tiles"}}
	for k, fields := range []int{5, 6, 1 + tilesPerRow} {
		for i := range fields {
			f := game.Field{Name: fmt.Sprint("f", i), Bits: 32, Signed: true, Linear: k == monsterKind && i < 2}
			kinds[k].Fields = append(kinds[k].Fields, f)
		}
	}
	return kinds
}

// record returns a keyframe and the deltas after it.
func (s frameShape) record(b *testing.B, ticks int) (frames [][]byte) {
	kinds, random := frameKinds(), rand.New(rand.NewPCG(1, 1))
	tables, err := delta.NewTables(kinds)
	if err != nil {
		b.Fatal(err)
	}
	world := map[uint32][]int32{}
	put := func(kind, key int) uint32 {
		id := uint32(kind<<26 + key + 1)
		world[id] = make([]int32, len(kinds[kind].Fields))
		for i := range world[id] {
			world[id][i] = random.Int32N(100)
		}
		return id
	}
	props, speeds := make([]uint32, s.props), make([][2]int32, s.monsters)
	for i := range props {
		props[i] = put(propKind, 10*i)
	}
	for i := range speeds {
		put(monsterKind, i)
		speeds[i] = [2]int32{20, 20}
	}
	for i := 0; i*tilesPerRow < s.tiles; i++ {
		put(tilesKind, i)
	}
	ring, rows, ids := delta.NewRing(tables, game.All, 2), game.NewRows(kinds), slices.Sorted(maps.Keys(world))
	var encoder delta.Encoder
	for tick := uint32(1); len(frames) <= ticks; tick++ {
		for i := range speeds {
			if random.IntN(30) == 0 {
				speeds[i] = [2]int32{random.Int32N(101) - 50, random.Int32N(101) - 50}
			}
			world[uint32(i+1)][0] += speeds[i][0]
			world[uint32(i+1)][1] += speeds[i][1]
		}
		if s.props > 0 && tick%30 == 0 {
			world[props[random.IntN(s.props)]][5]--
		}
		if s.tiles > 0 && tick%10 == 0 {
			put(tilesKind, random.IntN(s.tiles/tilesPerRow))
		}
		for n := range s.churn {
			at, key := random.IntN(s.props), 10*s.props+int(tick)*s.churn+n
			delete(world, props[at])
			for found := !s.near; !found; found = world[uint32(propKind<<26+key+1)] == nil {
				key = random.IntN(10 * s.props)
			}
			props[at] = put(propKind, key)
		}
		if s.churn > 0 {
			ids = slices.Sorted(maps.Keys(world))
		}
		rows.Reset()
		for _, id := range ids {
			copy(rows.Put(game.All, id, uint8(id>>26)), world[id])
		}
		rows.Sort()
		now := ring.Add(tick, tick, rows.All(), rows)
		frames = append(frames, bytes.Clone(encoder.Encode(ring.At(tick-1), now, delta.Options{})))
	}
	return frames
}

// BenchmarkShapes measures one state frame: decoding it, and also drawing it twice in a Session.
func BenchmarkShapes(b *testing.B) {
	for _, shape := range []frameShape{
		{name: "arena", monsters: 16},
		{name: "objects", monsters: 100, props: 20_000},
		{name: "tiles", monsters: 1, tiles: 256 * 256},
		{name: "churn", monsters: 1, props: 2000, churn: 2},
		{name: "near", monsters: 100, props: 2000, churn: 4, near: true},
	} {
		b.Run(shape.name, func(b *testing.B) {
			frames := shape.record(b, 300)
			b.Run("decode", func(b *testing.B) { playFrames(b, frames, false) })
			b.Run("session", func(b *testing.B) { playFrames(b, frames, true) })
		})
	}
}

// playFrames applies b.N deltas. When they are used up, it starts again with the keyframe, which is not measured.
func playFrames(b *testing.B, frames [][]byte, draw bool) {
	w := schema.Welcome{Match: "m", Hz: 30, Every: 1, Kinds: delta.KindsToWire(frameKinds())}
	state, err := delta.NewState(frameKinds(), 1)
	if err != nil {
		b.Fatal(err)
	}
	c, err := New(Config{URL: "ws://127.0.0.1/v1/play", Token: "token", Handler: Nop{}})
	if err != nil {
		b.Fatal(err)
	}
	c.state, c.welcome, c.link = state, w, &link{}
	s := &Session{client: c}
	s.picture.start(&w)
	play := func(i int) {
		m, err := schema.VerifyServer(frames[i])
		if err == nil {
			_, err = state.Apply(&m)
		}
		if err != nil {
			b.Fatal(err)
		}
		if !draw {
			return
		}
		(*feeder)(s).Frame(c, state.Tick())
		now := time.Duration(i) * time.Second / 30 // in place of Update, which reads the real clock
		s.picture.push(s.next.states[0].state, now)
		s.next.states = nil
		for half := range time.Duration(2) {
			s.picture.pass(now + half*time.Second/60)
			for _, k := range w.Kinds {
				s.Rows(k.Name)
			}
		}
	}
	b.ResetTimer()
	for n := range b.N {
		i := n % (len(frames) - 1)
		if i == 0 {
			b.StopTimer()
			play(0)
			b.StartTimer()
		}
		play(i + 1)
	}
}
