package loop

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// From journal.Format8 on, a state has the bytes of the last journal.Record.Diagnostics. They follow the table of large
// saves, and come before the ordinary state:
//
//	saveVersionDiagnostics, their XXH64, uint32 size, the bytes
//
// The state hash covers only their XXH64, which is in a section. A buffer that is used again keeps them, so a tick
// neither hashes nor copies them unless they change.
//
// They take no room from the game: a core drops them when its state would exceed journal.MaxState with them. A standby
// does so in the same tick as the owner, because it hashes the state after each. The owner still has the log, and
// journals it again with its next news.

// savedDiagnostics is match state that the core does not look into, and that the game never sees.
type savedDiagnostics struct {
	data string
	sum  uint64
}

const (
	diagnosticsHead = 1 + 8 + 4
	diagnosticsTag  = 10 // of the section
)

func newSavedDiagnostics(data string) savedDiagnostics {
	if data == "" {
		return savedDiagnostics{}
	}
	return savedDiagnostics{data, xxhash.Sum64String(data)}
}

// WithoutDiagnostics returns a saved state without its diagnostics, and so with another hash. It runs no game logic,
// and returns state itself if that has none. Errors are about a malformed state.
func WithoutDiagnostics(head journal.Header, state []byte) ([]byte, error) {
	if !behavior.Diagnostics.In(head.Format) {
		return state, nil
	}
	c := &Core{head: head, def: game.Def{New: newOpaque}}
	if err := c.Load(state); err != nil || c.diagnostics.data == "" {
		return state, err
	}
	// They are cut out, because a core without its game would not save everything as it was.
	r := codec.NewReader(codec.CutTable(state))
	table := state[:len(state)-r.Len()]
	readDiagnostics(&r)
	worldAt := r.Len() - len(c.world.Save(nil))
	sum := codec.AppendBytes([]byte{diagnosticsTag}, c.appendDiagnosticsSum(nil))
	at := bytes.LastIndex(r.Rest()[:worldAt], sum) // the sections come last
	if at < 0 {
		return state, errState
	}
	return slices.Concat(table, r.Rest()[:at], r.Rest()[at+len(sum):]), nil
}

// size returns the bytes that they add to a state, with their section.
func (d *savedDiagnostics) size() int {
	if d.data == "" {
		return 0
	}
	return diagnosticsHead + len(d.data) + sectionHead + 8
}

// append appends to b, which may be the beginning of old: an earlier state, or empty.
func (d *savedDiagnostics) append(b, old []byte) []byte {
	if d.data == "" {
		return b
	}
	head := [diagnosticsHead]byte{saveVersionDiagnostics}
	binary.LittleEndian.PutUint64(head[1:], d.sum)
	binary.LittleEndian.PutUint32(head[9:], uint32(len(d.data)))
	end := len(b) + len(head) + len(d.data)
	if end <= len(old) && cap(b) == cap(old) && bytes.HasPrefix(old[len(b):], head[:]) {
		return b[:end]
	}
	return append(append(b, head[:]...), d.data...)
}

// readDiagnostics reads them if they come next, and returns nil otherwise.
func readDiagnostics(r *codec.Reader) []byte {
	if r.Len() == 0 || r.Rest()[0] != saveVersionDiagnostics {
		return nil
	}
	r.Byte()
	sum, data := r.Uint64(), r.Bytes()
	r.Require(len(data) > 0 && xxhash.Sum64(data) == sum)
	return data
}

func (c *Core) appendDiagnosticsSum(b []byte) []byte {
	if c.diagnostics.data == "" {
		return b
	}
	return binary.LittleEndian.AppendUint64(b, c.diagnostics.sum)
}

func (c *Core) loadDiagnosticsSum(r *codec.Reader) {
	r.Require(r.Len() == 0 || r.Uint64() == c.diagnostics.sum)
}
