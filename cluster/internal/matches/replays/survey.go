package replays

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	readSize = 128 << 10   // bytes of one answer, which the journals on that link wait behind
	maxSkew  = time.Second // between the clocks of two nodes
)

type holdingRequest struct {
	Match string        `json:"match"`
	Until int64         `json:"until"`
	Views bool          `json:"views,omitempty"`
	Marks archive.Marks `json:"marks,omitzero"` // to set first, if the node has anything of the replay
}

// holder is a node that has something of a replay.
type holder struct {
	archive.Holding
	Node   string `json:"node,omitempty"`
	Active bool   `json:"active,omitempty"` // it is recording
}

func (s *Service) handleHolding(_ context.Context, _ string, in holdingRequest) (h holder, err error) {
	if !s.has(replayKey + in.Match) {
		return h, nil
	}
	if in.Marks != (archive.Marks{}) {
		err = s.archive.Mark(in.Match, in.Marks)
	}
	if err == nil {
		h.Node, h.Active = s.cfg.Peers.ID(), slices.ContainsFunc(s.runsOf(in.Match), (*run).active)
		h.Holding, err = s.archive.Holding(in.Match, in.Until, in.Views)
	}
	s.report("cannot use a stored replay", err, "match", in.Match)
	return h, err
}

// A survey is what all nodes have of a replay, up to some time. It does not change.
type survey struct {
	archive.Marks
	match   string
	holders []holder // this node first
	silent  []string // nodes that may have more
	spans   []segment.Span
	ends    []segment.Moment // of rounds, ascending; no span goes on after one
	views   map[string]segment.View
	over    bool // the match has ended
	more    bool // there are later ticks
}

func (s *Service) survey(ctx context.Context, in holdingRequest) *survey {
	holders, silent := locator.Ask(ctx, s.cfg.Locator, []string{replayKey + in.Match},
		func(ctx context.Context, node string, _ []string) (holder, error) {
			return peers.Call(ctx, s.cfg.Peers, node, holdingMethod, in)
		})
	v := &survey{match: in.Match, silent: silent, views: map[string]segment.View{}}
	var newest int64
	for _, h := range holders {
		switch h.Node {
		case "":
			continue
		case s.cfg.Peers.ID():
			v.holders = slices.Insert(v.holders, 0, h)
		default:
			v.holders = append(v.holders, h)
		}
		v.Marks, v.spans, v.more = v.With(h.Marks), append(v.spans, h.Spans...), v.more || h.Later || h.Active
		newest, v.ends = max(newest, h.Newest), append(v.ends, h.RoundEnds...)
		segment.MergeViews(v.views, h.Views)
	}
	slices.Sort(v.ends)
	v.spans = splitSpans(joinSpans(v.spans), v.ends)
	// A match that has a result can still come back, as when the database goes back in time.
	v.over = v.Ended != 0 && newest <= v.Ended+maxSkew.Milliseconds()
	v.more = v.more || v.Ended > in.Until
	return v
}

// joinSpans makes one timeline of the spans of all nodes. The ticks of a restored world come again.
func joinSpans(all []segment.Span) (joined []segment.Span) {
	slices.SortFunc(all, func(a, b segment.Span) int {
		return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.First, b.First))
	})
	for _, s := range all {
		n := len(joined) - 1
		if n >= 0 && joined[n].Epoch == s.Epoch && joined[n].Last+1 >= s.First {
			joined[n].Last = max(joined[n].Last, s.Last)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// view returns the view that a viewpoint is made from.
func (v *survey) view(id string) (segment.View, bool) {
	view, ok := v.views[strings.Replace(id, "screen", "player", 1)]
	return view, ok
}

// check returns why there is nothing to watch, or nil.
func (v *survey) check() error {
	switch {
	case v.Deleted != 0:
		return ErrNoReplay
	case len(v.spans) > 0 || v.more:
		return nil
	}
	return cmp.Or(v.incomplete(), error(ErrNoReplay))
}

// incomplete returns an vocab.ErrUnreachable if a node has not answered.
func (v *survey) incomplete() error {
	if len(v.silent) > 0 {
		return peers.NoAnswer(v.silent[0])
	}
	return nil
}

// item is a segment of a replay, or else one of its maps.
type item struct {
	archive.Ref
	Map string `json:"map,omitempty"`
}

func (h *holder) has(x item) bool { return h.Covers(x.Ref) || slices.Contains(h.Maps, x.Map) }

func (v *survey) has(x item) bool {
	return slices.ContainsFunc(v.holders, func(h holder) bool { return h.has(x) })
}

type readRequest struct {
	item
	Match  string `json:"match"`
	Offset int    `json:"offset"`
}

type readResponse struct {
	Data    []byte `json:"data,omitempty"`
	Size    int    `json:"size"` // of the whole item; 0: it is not there
	Damaged bool   `json:"damaged,omitempty"`
}

func (s *Service) readLocal(match string, x item) ([]byte, error) {
	if x.Map != "" {
		stored, _, err := s.archive.Map(x.Map)
		return stored, err
	}
	return s.archive.Read(match, x.Ref)
}

func (s *Service) handleRead(_ context.Context, _ string, in readRequest) (readResponse, error) {
	stored, err := s.readLocal(in.Match, in.item)
	if damaged := errors.Is(err, segment.ErrDamaged); damaged || errors.Is(err, archive.ErrMissing) {
		return readResponse{Damaged: damaged}, nil
	}
	rest := stored[min(max(in.Offset, 0), len(stored)):]
	return readResponse{Data: rest[:min(len(rest), readSize)], Size: len(stored)}, err
}

// read returns an item as a node has stored it. The errors are those of archive.Archive.Read and of a call.
func (s *Service) read(ctx context.Context, node, match string, x item) (stored []byte, err error) {
	if node == s.cfg.Peers.ID() {
		return s.readLocal(match, x)
	}
	for size := 0; ; {
		got, err := peers.Call(ctx, s.cfg.Peers, node, readMethod, readRequest{x, match, len(stored)})
		switch stored = append(stored, got.Data...); {
		case err != nil:
			return nil, err
		case got.Damaged:
			return nil, segment.ErrDamaged
		case len(got.Data) == 0:
			return nil, archive.ErrMissing
		case size != 0 && got.Size != size: // the segment has grown
			stored = nil
		case len(stored) >= got.Size:
			return stored, nil
		}
		size = got.Size
	}
}

// fetch is read from the first node that has an intact copy, which then replaces the damaged ones.
func (s *Service) fetch(ctx context.Context, v *survey, x item) ([]byte, error) {
	var damaged []string
	failure := v.incomplete()
	for _, h := range v.holders {
		if !h.has(x) {
			continue
		}
		switch stored, err := s.read(ctx, h.Node, v.match, x); {
		case err == nil:
			for _, node := range damaged {
				_ = s.copyTo(ctx, node, copyRequest{Match: v.match, From: h.Node, Items: []item{x}}) // or the next time
			}
			return stored, nil
		case errors.Is(err, segment.ErrDamaged):
			damaged = append(damaged, h.Node)
		case !errors.Is(err, archive.ErrMissing):
			failure = peers.Unavailable("node %s cannot read the replay", h.Node)
		}
	}
	if len(damaged) > 0 {
		return nil, cmp.Or(failure, segment.ErrDamaged)
	}
	return nil, cmp.Or(failure, error(errNoSegment))
}

// Map returns the static data with a hash from this node's replays, or nil.
func (s *Service) Map(hash string) []byte {
	_, static, _ := s.archive.Map(hash)
	return static
}
