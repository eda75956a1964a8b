package matchfile

import (
	"encoding/binary"
	"encoding/json"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/statediff"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const magic = "OVTMTCH\x01"

// The kinds of blocks. The values are stored.
const (
	kindDescription blockfile.Kind = 1 // Description as JSON; replaces an earlier one
	kindHeader      blockfile.Kind = 2 // journal.AppendHeader
	kindSnapshot    blockfile.Kind = 3 // a tick (uint32), and the state after it
	kindDiff        blockfile.Kind = 4 // the same, as a statediff from the last snapshot or diff
	kindRecord      blockfile.Kind = 5 // journal.AppendRecord of the next tick
	kindClock       blockfile.Kind = 6 // Unix time in ms (uint64) at which the match was running
	kindEvent       blockfile.Kind = 7 // results.Event as JSON
	kindSpooled     blockfile.Kind = 8 // the id of an event that the webhook's spool has taken

	// kindEarlier has the whole file of a sleeping match as it was before a new version of the game rewrote it.
	kindEarlier = blockfile.FirstOptional
	// kindConfirmed is empty; see File.Confirmed. It lasts until the next diff.
	kindConfirmed = blockfile.FirstOptional + 2
)

// AppendMarker appends the start of a file.
func AppendMarker(b []byte, d *Description) []byte { return AppendDescription(append(b, magic...), d) }

// AppendState appends a whole file that has one state.
func AppendState(b []byte, d *Description, h *journal.Header, tick uint32, state []byte) []byte {
	b = AppendMarker(b, d)
	b = blockfile.AppendFunc(b, kindHeader, func(b []byte) []byte { return journal.AppendHeader(b, h) })
	return blockfile.AppendFunc(b, kindSnapshot, func(b []byte) []byte {
		return append(binary.LittleEndian.AppendUint32(b, tick), state...)
	})
}

// AppendDescription appends a description that replaces the earlier one. It must have the same status.
func AppendDescription(b []byte, d *Description) []byte { return appendJSON(b, kindDescription, d) }

// AppendClock notes that the match is running at a time.
func AppendClock(b []byte, now time.Time) []byte {
	return blockfile.AppendFunc(b, kindClock, func(b []byte) []byte {
		return binary.LittleEndian.AppendUint64(b, uint64(now.UnixMilli()))
	})
}

// AppendEvents appends events that the webhook's spool does not have yet.
func AppendEvents(b []byte, events []results.Event) []byte {
	for _, e := range events {
		b = appendJSON(b, kindEvent, e)
	}
	return b
}

// AppendSpooled notes that the webhook's spool has taken an event.
func AppendSpooled(b []byte, id string) []byte { return blockfile.Append(b, kindSpooled, []byte(id)) }

// AppendConfirmed comes before the first record of a tick whose state should have been stored; see File.Confirmed.
func AppendConfirmed(b []byte) []byte { return blockfile.Append(b, kindConfirmed, nil) }

func appendRecord(b []byte, rec *journal.Record) []byte {
	return blockfile.AppendFunc(b, kindRecord, func(b []byte) []byte { return journal.AppendRecord(b, rec) })
}

func appendJSON(b []byte, k blockfile.Kind, v any) []byte {
	payload, _ := json.Marshal(v) // plain data, and JSON that was validated
	return blockfile.Append(b, k, payload)
}

// Encoder turns the ticks of a match into blocks. The zero value is ready. One goroutine may use it at a time.
type Encoder struct {
	// Records selects records with occasional diffs, which are much smaller than a diff for each tick. They are for
	// deterministic real-time games; reading them back runs the game.
	Records bool

	hz     uint32
	differ statediff.Differ
	base   loop.State // of the last snapshot or diff
	tick   uint32     // of base
	size   int        // bytes of the block that holds base
	since  int        // bytes of records after it
	diffs  int        // in the file
}

// Seconds between two diffs. Within these bounds, diffs take no more room than the records between them.
const (
	minDiffAge = 2
	maxDiffAge = 10
)

// Reading a diff copies the whole state, however small the diff is. A file is slow to read beyond both of these.
const (
	maxCopiedBytes = 1 << 30
	maxDiffs       = 1024
)

// SlowToRead reports whether the file should be started again, so that it does not prolong a restart.
func (e *Encoder) SlowToRead() bool {
	return e.diffs > maxDiffs && int64(e.diffs)*int64(e.base.Len()) > maxCopiedBytes
}

// AppendStart appends the start of a file with a state.
func (e *Encoder) AppendStart(b []byte, d *Description, h *journal.Header, tick uint32, state *loop.State) []byte {
	e.hz, e.tick = uint32(h.Hz), tick
	e.size = state.Len()
	e.since, e.diffs = 0, 0
	e.base.Set(state)
	return AppendState(b, d, h, tick, state.Bytes())
}

// AppendTick appends a tick, given the state after it. With diff, reading it back does not depend on the game's code.
func (e *Encoder) AppendTick(b []byte, rec *journal.Record, state *loop.State, diff bool) []byte {
	start, age := len(b), rec.Tick-e.tick
	diff = diff || rec.Skips() // its list of events may not fit another version of the game
	if e.Records && !diff && age < maxDiffAge*e.hz && (age < minDiffAge*e.hz || e.since < e.size) {
		b = appendRecord(b, rec)
		e.since += len(b) - start
	} else {
		b = e.AppendDiff(b, rec.Tick, state)
	}
	return b
}

// StateTick returns the tick of the last state that was appended. Reading later ticks back runs the game.
func (e *Encoder) StateTick() uint32 { return e.tick }

// AppendDiff appends the state after any later tick.
func (e *Encoder) AppendDiff(b []byte, tick uint32, state *loop.State) []byte {
	start := len(b)
	b = blockfile.AppendFunc(b, kindDiff, func(b []byte) []byte {
		return e.differ.AppendState(binary.LittleEndian.AppendUint32(b, tick), &e.base, state)
	})
	e.base.Set(state)
	e.tick = tick
	e.size, e.since = len(b)-start, 0
	e.diffs++
	return b
}

// Standalone returns a file with the state and the records of f, which a single node can continue.
func (f *File) Standalone() []byte {
	d := f.Description
	d.FencingToken = 0
	if d.Status != Sleeping {
		d.Status = Suspended
	}
	file := AppendState(nil, &d, &f.Header, f.Tick, f.State)
	if f.Confirmed {
		file = AppendConfirmed(file)
	}
	for i := range f.Records {
		file = appendRecord(file, &f.Records[i])
	}
	return file
}
