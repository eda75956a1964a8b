package loop

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// A tick that grows the state beyond a limit fails like one that panics: it is run again without the event that caused
// it, and if there is none, the match ends. Nobody is blamed, because others may have filled the state. A match that
// comes from an older node beyond a limit can continue as long as it does not grow.

var errStateLimit = errors.New("state limit exceeded")

// stateSize is the size of a state when its rows were last counted.
type stateSize struct {
	bytes int // that the game saves
	rows  int // of the largest channel, or more while all channels together are within the limit

	excess int // see game.Rows.TruncatedBytes
}

// unknownSize is the size of a continued match before its first count.
var unknownSize = stateSize{rows: math.MaxInt32}

// StateSize returns the size of the saved state in bytes, as of a recent tick. Any goroutine.
func (m *Match) StateSize() int { return int(m.saveSize.Load()) }

// checkLimits is called after a tick was applied. collected says that m.rows are those of this tick.
func (m *Match) checkLimits(collected bool) error {
	saved := m.core.State().Len()
	m.saveSize.Store(int64(saved))
	size := stateSize{bytes: saved - m.core.worldAt}
	if saved > journal.MaxState && saved > m.before.Len() {
		return fmt.Errorf("%w: the saved state has %d bytes, the maximum is %d; bound the lists that grow",
			errStateLimit, saved, journal.MaxState)
	}
	if !m.cfg.Game.Atomic && collected {
		return m.checkTexts(m.rows)
	}
	if !m.cfg.Game.Atomic {
		return nil // rows beyond the limit are left out, and checkRows reports that
	}
	rows := m.rows
	if !collected {
		// Counting now blames the tick that added the rows, not the next state frame. Without a command, it is enough
		// that each new row takes at least a byte.
		commands := slices.ContainsFunc(m.core.cur.events, fromOutside)
		if grown := size.bytes - m.size.bytes; !commands && (grown <= 0 || m.size.rows+grown <= game.MaxRows) {
			return nil
		}
		rows = m.rowsToCount()
	}
	var largest game.Channel
	size.rows = rows.Len()
	if size.rows > game.MaxRows {
		largest, size.rows = rows.Largest()
	}
	if size.rows > game.MaxRows && size.rows > m.size.rows {
		kind, count := commonestKind(rows.Channel(largest))
		return fmt.Errorf("%w: channel %s has %d rows, the maximum is %d; %d are of kind %s, so bound that list",
			errStateLimit, largest, size.rows, game.MaxRows, count, Kinds(m.cfg.Game)[kind].Name)
	}
	size.excess = m.size.excess
	m.size = size
	return m.checkTexts(rows)
}

// rowsToCount collects the rows between two state frames. Collecting numbers new texts, which would tell players that
// the tick had a command. So it uses other memory, unless it would have to write the rows of blocks again.
func (m *Match) rowsToCount() *game.Rows {
	rows := m.rows
	if len(rows.Blocks()) == 0 {
		if m.counted == nil {
			m.counted = game.NewRows(Kinds(m.cfg.Game))
		}
		rows = m.counted
	}
	m.core.Rows(rows)
	return rows
}

// limitLog returns the match's log once a minute, because a full state refuses command after command.
func (m *Match) limitLog() *slog.Logger {
	if !m.faults.limited.IsZero() && time.Since(m.faults.limited) < warnEvery {
		return slog.New(slog.DiscardHandler)
	}
	m.faults.limited = time.Now()
	return m.cfg.Log
}

func commonestKind(rows []game.Row) (kind uint8, count int) {
	var counts [math.MaxUint8 + 1]int
	for _, r := range rows {
		if counts[r.Kind]++; counts[r.Kind] > count {
			kind, count = r.Kind, counts[r.Kind]
		}
	}
	return kind, count
}
