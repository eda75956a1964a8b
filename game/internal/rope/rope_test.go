package rope

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// These are the check values of CRC-32C and CRC-32.
func TestHashIsStable(t *testing.T) {
	if got := Hash(0).Update([]byte("123456789")); got != 0xe3069283_cbf43926 {
		t.Errorf("got %016x", got)
	}
}

type verbatim struct{}

func (verbatim) AppendPiece(b []byte, value any) []byte { return append(b, value.([]byte)...) }

func TestRopeEqualsItsBytesWhereverItIsCut(t *testing.T) {
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	for range 300 {
		r, want := Rope{Bytes: []byte("head")}, []byte("head")
		for range random.IntN(8) {
			part := make([]byte, random.IntN(1<<random.IntN(18)))
			_, _ = source.Read(part)
			if want = append(want, part...); random.IntN(2) == 0 {
				r.Bytes = append(r.Bytes, part...)
			} else {
				sum := NewSum(Hash(0).Update(part), len(part))
				r.Pieces = append(r.Pieces, Piece{len(r.Bytes), sum, part, verbatim{}})
			}
		}
		if !bytes.Equal(r.Append(nil), want) || r.Len() != len(want) || r.Hash(4) != Hash(0).Update(want[4:]) {
			t.Fatalf("a rope of %d bytes with %d pieces differs", len(want), len(r.Pieces))
		}
	}
}
