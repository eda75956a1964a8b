package level

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"os"
	"testing"
)

var sight = Sight{Capsule: walker.Capsule, Eye: 1.6, RunSpeed: 6, JumpSpeed: 7, JumpHeight: 1.2, Margin: 0.1}

func shooterLevel(t testing.TB) *Level {
	file, err := os.ReadFile("../../cmd/overtime/internal/starter/shooter/level/level.txt")
	if err != nil {
		t.Fatal(err)
	}
	levels, err := Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return levels[0]
}

// A scene generates a world, and queries that are likely to meet its special cases.
type scene struct {
	*rand.Rand
	world World
}

func pick[T any](s scene, choices ...T) T { return choices[s.IntN(len(choices))] }

// grid returns a point with few possible values, so that faces coincide and contacts are equally near.
func (s scene) grid() Vec {
	return Vec{float64(s.IntN(9) - 4), float64(s.IntN(5) - 2), float64(s.IntN(9) - 4)}
}

func (s scene) mesh() *Mesh {
	var all []Triangle
	size := pick(s, 1.0, 1, 1, 0.01, 300)
	for range pick(s, 0, 1, 3, 20, 60) {
		a, b := random(s.Rand, 6*size), random(s.Rand, 6*size)
		c := random(s.Rand, 6*size)
		t := pick(s, Triangle{a, b, c}, Triangle{a, a.Lerp(b, 0.2), a.Lerp(c, 0.2)}, Triangle{a, b, b.Up(3)},
			Triangle{a, a, a}, Triangle{a, b, b}, Triangle{a, b, a.Lerp(b, 0.3)}, Triangle{a, b, b.Up(1e-9)},
			Triangle{s.grid(), s.grid(), s.grid()})
		switch all = append(all, t); s.IntN(5) {
		case 0:
			all = append(all, Triangle{t[0], t[2], t[1]})
		case 1:
			all = append(all, Box(s.grid(), pick(s, Vec{2, 2, 2}, Vec{4, 4, 0}, Vec{8, 1, 8}))...)
		}
	}
	return NewMesh(all)
}

func newScene(seed uint64, shooter *Level) scene {
	s := scene{Rand: rand.New(rand.NewPCG(seed, 4))}
	if seed%4 == 0 {
		s.world = World{{Mesh: shooter.Mesh}}
		for _, m := range append(shooter.Lifts[:len(shooter.Lifts):len(shooter.Lifts)], shooter.Doors...) {
			s.world = append(s.world, m.At(pick(s, 0, 1, s.Float64())))
		}
		return s
	}
	mesh := s.mesh()
	for range 1 + s.IntN(3) {
		s.world = append(s.world, Solid{
			Mesh:   pick(s, mesh, s.mesh()),
			Offset: pick(s, Vec{}, Vec{}, s.grid(), random(s.Rand, 3)),
			Turn:   pick(s, Vec{}, Vec{}, Vec{}, Vec{Y: math.Pi / 2}, random(s.Rand, 3), Vec{X: 1e-40}),
		})
	}
	return s
}

// points returns two points, mostly in the plane of one triangle or at a distance from it that decides something.
func (s scene) points() (a, b Vec) {
	solid := pick(s, s.world...)
	if len(solid.Mesh.triangles) == 0 || s.IntN(5) == 0 {
		return pick(s, s.grid(), random(s.Rand, 20)), pick(s, s.grid(), random(s.Rand, 20))
	}
	t, r := pick(s, solid.Mesh.triangles...), solid.plainRotation()
	point := func() Vec {
		share := func() float64 { return pick(s, 0, 0, 1, 0.5, -1e-9, -9e-10, 1+1e-9, -1, 2, s.Float64(), s.Float64()) }
		p := t[0].Lerp(t[1], share()).Add(t[2].Sub(t[0]).Scale(share()))
		aside := pick(s, 0, 0, 0, 0, 1e-15, rayMargin, walker.Radius, walker.Radius+skin, 1, 5) * pick(s, 1.0, -1)
		direction := pick(s, t.normal().Unit(), Vec{X: 1}, Vec{Y: 1}, Vec{Z: 1})
		return r.toWorld(p.Add(direction.Scale(aside))).Add(solid.Offset)
	}
	a, b = point(), point()
	odd := pick(s, math.NaN(), math.Inf(1), 1e300, 1e10, 5e-324)
	if s.IntN(50) == 0 {
		*pick(s, &a.X, &a.Y, &b.Y, &b.Z) = odd
	}
	return a, pick(s, b, b, b, a.Lerp(b, 2), a.Lerp(b, 0.01), a.Up(-2), Vec{b.X, a.Y, a.Z}, a)
}

