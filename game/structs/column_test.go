package structs

import (
	"math"
	"reflect"
	"testing"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

func TestRoundEachSkipsOnlyWhatRoundLeavesAsItIs(t *testing.T) {
	r := game.NewRand(1)
	for _, kind := range []reflect.Kind{reflect.Float32, reflect.Float64} {
		for _, c := range []column{
			{encoding: asScaled, scale: 1000}, {encoding: asScaled, scale: 0.3},
			{encoding: asAngle, scale: (1 << angleBits) / (2 * math.Pi)},
		} {
			c.kind = kind
			steps := []float64{0, math.Copysign(0, -1), -1e-30, 2047, 2048, -2048, -2049, 1 << 30}
			for range 2000 {
				steps = append(steps, float64(int32(r.Uint64())>>r.Range(1, 30))/float64(r.Range(1, 2)))
			}
			for _, n := range steps {
				var want uint64
				storeFloat(kind, unsafe.Pointer(&want), n/c.scale)
				got := want
				if c.roundEach(unsafe.Pointer(&got), 1, 8) != c.round(unsafe.Pointer(&want)) || got != want {
					t.Fatalf("%v steps of a %v with the scale %v become %#x, want %#x", n, kind, c.scale, got, want)
				}
			}
		}
	}
}
