package replays

import (
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

func TestFinishedRounds(t *testing.T) {
	span := func(epoch, first, last uint32) segment.Span {
		return segment.Span{Head: segment.Head{Epoch: epoch}, First: first, Last: last}
	}
	at := func(epoch, tick uint32) segment.Moment { return (&segment.Head{Epoch: epoch}).At(tick) }
	for name, c := range map[string]struct {
		spans []segment.Span
		ends  []segment.Moment
		want  string
	}{
		"no end":    {[]segment.Span{span(1, 1, 90)}, nil, ""},
		"just over": {[]segment.Span{span(1, 1, 90)}, []segment.Moment{at(1, 90)}, " 1-90"},
		"on two nodes": {[]segment.Span{span(1, 1, 90)},
			[]segment.Moment{at(1, 30), at(1, 30), at(1, 50), at(1, 50)}, " 1-30 31-50"},
		"failover": {[]segment.Span{span(1, 1, 30), span(2, 31, 90)}, []segment.Moment{at(1, 30)}, " 1-30"},
		"restored into the second round": {[]segment.Span{span(1, 1, 90), span(2, 45, 99)},
			[]segment.Moment{at(1, 30), at(1, 50)}, " 1-30"},
		"which has ended again": {[]segment.Span{span(1, 1, 60), span(2, 45, 99)},
			[]segment.Moment{at(1, 50), at(2, 70)}, " 1-50 51-60 45-70"},
	} {
		v, got := &survey{spans: splitSpans(c.spans, c.ends), ends: c.ends}, ""
		for _, s := range v.finishedRounds().spans {
			got += fmt.Sprintf(" %d-%d", s.First, s.Last)
		}
		if got != c.want {
			t.Errorf("%s: the ticks%s are open, want%s", name, got, c.want)
		}
	}
}
