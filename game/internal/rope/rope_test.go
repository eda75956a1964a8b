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

// verbatim encodes bytes as they are, and checks the earlier piece.
type verbatim struct{ t *testing.T }

func (v verbatim) AppendPiece(b []byte, value any, earlier Encoded) []byte {
	if was, _ := earlier.Value.([]byte); !bytes.Equal(was, earlier.Bytes) {
		v.t.Error("an earlier piece comes with other bytes")
	}
	return append(b, value.([]byte)...)
}

func (verbatim) ComparePiece(value, earlier any, visit func(Part)) {
	visit(Part{Old: earlier.([]byte), New: value.([]byte)})
}

func TestRopeEqualsItsBytesWhereverItIsCut(t *testing.T) {
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	var flat Flat
	for range 300 {
		r, want := Rope{Bytes: []byte("head")}, []byte("head")
		for range random.IntN(8) {
			part := make([]byte, random.IntN(1<<random.IntN(18)))
			_, _ = source.Read(part)
			if want = append(want, part...); random.IntN(2) == 0 {
				r.Bytes = append(r.Bytes, part...)
			} else {
				sum := NewSum(Hash(0).Update(part), len(part))
				r.Pieces = append(r.Pieces, Piece{len(r.Bytes), sum, part, verbatim{t}})
			}
		}
		flat.Set(&r)
		if !bytes.Equal(flat.Bytes, want) || r.Len() != len(want) || r.Hash(4) != Hash(0).Update(want[4:]) {
			t.Fatalf("a rope of %d bytes with %d pieces differs", len(want), len(r.Pieces))
		}
	}
}
