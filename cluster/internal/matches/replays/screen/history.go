package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// history is the last states that a player was sent.
type history struct {
	kinds  []game.Kind
	marker *predict.Marker // nil: the game predicts nothing
	texts  *game.Rows      // numbers them by their content, so that consecutive segments agree
	team   uint32          // whose channel stands for that of any team: a picture may span a change of sides
	reach  uint32          // how far back frames are kept, in tickParts
	frames []frame         // oldest first
	sight  game.Sight
}

type frame struct {
	moment int64  // in tickParts
	rows   []*row // ascending by id; those that have not changed are shared with the frame before
}

// A row does not change.
type row struct {
	channel game.Channel
	id      uint32
	kind    uint8
	lag     float32 // from 0, predicted, to 1, interpolated
	values  []int32
}

// find returns a row's version in this frame, or nil. It may have changed channels.
func (f *frame) find(like *row) (found *row) {
	i, _ := slices.BinarySearchFunc(f.rows, like.id, func(r *row, id uint32) int { return cmp.Compare(r.id, id) })
	for ; i < len(f.rows) && f.rows[i].id == like.id; i++ {
		if r := f.rows[i]; r.kind == like.kind && (found == nil || r.channel == like.channel) {
			found = r
		}
	}
	return found
}

// read adds the states of a track from a tick on. After each, it calls added with the index of the tick, and with its
// messages that are neither texts nor frames.
func (h *history) read(t *segment.Track, from uint32, added func(i int, others [][]byte)) error {
	state, err := delta.NewState(h.kinds, int(t.Welcome.Every))
	if err != nil {
		return fmt.Errorf("%w: %w", segment.ErrDamaged, err)
	}
	for i, tick := range t.Ticks {
		others, err := apply(state, tick.State)
		if err != nil {
			return fmt.Errorf("%w: tick %d: %w", segment.ErrDamaged, tick.Tick, err)
		}
		if len(tick.State) == 0 || tick.Tick < from {
			continue
		}
		if err := h.add(state, tick.Tick, t.Viewpoint.Player); err != nil {
			return fmt.Errorf("tick %d: %w", tick.Tick, err)
		}
		added(i, others)
	}
	return nil
}

func apply(state *delta.State, messages [][]byte) (others [][]byte, err error) {
	for _, b := range messages {
		m, err := schema.VerifyServer(b)
		if err != nil {
			return nil, err
		}
		texts := schema.AppendTexts(nil, &m)
		for _, x := range texts {
			state.SetText(int32(x.ID), x.Text)
		}
		if schema.IsFrame(&m) {
			if _, err := state.Apply(&m); err != nil {
				return nil, err
			}
		} else if len(texts) == 0 {
			others = append(others, b)
		}
	}
	return others, nil
}

func (h *history) add(state *delta.State, tick, player uint32) (err error) {
	state.Sight(&h.sight, len(h.kinds))
	h.sight.Me, h.sight.Texts = player, state.Text
	var lags map[uint32]float32
	if h.marker != nil {
		if lags, err = h.marker.Mark(&h.sight); err != nil {
			return err
		}
	}
	var last frame
	if n := len(h.frames); n > 0 {
		last = h.frames[n-1]
	}
	now, r := frame{int64(tick) * tickParts, make([]*row, len(h.sight.Rows))}, row{}
	for i, x := range h.sight.Rows {
		r = row{x.Channel, x.ID, x.Kind, 1, append(r.values[:0], x.Values...)}
		if strings.HasPrefix(h.kinds[x.Kind].Name, "overtime.") { // the phase keeps step with the messages
			r.lag = 0
		} else if lag, predicted := lags[x.ID]; predicted {
			r.lag = lag
		}
		if _, isTeam := r.channel.IsTeam(); isTeam {
			r.channel = game.Team(h.team)
		}
		for f, field := range h.kinds[x.Kind].Fields {
			if field.Text {
				r.values[f] = h.texts.PrivateText(state.Text(r.values[f]))
			}
		}
		kept := last.find(&r)
		if kept == nil || kept.channel != r.channel || kept.lag != r.lag || !slices.Equal(kept.values, r.values) {
			kept = r.clone()
		}
		now.rows[i] = kept
	}
	for h.frames = append(h.frames, now); len(h.frames) > 1 && h.frames[1].moment <= now.moment-int64(h.reach); {
		h.frames = slices.Delete(h.frames, 0, 1)
	}
	return nil
}

func (r row) clone() *row {
	r.values = slices.Clone(r.values)
	return &r
}
