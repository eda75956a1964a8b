package statediff

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

type thing struct {
	X, Y uint32
	Name string
}

type bag struct {
	Items structs.Collection[int, uint32]
}

type world struct {
	Log    []uint32
	Things structs.Collection[int, thing]
	Drops  structs.Collection[int, uint32]
	Bags   []bag
	Tail   uint32 `show:"all"`
}

// played steps a world, and keeps the state before its last tick.
type played struct {
	core   *loop.Core
	before loop.State
}

func play(t testing.TB, things int, step func(*world, *structs.Tick)) *played {
	def := structs.Rules[world]{
		Def: game.Def{Name: "world", Version: 1, Unattended: true},
		Step: func(w *world, t *structs.Tick) {
			for i := 0; t.N == 1 && i < things; i++ {
				w.Things.Set(2*i, thing{uint32(t.Rand.IntN(1 << 30)), uint32(t.Rand.IntN(1 << 30)), fmt.Sprint(i)})
			}
			step(w, t)
		},
	}.Game()
	core, err := loop.NewCore(def, journal.Header{
		Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30, Every: 1, Seats: 1, Format: journal.Latest(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return &played{core: core}
}

func (p *played) step(t testing.TB) {
	p.before.Set(p.core.State())
	if err := p.core.Apply(&journal.Record{Tick: p.core.Tick() + 1}); err != nil {
		t.Fatal(err)
	}
}

// diffs returns the bytes of the largest difference after the first tick, each of which must lead to the state.
func (p *played) diffs(t *testing.T, ticks int) (largest int) {
	var d Differ
	held := bytes.Clone(p.core.Save())
	for tick := range ticks {
		p.step(t)
		diff := d.AppendState(nil, &p.before, p.core.State())
		var err error
		if held, err = Apply(nil, held, diff, journal.MaxState); err != nil || loop.StateHash(held) != p.core.Hash() {
			t.Fatalf("tick %d: another state, or %v", tick, err)
		}
		if tick%7 < 2 && !bytes.Equal(held, p.core.Save()) { // only sometimes, since it keeps those bytes
			t.Fatalf("tick %d: other bytes", tick)
		}
		if tick > 0 {
			largest = max(largest, len(diff))
		}
	}
	return largest
}

// queueOfBags returns a step that drops the first of some bags, and adds one.
func queueOfBags(bags, items int) func(*world, *structs.Tick) {
	return func(w *world, t *structs.Tick) {
		for w.Bags = w.Bags[min(1, len(w.Bags)):]; len(w.Bags) < bags; {
			var b bag
			for range items {
				b.Items.Set(t.Rand.IntN(1<<30), uint32(t.Rand.IntN(1<<30)))
			}
			w.Bags = append(w.Bags, b)
		}
	}
}

func TestAnEmptyCollectionLeavesTheOthersShared(t *testing.T) {
	p := play(t, 2000, func(w *world, t *structs.Tick) {
		w.Drops.Clear()
		if t.N%2 == 0 {
			w.Drops.Set(1, t.N)
		}
	})
	p.step(t)
	for range 4 {
		p.step(t)
		encoded := 0
		p.core.State().Compare(&p.before, func(part loop.StatePart) { encoded += len(part.Old) + len(part.New) })
		if size := p.before.Len(); encoded > size/10 {
			t.Errorf("%d of %d bytes are compared", encoded, size)
		}
	}
}

func TestDifferencesOfCollectionsAreSmall(t *testing.T) {
	for name, step := range map[string]func(*world, *structs.Tick){
		"resting": func(w *world, t *structs.Tick) { w.Tail = t.N },
		"changed": func(w *world, t *structs.Tick) { w.Things.Update(2*t.Rand.IntN(300), func(x *thing) { x.X++ }) },
		"growing": func(w *world, t *structs.Tick) { // pages of all levels split
			for i := range 4 {
				w.Things.Set(int(t.N)*4+i+1000, thing{X: t.N})
			}
			w.Things.Set(2*t.Rand.IntN(300)+1, thing{Y: t.N})
		},
		"shrinking": func(w *world, t *structs.Tick) { w.Things.Delete(2 * (int(t.N) * 7 % 300)) },
		"another comes and goes": func(w *world, t *structs.Tick) {
			w.Drops.Clear()
			if t.N%3 > 0 {
				w.Drops.Set(1, t.N)
			}
		},
		"moved by a list": func(w *world, t *structs.Tick) { w.Log = append(w.Log[:t.Rand.IntN(len(w.Log)+1)], t.N) },
		"some in a queue": queueOfBags(8, 30),
		"many in a queue": queueOfBags(40, 8),
	} {
		t.Run(name, func(t *testing.T) {
			if largest := play(t, 300, step).diffs(t, 800); largest > 700 {
				t.Errorf("a difference has %d bytes", largest)
			}
		})
	}
}

func TestDifferencesFollowAnyChange(t *testing.T) {
	play(t, 500, func(w *world, t *structs.Tick) {
		for range t.Rand.IntN(1 << t.Rand.IntN(9)) {
			switch key := t.Rand.IntN(2000); t.Rand.IntN(5) {
			case 0, 1:
				w.Things.Set(key, thing{X: t.N, Name: "abcdefgh"[:key%9]})
			case 2, 3:
				w.Things.Delete(key)
			default:
				w.Drops.Set(key%50, t.N)
			}
		}
		switch t.Rand.IntN(60) {
		case 0:
			w.Things.Clear()
		case 1, 2:
			w.Drops.Clear()
		case 3, 4:
			w.Bags = append(w.Bags, bag{w.Drops})
		case 5, 6:
			w.Bags = w.Bags[min(1, len(w.Bags)):]
		}
	}).diffs(t, 2000)
}

// BenchmarkCollection measures a tick and its difference, in which one of many things changes.
func BenchmarkCollection(b *testing.B) {
	for _, things := range []int{2000, 200_000} {
		b.Run(fmt.Sprint(things), func(b *testing.B) {
			p := play(b, things, func(w *world, t *structs.Tick) {
				w.Things.Update(2*t.Rand.IntN(things), func(x *thing) { x.X++ })
			})
			p.step(b)
			var d Differ
			var diff []byte
			for b.Loop() {
				p.step(b)
				diff = d.AppendState(diff[:0], &p.before, p.core.State())
			}
		})
	}
}