// bitsOf tells 0 from -0. The bits of a NaN depend on the processor, so it leaves them out.
func bitsOf(values ...any) (all []byte) {
	for _, value := range values {
		switch v := value.(type) {
		case Hit:
			all = append(all, bitsOf(v.Fraction, v.Point, v.Normal, v.Back)...)
		case Vec:
			all = append(all, bitsOf(v.X, v.Y, v.Z)...)
		default:
			if v == value { // not NaN
				all, _ = binary.Append(all, binary.LittleEndian, v)
			}
			all = append(all, ',')
		}
	}
	return all
}

// With "Golden" in its name, .ci/determinism runs this for each kind of processor.
func TestAnswersEqualGoldenReference(t *testing.T) {
	shooter, scenes := shooterLevel(t), uint64(200)
	if testing.Short() {
		scenes = 40
	}
	var blocked, stopped, overlapping, hidden int
	const queries = 200
	for seed := range scenes {
		s := newScene(seed, shooter)
		w, plain := s.world, plainWorld(s.world)
		var known occluders // of unrelated rays too, which must not matter
		for range queries {
			a, b := s.points()
			equal := func(query string, got, want []byte) {
				if !bytes.Equal(got, want) {
					t.Fatalf("seed %d: %s of %v and %v differs:\n%x, want\n%x", seed, query, a, b, got, want)
				}
			}
			way := pick(s, b.Sub(a), a.Sub(b).Scale(-1)) // the second has -0
			c := pick(s, walker.Capsule, walker.Capsule, Capsule{0.5, 1}, Capsule{})
			at := pick(s, a, a.Up(-c.Radius))
			hit, stops := plain.Sweep(c, at, way)
			isClear, out := plain.Clear(a, b), plain.Overlap(c, at)
			equal("Raycast", bitsOf(w.Raycast(a, b)), bitsOf(plain.Raycast(a, b)))
			equal("Clear", bitsOf(w.Clear(a, b), w.clear(a, b, &known)), bitsOf(isClear, isClear))
			equal("Reach", bitsOf(w.Reach(a, way)), bitsOf(plain.Reach(a, way)))
			equal("Sweep", bitsOf(w.Sweep(c, at, way)), bitsOf(hit, stops))
			equal("Overlap", bitsOf(w.Overlap(c, at)), bitsOf(out))
			eyes := sight.Eyes(w, Body{Position: a.Up(-sight.Eye), Velocity: pick(s, Vec{}, s.grid())}, 0.05)
			sees := sight.plainSees(plain, eyes, b.Up(-sight.Eye))
			equal("Sees", bitsOf(sight.Sees(w, eyes, b.Up(-sight.Eye))), bitsOf(sees))
			for count, is := range map[*int]bool{
				&blocked: !isClear, &stopped: stops, &overlapping: out != Vec{}, &hidden: !sees,
			} {
				if is {
					*count++
				}
			}
		}
	}
	all := int(scenes) * queries
	if min(blocked, stopped, overlapping, hidden) < all/20 || max(blocked, stopped, overlapping, hidden) > all*9/10 {
		t.Errorf("the queries are one-sided: of %d, %d were blocked, %d stopped, %d overlapping and %d hidden",
			all, blocked, stopped, overlapping, hidden)
	}
}

// A ray can pierce a triangle without entering its box. The search does not find that, so an occluder must not.
func TestOccludersBlockOnlyWhatTheSearchFinds(t *testing.T) {
	m := NewMesh([]Triangle{{{}, {X: 1000}, {Y: 1000}}})
	from, to := Vec{-5e-7, 1, -1}, Vec{-5e-7, 1, 1}
	if !m.triangles[0].blocks(from, to.Sub(from)) || !(plainWorld{{Mesh: m}}).Clear(from, to) {
		t.Fatal("the ray is no such case")
	}
	var known occluders
	known.add(m, &m.triangles[0])
	if !(World{{Mesh: m}}).clear(from, to, &known) {
		t.Error("the occluder has blocked the ray")
	}
}
