package client

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/overtime-server/overtime/schema/wire"
)

const (
	liveMargin  = 6     // seconds to the end of a running match: for a segment, a cached index and a download
	tickEpsilon = 0.001 // for rounding errors
)

// replayIndex is the index of schema/REPLAYS.md.
type replayIndex struct {
	Live         bool
	Start        float64
	Viewpoints   []indexViewpoint
	Spans        []replaySpan
	Alternatives []string
	GameVersion  uint32 `json:"game_version"`
}

type indexViewpoint struct {
	ID, Name string
	From, To float64
}

type replaySpan struct {
	Epoch, First, Last, Length uint32
	At                         float64
	Hz                         uint8
	MinClient                  uint32 `json:"min_client"`
}

func (s replaySpan) position(tick uint32) float64 { return s.At + float64(tick-s.First)/float64(s.Hz) }

func (s replaySpan) tick(at float64) float64 { return float64(s.First) + (at-s.At)*float64(s.Hz) }

func (s replaySpan) wholeTick(at float64) float64 { return math.Floor(s.tick(at) + tickEpsilon) }

type segment struct {
	span        replaySpan
	viewpoint   string
	first, last uint32
	loaded      bool
	records     []record
}

func (s *segment) path() string {
	return fmt.Sprintf("/%s/%d/%d-%d", s.viewpoint, s.span.Epoch, s.first, s.last)
}

// from and to are the positions of the first tick, and of the tick after the last.
func (s *segment) from() float64 { return s.span.position(s.first) }
func (s *segment) to() float64   { return s.span.position(s.last + 1) }

// firstState returns the tick of the first state, or 0.
func (s *segment) firstState() uint32 {
	if i := slices.IndexFunc(s.records, func(r record) bool { return r.isState }); i >= 0 {
		return s.records[i].tick
	}
	return 0
}

type record struct {
	tick    uint32
	message wire.ServerMessage
	isState bool // it completes the state of its tick
}

// cue is a record that is due.
type cue struct {
	message  *wire.ServerMessage
	restarts bool // it is the welcome after a seek: drop the state first
	skipped  bool // a seek passes over it: leave out its reliable messages
}

// playhead decides which records of a replay are due, and which segments to fetch. Pure; positions are seconds since
// the start of the match. The same as netcode/web/src/client/playhead.ts.
type playhead struct {
	index     replayIndex
	viewpoint string  // "" for the index's first
	requested float64 // the position to begin at; NaN for the index's
	position  float64
	tick      float64 // that was played last; a seek changes it only once its segment is there
	loaded    []segment

	placed      bool
	showing     bool // the last seek, or the start, has led to a state
	empty       bool // it has found none
	rolling     bool // the position has moved since
	detoured    bool // it has met a segment without a state
	steppedBack bool
	exhausted   bool

	epoch, played uint32 // the last tick whose records were handed out; 0 after a seek
	needsWelcome  bool

	buffering bool // it waits to get some distance from the end of a running match
	buffered  float64
}

// bounds returns the part of the match that can be played.
func (h *playhead) bounds() (from, to float64, ok bool) {
	i, spans := h.index.find(h.viewpoint), h.index.Spans
	if i < 0 || len(spans) == 0 {
		return 0, 0, false
	}
	v, last := h.index.Viewpoints[i], spans[len(spans)-1]
	return max(v.From, spans[0].At), min(v.To, last.position(last.Last)), true
}

func (x *replayIndex) find(viewpoint string) int {
	return slices.IndexFunc(x.Viewpoints, func(v indexViewpoint) bool { return v.ID == viewpoint })
}

func (h *playhead) ended() bool {
	_, to, _ := h.bounds()
	return h.exhausted && !h.grows() && h.position >= to
}

// grows reports whether more of the viewpoint may follow. That of a player who has left ends before the match.
func (h *playhead) grows() bool {
	_, to, ok := h.bounds()
	if !ok || !h.index.Live {
		return h.index.Live
	}
	last := h.index.Spans[len(h.index.Spans)-1]
	return to > last.position(last.Last)-1
}

func (h *playhead) setIndex(x replayIndex) {
	if h.index = x; len(x.Viewpoints) > 0 {
		h.viewpoint = cmp.Or(h.viewpoint, x.Viewpoints[0].ID)
	}
	switch _, _, ok := h.bounds(); {
	case h.placed && !x.Live && len(h.needed()) == 0: // its end was lost
		h.seek(h.position)
	case h.placed || !ok:
	case math.IsNaN(h.requested):
		h.seek(x.Start)
	default:
		h.seek(h.requested)
	}
}

func (h *playhead) setViewpoint(id string) {
	if id == h.viewpoint {
		return
	}
	if h.viewpoint, h.loaded = id, nil; h.placed {
		h.jump(h.position)
	}
}

// seek stays some way behind an end that grows.
func (h *playhead) seek(position float64) {
	if _, to, ok := h.bounds(); ok && h.grows() {
		position = min(position, to-liveMargin)
	}
	h.jump(position)
}

func (h *playhead) jump(position float64) {
	from, to, ok := h.bounds()
	h.requested, h.placed, h.detoured = position, ok, false
	h.position = max(from, min(to, position))
	h.showing, h.empty, h.rolling, h.steppedBack, h.exhausted = false, false, false, false, false
	h.played, h.buffering, h.buffered = 0, true, 0
}

