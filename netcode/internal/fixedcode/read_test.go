package fixedcode

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// Read takes what a Block writes, whole and where it fits. Package inflate fuzzes it against compress/flate.
func TestRead(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	for i := range 300 {
		b := Begin(nil)
		var want []byte
		for range 1 + i {
			c := byte(rnd.IntN(256))
			b.Literal(c)
			want = append(want, c)
			length, back := MinMatch+rnd.IntN(MaxMatch-MinMatch+1), 1+rnd.IntN(min(len(want), maxBack))
			b.Match(length, back)
			for range length {
				want = append(want, want[len(want)-back])
			}
		}
		p, got := b.End(), make([]byte, len(want))
		if n, ok := Read(got, p); !ok || !bytes.Equal(got[:n], want) {
			t.Fatalf("message %d: %v, %d of %d bytes", i, ok, n, len(want))
		}
		for name, c := range map[string][2][]byte{"no room": {got[1:], p}, "cut short": {got, p[:len(p)-1]}, "more behind": {got, append(p, 0)}} {
			if _, ok := Read(c[0], c[1]); ok {
				t.Fatalf("message %d, %s: taken", i, name)
			}
		}
	}
}
