package replays

import (
	"math"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

// With game.Def.OpenRounds, a segment ends with each round. So a link either gets a segment or does not, and no cache
// ever holds a part of one.

// splitSpans ends a span at each of some ascending moments, which is how clients learn where the next segment begins.
func splitSpans(spans []segment.Span, ends []segment.Moment) (split []segment.Span) {
	for _, s := range spans {
		for ; len(ends) > 0 && ends[0] < s.At(s.Last); ends = ends[1:] {
			if ends[0] >= s.At(s.First) {
				tick := uint32(ends[0])
				split = append(split, segment.Span{Head: s.Head, First: s.First, Last: tick})
				s.First = tick + 1
			}
		}
		split = append(split, s)
	}
	return split
}

// finishedRounds returns the survey of a match that is over with its last round end. An end does not count if the match
// has been restored to a tick before it, because that round is then played again.
func (v *survey) finishedRounds() *survey {
	past, again := *v, uint32(math.MaxUint32) // the first tick of the later spans
	for past.over = true; len(past.spans) > 0; past.spans = past.spans[:len(past.spans)-1] {
		s := &past.spans[len(past.spans)-1]
		if _, ends := slices.BinarySearch(v.ends, s.At(s.Last)); ends && s.Last < again {
			break
		}
		again = min(again, s.First)
	}
	return &past
}

// reaches reports whether the spans go on up to a moment.
func (v *survey) reaches(at segment.Moment) bool {
	n := len(v.spans) - 1
	return n >= 0 && at <= v.spans[n].At(v.spans[n].Last)
}
