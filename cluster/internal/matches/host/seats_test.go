package host

import (
	"slices"
	"strings"
	"testing"
)

func TestSeatIndex(t *testing.T) {
	x := seatIndex{matches: map[string][]string{}}
	one, again, two := x.follow("1"), x.follow("1"), x.follow("2")
	for i, step := range []struct {
		match   func([]string)
		players string
		want    string // matches of a, b and c
	}{
		{one, "abc", "1,1,1"},
		{two, "b", "1,12,1"},
		{one, "ac", "1,2,1"},
		{one, "cb", ",12,1"},
		{again, "c", ",12,11"},
		{one, "", ",2,1"},
		{again, "", ",2,"},
		{two, "", ",,"},
	} {
		step.match(strings.Split(step.players, ""))
		var got []string
		for _, p := range []string{"a", "b", "c"} {
			got = append(got, strings.Join(slices.Sorted(slices.Values(x.of(p))), ""))
		}
		if strings.Join(got, ",") != step.want {
			t.Errorf("step %d: %q, want %s", i, got, step.want)
		}
	}
	if len(x.matches) > 0 {
		t.Errorf("left over: %v", x.matches)
	}
}
