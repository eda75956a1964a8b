package statediff

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// BenchmarkTick measures what the owner and the standby of a game that is not deterministic pay per tick for a state
// of 40 kB in which a few values change.
func BenchmarkTick(b *testing.B) {
	old := make([]byte, 40_000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(old) // never fails
	changed := slices.Clone(old)
	for _, at := range []int{4, 100, 120, 30_000} {
		changed[at]++
	}
	shifted := slices.Insert(slices.Clone(changed), 200, 1, 2, 3)
	for name, now := range map[string][]byte{"changed": changed, "shifted": shifted} {
		var d Differ
		diff := d.Append(nil, old, now)
		b.Run(name+"/append", func(b *testing.B) {
			for b.Loop() {
				diff = d.Append(diff[:0], old, now)
			}
			b.ReportMetric(float64(len(diff)), "bytes")
		})
		b.Run(name+"/apply", func(b *testing.B) {
			var state []byte
			for b.Loop() {
				state, _ = Apply(state[:0], old, diff, len(now))
			}
		})
	}
}
