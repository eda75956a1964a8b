package replays

import (
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/replays/segment"
	"github.com/overtime-server/overtime/netcode/token"
)

// liveMargin is how many seconds before the end a viewer of a running match begins. The next segment is then there in
// time, also through a cache.
const liveMargin = 6

// index is defined in schema/REPLAYS.md.
type index struct {
	Match        string      `json:"match_id"`
	Game         string      `json:"game"`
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

func newIndex(link *token.Replay, v *survey) *index {
	x := &index{Match: v.match, Live: v.more, Viewpoints: []viewpoint{}, Spans: []span{}, Alternatives: []string{}}
	for i, s := range v.spans {
		at := float64(s.First) / float64(s.Hz)
		if i > 0 { // a world can change its tick rate
			at = x.Spans[i-1].position(s.First)
		}
		x.Game, x.Spans = s.Game, append(x.Spans, span{s.Epoch, s.First, s.Last, at, s.Hz, s.Length, s.MinClient})
	}
	for _, view := range allowed(link, v) {
		x.add(view)
	}
	if len(x.Viewpoints) > 0 {
		if x.Start = x.Viewpoints[0].From; x.Live && link.Live {
			x.Start = max(x.Start, x.Viewpoints[0].To-liveMargin)
		}
	}
	return x
}

// add lists a viewpoint as far as the spans have it, so that the index tells nothing of later ticks.
func (x *index) add(view segment.View) {
	first := slices.IndexFunc(x.Spans, func(s span) bool { return s.Last >= view.First })
	last := len(x.Spans) - 1
	for last >= 0 && x.Spans[last].First > view.Last {
		last--
	}
	if first < 0 || last < first {
		return
	}
	from, to := &x.Spans[first], &x.Spans[last]
	x.Viewpoints = append(x.Viewpoints, viewpoint{
		view.ID, view.Name, from.position(max(view.First, from.First)), to.position(min(view.Last, to.Last)),
	})
}
