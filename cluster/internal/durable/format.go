package durable

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/results"
	"github.com/overtime-server/overtime/cluster/internal/statediff"
	"github.com/overtime-server/overtime/game/journal"
)

// kind says what a block holds. The values are stored.
type kind uint8

const (
	kindDescription kind = 1 // description as JSON; replaces an earlier one
	kindHeader      kind = 2 // journal.AppendHeader
	kindSnapshot    kind = 3 // a tick (uint32), and the state after it; in the lobby's file only the state
	kindDiff        kind = 4 // a tick (uint32), and the state after it as a statediff from the last snapshot or diff
	kindRecord      kind = 5 // journal.AppendRecord of the next tick
	kindClock       kind = 6 // Unix time in ms (uint64) at which the match was running
	kindEvent       kind = 7 // Event as JSON
	kindSpooled     kind = 8 // the id of an event that the webhook's spool has taken
	kindCommand     kind = 9 // a command of the lobby

	firstOptional kind = 128
	kindEarlier   kind = 128 // the whole file of a sleeping match as it was before a new version of the game rewrote it
)

// status says what had become of a match when its file was started. The values are stored.
type status string

const (
	statusMarker    status = "marker"    // running; the file has no state
	statusRunning   status = "running"   // running on a durable single node
	statusSuspended status = "suspended" // its single node has stopped
	statusParked    status = "parked"    // its node has stopped, after the others had voted themselves out
	statusGivenUp   status = "given_up"  // its node lost its quorum; other nodes may have continued it
	statusSleeping  status = "sleeping"
)

// description is what a node knows of a match besides its state.
type description struct {
	Status status          `json:"status"`
	Time   time.Time       `json:"time"`          // of this description
	Wake   time.Time       `json:"wake,omitzero"` // of a sleeping match; zero if it has no deadline
	Spec   admin.MatchSpec `json:"spec"`
	Key    []byte          `json:"key_hash,omitempty"` // of the idempotency key that created the match
	Match  admin.Match     `json:"match"`              // as the API last showed it

	Nodes   int      `json:"nodes,omitempty"`      // size of the cluster
	Members []string `json:"members,omitempty"`    // data folders of its standby and witness, or else their node ids
	Epoch   uint32   `json:"next_epoch,omitempty"` // in which a parked match continues

	// Of a checkpoint; see store.Checkpoint.
	Generation int64  `json:"generation,omitempty"`
	First      uint32 `json:"first_tick,omitempty"`
	Synced     uint32 `json:"synced_tick,omitempty"`
}

// contents is what a match file says, as of its last intact block.
type contents struct {
	description
	header  journal.Header
	state   []byte           // nil in a marker
	tick    uint32           // of state
	records []journal.Record // of the ticks after it
	alive   time.Time        // when the match last ran
	events  []results.Event  // that may not have been spooled
	earlier []byte           // see kindEarlier

	reverted bool  // this is the earlier state of a file that another version of the game has rewritten
	damage   error // why the rest of the file was not read; nil if it only ends early
	spare    []byte
}

func (c *contents) lastTick() uint32 { return c.tick + uint32(len(c.records)) }

// wakeTime returns when a sleeping match must wake, or the zero time.
func (c *contents) wakeTime() time.Time {
	if c == nil {
		return time.Time{}
	}
	return c.Wake
}

// complete reports whether the file has all that its status promises.
func (c *contents) complete() bool { return c.Status == statusMarker || c.state != nil }

// decode reads a match file, and keeps parts of it. It runs no game code. After an error the description is still set
// if it could be read.
func decode(file []byte) (*contents, error) {
	c := &contents{}
	err := scan(file, matchMagic, c.read)
	if c.spare = nil; !c.complete() {
		return c, cmp.Or(err, errors.New("file is truncated before the match state"))
	}
	if !errors.Is(err, errTorn) {
		c.damage = err
	}
	return c, nil
}

var errBlock = errors.New("a block is malformed or out of order")

