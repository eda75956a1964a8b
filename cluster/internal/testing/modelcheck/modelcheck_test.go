package modelcheck

import (
	"slices"
	"testing"
)

// A jug of 5 and one of 3 litres measure 4 litres in six steps.
func TestShortestPath(t *testing.T) {
	type jugs struct{ five, three int }
	var s Search[jugs, string]
	s.Add(jugs{}, 0, "")
	for i := 0; i < len(s.States); i++ {
		j := s.States[i]
		if j.five == 4 {
			want := []string{"fill five", "pour into three", "empty three", "pour into three", "fill five", "pour into three"}
			if got := s.Path(i); !slices.Equal(got, want) {
				t.Errorf("%q", got)
			}
			return
		}
		s.Add(jugs{5, j.three}, i, "fill five")
		s.Add(jugs{j.five, 3}, i, "fill three")
		s.Add(jugs{0, j.three}, i, "empty five")
		s.Add(jugs{j.five, 0}, i, "empty three")
		n := min(j.five, 3-j.three)
		s.Add(jugs{j.five - n, j.three + n}, i, "pour into three")
		n = min(j.three, 5-j.five)
		s.Add(jugs{j.five + n, j.three - n}, i, "pour into five")
	}
	t.Error("there is no way")
}

func TestNumbers(t *testing.T) {
	var n Numbers[string]
	if n.Of("a") != 0 || n.Of("b") != 1 || n.Of("a") != 0 || !slices.Equal(n.All, []string{"a", "b"}) {
		t.Error(n.All)
	}
	var s Sets
	if s.Of(nil) != 0 || s.Of([]uint32{3, 1, 3}) != 1 || s.Of([]uint32{1, 3}) != 1 || !slices.Equal(s.All[1], []uint32{1, 3}) {
		t.Error(s.All)
	}
}