// needed returns the segment at the position and the one after it, as far as they exist. Once it plays, another follows
// if that one is too short to cover a download.
func (h *playhead) needed() (all []segment) {
	_, to, ok := h.bounds()
	for s, found := h.segmentAt(h.position); ok && found; s, found = h.segmentAt(s.to()) {
		limit := 2
		if h.rolling && s.last-s.first < s.span.Length/2 {
			limit++
		}
		if all = append(all, s); len(all) >= limit || math.Round(s.span.tick(to)) <= float64(s.last) {
			break
		}
	}
	return all
}

// missing returns the segments to fetch. A seek with a detour has taken two already.
func (h *playhead) missing() []segment {
	all := h.needed()
	if h.detoured && !h.rolling {
		all = all[:min(1, len(all))]
	}
	return slices.DeleteFunc(all, func(s segment) bool { return s.loaded })
}

// load takes a segment, and forgets those that are no longer needed.
func (h *playhead) load(path string, records []record) {
	needed := h.needed()
	for i := range needed {
		if s := &needed[i]; s.path() == path {
			s.loaded, s.records = true, records
		}
	}
	h.loaded = slices.DeleteFunc(needed, func(s segment) bool { return !s.loaded })
}

// advance moves on, as far as the loaded segments reach.
func (h *playhead) advance(seconds, speed float64) (due []cue) {
	start, end, _ := h.bounds()
	available := math.Inf(1)
	if h.grows() {
		available = end - h.position
	}
	if !h.showing || h.buffers(seconds, available) {
		seconds = 0
	} else {
		seconds = min(seconds*speed, max(seconds, available-liveMargin))
	}
	h.rolling = h.rolling || seconds > 0
	for needed := h.needed(); len(needed) > 0 && needed[0].loaded; needed = h.needed() {
		s, isLast := &needed[0], len(needed) == 1
		if !h.showing && s.firstState() == 0 { // a neighbor has to give the picture
			if h.empty = isLast && h.steppedBack; h.empty {
				break
			}
			if h.position, h.detoured = s.to(), true; isLast {
				h.position, h.steppedBack = max(start, h.before(s)), true
			}
			continue
		}
		if !h.showing && h.steppedBack {
			seconds = math.Inf(1) // to the end, for its messages
		}
		from, limit := max(h.position, s.from()), s.to() // skips a gap
		if isLast {
			limit = max(from, end)
		}
		h.position = min(from+seconds, limit)
		seconds -= h.position - from
		through := h.position == limit
		if h.exhausted = through && isLast; h.exhausted {
			h.buffering, h.buffered = true, 0
		}
		if due = h.appendCues(due, s, through); !through || isLast {
			break
		}
	}
	return due
}

// before returns the position of the last recorded tick before a segment, or 0.
func (h *playhead) before(s *segment) float64 {
	if s.first > s.span.First {
		return s.span.position(s.first - 1)
	}
	if i := slices.Index(h.index.Spans, s.span) - 1; i >= 0 {
		return h.index.Spans[i].position(h.index.Spans[i].Last)
	}
	return 0
}

// buffers makes one longer wait at the end of a running match, which saves a short one before every segment.
func (h *playhead) buffers(seconds, available float64) bool {
	if available > 0 {
		h.buffered += seconds
	}
	h.buffering = h.buffering && available+h.buffered < liveMargin
	return h.buffering
}

func (h *playhead) appendCues(due []cue, s *segment, through bool) []cue {
	h.tick = s.span.tick(h.position)
	reached := min(s.last, uint32(s.span.wholeTick(h.position)))
	if through {
		reached = min(s.last, uint32(math.Round(h.tick)))
	}
	if h.played == 0 || h.epoch != s.span.Epoch || s.first > h.played+1 {
		h.played, h.needsWelcome = 0, true
	}
	after, until := h.played, max(reached, h.played)
	welcomes := h.needsWelcome && s.firstState() != 0
	if welcomes { // only with its first state, so that there is always something to draw
		after, until, h.needsWelcome = 0, max(reached, s.firstState()), false
	}
	for i := range s.records {
		if r := &s.records[i]; r.tick > after && r.tick <= until && (i > 0 || welcomes) {
			due = append(due, cue{&r.message, !h.showing && i == 0, !h.showing && r.tick < reached})
		}
	}
	h.epoch, h.played, h.showing = s.span.Epoch, until, true
	return due
}

// segmentAt returns the segment at a position, or after a gap there. A loaded one stays in use when its span grows.
func (h *playhead) segmentAt(position float64) (segment, bool) {
	i := slices.IndexFunc(h.index.Spans, func(s replaySpan) bool { return s.wholeTick(position) <= float64(s.Last) })
	if i < 0 {
		return segment{}, false
	}
	span := h.index.Spans[i]
	tick := uint32(max(float64(span.First), span.wholeTick(position)))
	for _, s := range h.loaded {
		if s.span.Epoch == span.Epoch && s.first <= tick && tick <= s.last {
			s.span, s.first = span, max(s.first, span.First)
			return s, true
		}
	}
	before := tick - 1 - (tick-1)%span.Length
	first, last := max(span.First, before+1), before+min(span.Last-before, span.Length)
	return segment{span: span, viewpoint: h.viewpoint, first: first, last: last}, true
}
