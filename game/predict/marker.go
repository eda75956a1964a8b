//go:build !wasip1

package predict

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// A Marker says which rows of recorded states a client predicts, without running Step. It has one owner.
type Marker struct {
	logic
	kinds     int      // of the game, in the recording
	revisions []uint64 // of those
}

// NewMarker returns a Marker for the states of a welcome with these kinds and this description. They may be of another
// version of the game. Errors: ErrSight, those of Def.New, its panics, and kinds that do not fit.
func NewMarker(def game.Def, setup game.Setup, kinds []game.Kind, description string) (m *Marker, err error) {
	defer catch(&err)
	if kinds, err = gameKinds(kinds); err != nil {
		return nil, err
	}
	m = &Marker{kinds: len(kinds), revisions: make([]uint64, len(kinds))}
	setup.Seed, setup.Round = 1, 1
	if m.player, err = New(def, setup); err != nil {
		return nil, err
	}
	if !binding.Same(def.Kinds, kinds) {
		m.binding, err = binding.NewPartial(m.player.match, def.Kinds, kinds, jsonscan.Value(description))
		if err != nil {
			return nil, err
		}
		m.binding.Prepare(m.player.match)
	}
	return m, nil
}

// Mark returns Row.Lag for the predicted rows of a state, by id. It reads Tick, Me, Rows and Texts. The error is a
// panic of the game's logic, after which the Marker is of no use.
func (m *Marker) Mark(recorded *game.Sight) (lags map[uint32]float32, err error) {
	defer catch(&err)
	s := &m.state
	s.Tick, s.Me, s.Texts, s.WithOthers = recorded.Tick, recorded.Me, recorded.Texts, true
	rows := slices.DeleteFunc(slices.Clone(recorded.Rows), func(r game.SightRow) bool { return int(r.Kind) >= m.kinds })
	if m.binding == nil {
		s.Rows = rows
	} else {
		for i := range m.revisions {
			m.revisions[i]++
		}
		m.binding.ToLocal(&s.Sight, &game.Sight{Rows: rows, Revisions: game.Revisions{Kinds: m.revisions}})
	}
	m.player.restart(s)
	lags = map[uint32]float32{}
	for _, x := range m.player.marks {
		if m.binding == nil {
			lags[x.id] = x.lag[0]
			continue
		}
		for _, r := range leading(s.Rows[binding.Search(s.Rows, x.id):], x.id) {
			m.binding.ServerRows(r.ID, r.Kind, func(id uint32, _ uint8) { lags[id] = x.lag[0] })
		}
	}
	return lags, nil
}
