package structs

import (
	"math"
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestFieldsDetermineTheRoundedRotation(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 100_000 {
		var q quaternion
		for i := range q {
			q[i] = []float64{0, 1, r.NormFloat64(), r.NormFloat64(), r.NormFloat64() / 5000}[r.IntN(5)]
		}
		want, fields := q.steps(), q.basis()
		if again := want.times(1.0 / rotationSteps).steps(); again != want || q.times(-1).steps() != want {
			t.Fatalf("%v is rounded to %v, and then to %v", q, want, again)
		}
		if got := fromBasis(fields[:]).steps(); got != want {
			t.Fatalf("%v is read back as %v", want, got)
		}
		if q != (quaternion{}) && math.Abs(q.unit().dot(want.unit())) < 1-1e-8 {
			t.Fatalf("%v is too far from %v", want, q)
		}
	}
}

func TestNestedPositionComesBeforeOtherVectors(t *testing.T) {
	type body struct {
		Pos [3]float32 `show:"vector"`
	}
	type ship struct {
		Aim  [2]float32 `show:"vector"`
		Body body       `show:"all"`
	}
	n, _ := describe(reflect.TypeFor[ship](), "", nil)
	for name, want := range map[string]uintptr{"X": 8, "Y": 16, "Z": 12} {
		if got := coordinate(n, 0, name, location{table: &table{}}); got == nil || got.offset != want {
			t.Errorf("%s is at %v, want offset %d", name, got, want)
		}
	}
}