func (c *contents) read(k kind, b []byte) error {
	switch {
	case k == kindDescription:
		return c.readDescription(b)
	case c.Status == "":
		return errBlock
	case k == kindHeader && c.header.Game == "":
		return journal.DecodeHeader(b, &c.header)
	case k == kindSnapshot && c.header.Game != "" && c.state == nil && len(b) > 4:
		c.tick, c.state = binary.LittleEndian.Uint32(b), slices.Clone(b[4:])
	case k == kindClock && len(b) == 8:
		c.alive = time.UnixMilli(int64(binary.LittleEndian.Uint64(b)))
	case c.state == nil:
		return errBlock
	case k == kindDiff && len(b) > 4:
		return c.readDiff(binary.LittleEndian.Uint32(b), b[4:])
	case k == kindRecord:
		var r journal.Record
		if err := journal.DecodeRecord(b, &r); err != nil || r.Tick != c.lastTick()+1 {
			return cmp.Or(err, errBlock)
		}
		c.records = append(c.records, r)
	case k == kindEvent:
		var e results.Event
		if err := json.Unmarshal(b, &e); err != nil {
			return err
		}
		c.events = append(c.events, e)
	case k == kindEarlier:
		c.earlier = slices.Clone(b)
	case k == kindSpooled:
		c.events = slices.DeleteFunc(c.events, func(e results.Event) bool { return e.ID == string(b) })
	default:
		return errBlock
	}
	return nil
}

func (c *contents) readDescription(b []byte) error {
	var d description
	if err := json.Unmarshal(b, &d); err != nil {
		return err
	}
	switch d.Status {
	case statusMarker, statusRunning, statusSuspended, statusParked, statusGivenUp, statusSleeping:
	default:
		return fmt.Errorf("unknown status %.20q", d.Status)
	}
	if c.Status != "" && c.Status != d.Status {
		return errBlock
	}
	if string(d.Spec.Settings) == "null" {
		d.Spec.Settings = nil
	}
	c.description, c.alive = d, d.Time
	return nil
}

func (c *contents) readDiff(tick uint32, diff []byte) error {
	state, err := statediff.Apply(c.spare[:0], c.state, diff, journal.MaxState)
	if err != nil || len(state) == 0 || tick < c.lastTick() {
		return cmp.Or(err, errBlock)
	}
	c.state, c.spare, c.tick, c.records = state, c.state, tick, nil
	return nil
}

// appendMarker appends the start of a match file.
func appendMarker(b []byte, d *description) []byte {
	return appendJSON(append(b, matchMagic...), kindDescription, d)
}

// encoder turns the ticks of a match into blocks. It is pure.
type encoder struct {
	// records selects records with occasional checkpoints, which are much smaller than a diff for each tick. They
	// are for deterministic real-time games; reading them back runs the game.
	records bool

	hz     uint32
	differ statediff.Differ
	base   []byte // state of the last snapshot or diff
	tick   uint32 // of base
	size   int    // bytes of the block that holds base
	since  int    // bytes of records after it
}

// Seconds between two checkpoints. Within these bounds, checkpoints take no more room than the records between them.
const (
	minCheckpoint = 2
	maxCheckpoint = 10
)

// appendStart appends the start of a file with a state.
func (e *encoder) appendStart(b []byte, d *description, h *journal.Header, tick uint32, state []byte) []byte {
	e.hz, e.base, e.tick, e.size, e.since = uint32(h.Hz), append(e.base[:0], state...), tick, len(state), 0
	return appendState(b, d, h, tick, state)
}

// appendState appends a file that has one state.
func appendState(b []byte, d *description, h *journal.Header, tick uint32, state []byte) []byte {
	b = appendMarker(b, d)
	b = appendBlock(b, kindHeader, func(b []byte) []byte { return journal.AppendHeader(b, h) })
	return appendBlock(b, kindSnapshot, func(b []byte) []byte {
		return append(binary.LittleEndian.AppendUint32(b, tick), state...)
	})
}

func appendRecord(b []byte, rec *journal.Record) []byte {
	return appendBlock(b, kindRecord, func(b []byte) []byte { return journal.AppendRecord(b, rec) })
}

// appendTick appends a tick. With checkpoint, reading it back does not depend on the game's code.
func (e *encoder) appendTick(b []byte, rec *journal.Record, state []byte, checkpoint bool) []byte {
	start, age := len(b), rec.Tick-e.tick
	if e.records && !checkpoint && age < maxCheckpoint*e.hz && (age < minCheckpoint*e.hz || e.since < e.size) {
		b = appendRecord(b, rec)
		e.since += len(b) - start
		return b
	}
	b = appendBlock(b, kindDiff, func(b []byte) []byte {
		return e.differ.Append(binary.LittleEndian.AppendUint32(b, rec.Tick), e.base, state)
	})
	e.base, e.tick, e.size, e.since = append(e.base[:0], state...), rec.Tick, len(b)-start, 0
	return b
}

func appendClock(b []byte, now time.Time) []byte {
	return appendBlock(b, kindClock, func(b []byte) []byte {
		return binary.LittleEndian.AppendUint64(b, uint64(now.UnixMilli()))
	})
}
