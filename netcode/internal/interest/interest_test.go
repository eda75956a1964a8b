package interest

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/overtime-server/overtime/game"
)

// Whoever looks from a square sees every thing within reach of where they are, as indices in order, and nothing beyond what the square may show.
func TestSquaresSeeWhatIsNear(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := Map[int]{Interest: game.Interest{
			Cell: rapid.Int32Range(1, 3000).Draw(t, "cell"), Reach: rapid.Int32Range(0, 3000).Draw(t, "reach"),
		}}
		edge := rapid.SampledFrom([]int32{0, math.MaxInt32 - 6000, math.MinInt32 + 6000}).Draw(t, "where the map is")
		rnd := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		place := func() Place { return Place{edge + rnd.Int32N(12_000) - 6000, edge + rnd.Int32N(12_000) - 6000} }
		eyes := make([]Place, rapid.IntRange(1, 60).Draw(t, "players"))
		from := make([]*Square[int], len(eyes))
		things := make([]Place, 80)
		for i := range eyes {
			eyes[i] = place()
		}
		for range 12 {
			m.Begin()
			for i := range eyes {
				if rnd.IntN(10) == 0 {
					eyes[i] = place()
				}
				eyes[i].X = int32(max(math.MinInt32, min(math.MaxInt32, int64(eyes[i].X)+rnd.Int64N(500)-250)))
				from[i] = m.From(from[i], eyes[i])
			}
			for i := range things {
				things[i] = place()
			}
			squares, _ := see(&m, things)
			for i, e := range eyes {
				s := from[i]
				if !slices.Contains(squares, s) || !slices.IsSorted(s.Rows) {
					t.Fatalf("player %d looks from a square that is gone, or out of order: %v", i, s.Rows)
				}
				for k, p := range things {
					far := max(abs(p.X, e.X), abs(p.Y, e.Y))
					if _, seen := slices.BinarySearch(s.Rows, int32(k)); !seen && far <= int64(m.Reach) || seen && far > int64(m.Reach)+int64(m.Cell)+2*int64(m.Cell/8) {
						t.Fatalf("%+v: %v sees %v: %t", m.Interest, e, p, seen)
					}
				}
			}
			for i, s := range squares {
				if slices.Contains(squares[:i], s) || m.at(s.x, s.y) != s {
					t.Fatal("a square is there twice")
				}
			}
		}
	})
}

func abs(a, b int32) int64 { return max(int64(a)-int64(b), int64(b)-int64(a)) }

// In a crowd a square sees the nearest things, never more than it may, and things at the end of sight do not come and go.
func TestMost(t *testing.T) {
	m := Map[int]{Interest: game.Interest{Cell: 1000, Reach: 1000, Most: 100}}
	rnd := rand.New(rand.NewPCG(1, 2))
	things := make([]Place, 400)
	for i := range things {
		things[i] = Place{rnd.Int32N(3000) - 1000, rnd.Int32N(3000) - 1000}
	}
	var s *Square[int]
	var before []int32
	changes := 0
	for n := range 400 {
		for i := range things {
			things[i].X += rnd.Int32N(21) - 10
		}
		if n == 300 {
			for i := range things {
				things[i] = Place{500, 500} // all in one place
			}
		}
		m.Begin()
		s = m.From(s, Place{500, 500})
		see(&m, things)
		if len(s.Rows) > 100 || len(s.Rows) < 60 {
			t.Fatalf("frame %d: %d things in sight", n, len(s.Rows))
		}
		farthest := int64(0)
		for _, i := range s.Rows {
			farthest = max(farthest, abs(things[i].X, 500), abs(things[i].Y, 500))
		}
		for i, p := range things {
			if far := max(abs(p.X, 500), abs(p.Y, 500)); n < 300 && far < farthest-60 && !slices.Contains(s.Rows, int32(i)) {
				t.Fatalf("frame %d: a thing is out of sight at %d, another in sight at %d", n, far, farthest)
			}
		}
		if n > 0 && n < 300 && len(before) != len(s.Rows) {
			changes += max(len(before)-len(s.Rows), len(s.Rows)-len(before))
		}
		before = slices.Clone(s.Rows)
	}
	if changes > 600 {
		t.Errorf("%d comings and goings in 300 frames", changes)
	}
	if got := m.Nearness(nil, []Place{{500, 500}, {500, 1500}, {5000, 500}}, []int32{0, 1, 2}, Place{500, 500}); !slices.Equal(got, []uint8{16, 2, 1}) {
		t.Errorf("nearness %v", got)
	}
}

func TestSightHasWhatIsSeen(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := Map[int]{Interest: game.Interest{
			Cell: rapid.Int32Range(1, 40).Draw(t, "cell"), Reach: rapid.Int32Range(0, 40).Draw(t, "reach"),
		}}
		place := rapid.Custom(func(t *rapid.T) Place {
			return Place{rapid.Int32Range(-200, 200).Draw(t, "x"), rapid.Int32Range(-200, 200).Draw(t, "y")}
		})
		for _, eye := range rapid.SliceOfN(place, 0, 60).Draw(t, "eyes") {
			m.From(nil, eye)
		}
		things := rapid.SliceOfN(place, 30, 30).Draw(t, "things")
		squares, _ := m.SeeAll(things)
		for i, p := range things {
			seen := slices.ContainsFunc(squares, func(s *Square[int]) bool { return slices.Contains(s.Rows, int32(i)) })
			if slices.ContainsFunc(squares, func(s *Square[int]) bool { return m.Sight(s).Has(p) }) != seen {
				t.Fatalf("%v: seen is %v, but Sight says otherwise", p, seen)
			}
		}
	})
}

// see finds what every square sees, within its bound.
func see(m *Map[int], things []Place) (squares, dropped []*Square[int]) {
	squares, dropped = m.SeeAll(things)
	for _, s := range squares {
		m.Fit(s, things, nil, nil)
	}
	return squares, dropped
}
