package scheduler

import (
	"math"
	"testing"
)

type meter struct{ cores, used, available float64 }

func (m meter) Measure() (used, available float64) { return m.used, m.available }
func (m meter) Cores() float64                     { return m.cores }

func TestMeasureCPU(t *testing.T) {
	for name, c := range map[string]struct {
		cores float64
		meter meter
		want  [3]float64 // cores, used, foreign
	}{
		"a busy host":                 {4, meter{4, 1, 3}, [3]float64{4, 1, 1}},
		"a raised limit":              {1, meter{4, 1, 4}, [3]float64{4, 1, 0}},
		"a sandbox without idle time": {4, meter{4, 2, math.Inf(1)}, [3]float64{4, 2, 0}},
		"a system that tells nothing": {4, meter{4, 0, math.Inf(1)}, [3]float64{4, -1, 0}},
		"CPU time does not count":     {0, meter{4, 1, 3}, [3]float64{0, 1, 0}},
	} {
		cores, used, foreign := measureCPU(Config{Cores: c.cores, CPU: c.meter})
		if got := [3]float64{cores, used, foreign}; got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
