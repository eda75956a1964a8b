package replays

import (
	"cmp"
	"sort"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/netcode/token"
)

// liveMargin is how many seconds before the end a viewer of a running match begins. The next segment is then there in
// time, also through a cache.
const liveMargin = 6

// index is defined in schema/REPLAYS.md.
type index struct {
	Match        string      `json:"match_id"`
	Game         string      `json:"game"`
	GameVersion  uint32      `json:"game_version,omitempty"`
	Live         bool        `json:"live"`
	Start        float64     `json:"start"`
	Viewpoints   []viewpoint `json:"viewpoints"`
	Spans        []span      `json:"spans"`
	Alternatives []string    `json:"alternatives"`
}

type viewpoint struct {
	ID   string  `json:"id"`
	Name string  `json:"name,omitempty"`
	From float64 `json:"from"`
	To   float64 `json:"to"`
}

type span struct {
	Epoch     uint32  `json:"epoch"`
	First     uint32  `json:"first"`
	Last      uint32  `json:"last"`
	At        float64 `json:"at"`
	Hz        uint32  `json:"hz"`
	Length    uint32  `json:"length"`
	MinClient uint32  `json:"min_client"`
}

func (s *span) position(tick uint32) float64 { return s.At + float64(tick-s.First)/float64(s.Hz) }

// shownMatch returns the match's id as the viewers of a link know it. The real one would let them join.
func shownMatch(link *token.Replay) string { return cmp.Or(link.Alias, link.Match) }

func newIndex(link *token.Replay, v *survey) *index {
	x := &index{Live: v.more, Viewpoints: []viewpoint{}, Spans: []span{}, Alternatives: []string{}}
	x.Match = shownMatch(link)
	for i, s := range v.spans {
		at := float64(s.First) / float64(s.Hz)
		if i > 0 { // a world can change its tick rate, and go back
			at = x.Spans[i-1].position(max(s.First, x.Spans[i-1].Last+1))
		}
		x.Game, x.Spans = s.Game, append(x.Spans, span{s.Epoch, s.First, s.Last, at, s.Hz, s.Length, s.MinClient})
	}
	listed := map[string]bool{}
	for _, view := range allowed(link, v) {
		x.add(view, v.spans)
		listed[view.ID] = true
	}
	if link.Rounds {
		past := v.finishedRounds()
		for _, view := range allowed(link, past) {
			if !listed[view.ID] {
				x.add(view, past.spans)
			}
		}
	}
	if len(x.Viewpoints) > 0 {
		if x.Start = x.Viewpoints[0].From; x.Live && link.Live {
			x.Start = max(x.Start, x.Viewpoints[0].To-liveMargin)
		}
	}
	return x
}

// add lists a viewpoint as far as the spans have it, so that the index tells nothing of later ticks.
func (x *index) add(view segment.View, spans []segment.Span) {
	first, last := overlap(view, spans)
	if first > last {
		return
	}
	a, b := &spans[first], &spans[last]
	from, to := uint32(max(view.First, a.At(a.First))), uint32(min(view.Last, b.At(b.Last)))
	x.Viewpoints = append(x.Viewpoints,
		viewpoint{view.ID, view.Name, x.Spans[first].position(from), x.Spans[last].position(to)})
}

// overlap returns the indices of the first and the last span with a viewpoint. Without any, first is the higher.
func overlap(view segment.View, spans []segment.Span) (first, last int) {
	return sort.Search(len(spans), func(i int) bool { return spans[i].At(spans[i].Last) >= view.First }),
		sort.Search(len(spans), func(i int) bool { return spans[i].At(spans[i].First) > view.Last }) - 1
}
