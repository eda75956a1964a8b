// Package screen derives what was on a player's screen from what the player was sent. It is pure.
//
// A client draws the rows that it predicts at the tick for which it sends input, and all others as they were some ticks
// before. A recording has that lag for each state frame, and the game's logic says which rows are predicted.
package screen

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/delta"
)

// tickParts is the unit of segment.Tick.Lag.
const tickParts = 256

// Compose returns the track of a player's screen. now is that player's track, and before that of the preceding segment.
// If before is nil, or has other kinds or another level, the others stand still until the lag has passed. static is the
// recorded level, and def may be a later version of the game. The result shares memory with now.
//
// The error is a segment.ErrDamaged, or says why the game's logic cannot read the recording, as after a panic.
func Compose(def game.Def, static []byte, before, now *segment.Track) (*segment.Track, error) {
	if len(now.Ticks) == 0 {
		return now, nil
	}
	w := &now.Welcome
	kinds := delta.KindsFromWire(w.Kinds)
	tables, err := delta.NewTables(kinds)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", segment.ErrDamaged, err)
	}
	h := &history{kinds: kinds, texts: game.NewRows(nil), team: w.Team, reach: reach(def, now)}
	h.texts.AllowLargeTexts() // the match has applied its own limit
	seats := max(int(w.Seats), int(w.SeatsWide))
	setup := game.Setup{Hz: int(w.Hz), Seats: seats, Settings: now.Settings, Static: static}
	h.marker, err = predict.NewMarker(def, setup, kinds, w.Description)
	if err != nil && !errors.Is(err, predict.ErrSight) {
		return nil, err
	}
	if continues(before, now) {
		first, needed := now.Ticks[0].Tick, h.reach/tickParts+1+uint32(w.Every)
		if err := h.read(before, first-min(first, needed), func(int, [][]byte) {}); err != nil {
			return nil, err
		}
	}
	out, e := *now, newEncoder(tables, w, h.texts)
	out.Ticks = slices.Clone(now.Ticks)
	err = h.read(now, 0, func(i int, others [][]byte) {
		t := &out.Ticks[i]
		t.State = e.append(others, t.Tick, h.picture(min(t.Lag, h.reach)))
	})
	if err != nil {
		return nil, err
	}
	return &out, nil
}

// reach returns the largest lag that a track is drawn with. The server does not believe more than it can rewind.
func reach(def game.Def, t *segment.Track) (lag uint32) {
	for i := range t.Ticks {
		lag = max(lag, t.Ticks[i].Lag)
	}
	if def.Remembers() {
		return min(lag, uint32(def.WithDefaults().Rewind*int(t.Welcome.Hz)/1000)*tickParts)
	}
	return lag
}

// continues reports whether the states of two tracks can be interpolated.
func continues(before, now *segment.Track) bool {
	if before == nil || len(before.Ticks) == 0 {
		return false
	}
	a, b := &before.Welcome, &now.Welcome
	return before.Ticks[len(before.Ticks)-1].Tick+1 == now.Ticks[0].Tick && a.Hz == b.Hz && a.MapHash == b.MapHash &&
		reflect.DeepEqual(a.Kinds, b.Kinds)
}
