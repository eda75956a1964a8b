package level

import (
	"encoding/binary"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

const dt = 1.0 / 60

var walker = Walker{Capsule{Radius: 0.4, Height: 1.8}, 0.35, 0.7}

// tick moves a body as a game does, with rounding.
func tick(w World, b Body, wish Vec, jump bool) Body {
	if b.Velocity.X, b.Velocity.Z = wish.X, wish.Z; jump && b.Grounded {
		b.Velocity.Y, b.Grounded = 7, false
	}
	b.Velocity.Y -= 20 * dt
	b = walker.Move(w, b, dt)
	for _, v := range []*float64{&b.Position.X, &b.Position.Y, &b.Position.Z, &b.Velocity.Y} {
		*v = math.Round(*v*1000) / 1000
	}
	return b
}

func random(r *rand.Rand, size float64) Vec {
	return Vec{float64(r.IntN(2001) - 1000), float64(r.IntN(2001) - 1000), float64(r.IntN(2001) - 1000)}.
		Scale(size / 1000)
}

// clutter returns a closed room with boxes and loose triangles at all angles. Its upper part is empty.
func clutter(r *rand.Rand) []Triangle {
	all := Box(Vec{Y: 6}, Vec{12, 12, 12})
	for range 12 {
		c := random(r, 6).Flat()
		all = append(all, Triangle{c.Add(random(r, 3)), c.Add(random(r, 3)), c.Add(random(r, 3))})
		all = append(all, Box(random(r, 6).Flat(), random(r, 1).Add(Vec{1.01, 1.01, 1.01}))...)
	}
	return all
}

func wander(seed uint64, visit func(w World, from, to Body)) {
	r := rand.New(rand.NewPCG(seed, 1))
	w, b, wish := World{{Mesh: NewMesh(clutter(r))}}, Body{Position: Vec{Y: 8}}, Vec{}
	for range 1200 {
		if r.IntN(40) == 0 {
			wish = random(r, []float64{1, 6, 6, 300}[r.IntN(4)])
		}
		next := tick(w, b, wish, r.IntN(30) == 0)
		visit(w, b, next)
		b = next
	}
}

func TestNobodyFallsThrough(t *testing.T) {
	for seed := range uint64(100) {
		wander(seed, func(w World, from, to Body) {
			p := to.Position
			if !(p.Y >= 0 && max(math.Abs(p.X), math.Abs(p.Z)) <= 5.6) || w.Overlap(walker.Capsule, p).Len() > skin {
				t.Fatalf("seed %d: from %v to %v, which overlaps by %v", seed, from, to, w.Overlap(walker.Capsule, p))
			}
		})
	}
}

func TestNobodySticks(t *testing.T) {
	for seed := range uint64(100) {
		ticks := 0
		wander(seed, func(w World, _, b Body) {
			if ticks++; ticks%20 == 0 && !canLeave(w, b) {
				t.Fatalf("seed %d: stuck at %v", seed, b)
			}
		})
	}
}

func canLeave(w World, start Body) bool {
	for way := range 32 {
		sin, cos := math.Sincos(float64(way) * math.Pi / 8)
		for i, b := 0, start; i < 60; i++ {
			if b = tick(w, b, Vec{X: 6 * sin, Z: 6 * cos}, way >= 16); b.Position.Sub(start.Position).Len() > 0.5 {
				return true
			}
		}
	}
	return false
}

func TestWalksOverStairsAndRampsButNotUpWalls(t *testing.T) {
	ramp := func(rise float64) []Triangle { return []Triangle{{{1, 0, -50}, {1, 0, 50}, {21, 20 * rise, 0}}} }
	stairs := func(rise float64) (all []Triangle) {
		for i := 1.0; i < 30; i++ {
			all = append(all, Box(Vec{X: 10.5 + i/2}, Vec{20, 2 * i * rise, 50})...)
		}
		return all
	}
	for name, c := range map[string]struct {
		obstacle []Triangle
		climbs   bool
	}{
		"gentle ramp": {ramp(0.3), true}, "ramp of 44 degrees": {ramp(0.96), true}, "cliff": {ramp(1.3), false},
		"low stairs": {stairs(0.15), true}, "high stairs": {stairs(0.33), true}, "crates": {stairs(0.5), false},
	} {
		for _, speed := range []float64{1, 6} {
			w := World{{Mesh: NewMesh(append(Box(Vec{Y: -1}, Vec{99, 2, 99}), c.obstacle...))}}
			b := Body{Position: Vec{Y: skin}, Grounded: true}
			for _, way := range []float64{speed, -speed} {
				for range int(360 / speed) {
					if b = tick(w, b, Vec{X: way, Z: way / 2}, false); !b.Grounded {
						t.Fatalf("%s at %v m/s: has left the ground at %v", name, way, b.Position)
					}
				}
				if p := b.Position; way > 0 && (p.Z < 2.8 || c.climbs && p.X < 5.7 || !c.climbs && p.Y > 0.1) {
					t.Errorf("%s at %v m/s: has come to %v", name, speed, p)
				}
			}
		}
	}
}

func TestRaycastFindsTheNearestTriangle(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	all := slices.Concat(clutter(r), clutter(r), []Triangle{{}})
	w := World{{Mesh: NewMesh(all)}, {Mesh: NewMesh(nil)}}
	for i := range 5000 {
		from, way, want := random(r, 7), random(r, 9), 1.0
		if i%2 == 0 {
			way = Vec{Y: way.Y}
		}
		for _, triangle := range all {
			if f := triangle.pierce(from, way); f >= 0 {
				want = min(want, f)
			}
		}
		if hit, _ := w.Raycast(from, from.Add(way)); math.Abs(hit.Fraction-want) > 1e-9 {
			t.Fatalf("from %v along %v: got %v, want %v", from, way, hit.Fraction, want)
		}
	}
}

// The hash is the same on amd64, arm64 and WebAssembly. It is also that of the collision in v0.6.0's shooter template.
// Games replay their recordings with this package, so a change needs a note in docs/operations/upgrading.md.
func TestGolden(t *testing.T) {
	h := fnv.New64a()
	for seed := range uint64(10) {
		wander(seed, func(w World, from, _ Body) {
			hit, _ := w.Raycast(from.Position.Up(1), from.Velocity)
			_ = binary.Write(h, binary.LittleEndian, hit)
			_ = binary.Write(h, binary.LittleEndian, walker.Move(w, from, dt)) // without rounding
		})
	}
	if got := h.Sum64(); got != 0x38419b29189f446 {
		t.Errorf("the hash is %#x", got)
	}
}
