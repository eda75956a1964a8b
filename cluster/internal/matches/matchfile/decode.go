package matchfile

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/statediff"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game/journal"
)

// File is what a match file says, as of its last intact block.
type File struct {
	Description
	Header  journal.Header
	State   []byte           // nil in a marker, and if Unreadable
	Tick    uint32           // of State
	Records []journal.Record // of the ticks after it
	Alive   time.Time        // when the match last ran
	Events  []results.Event  // that may not have been spooled

	// Confirmed says that somebody relies on the outcome of one of the Records; see loop.Core.Confirms.
	Confirmed bool

	// Unreadable says why this program cannot read the state of a file that is not damaged, such as one of a later
	// release. Of the rest, only the Description may be known. Nothing may rewrite such a file.
	Unreadable error
	Damage     error // why the rest of the file was not read; nil if it only ends early
	Reverted   bool  // this is the earlier state of a file that another version of the game has rewritten

	earlier []byte // see kindEarlier
	spare   []byte
}

// Unreadable returns the File of a match of which nothing can be read, not even its Status.
func Unreadable(why error) *File { return &File{Unreadable: why} }

// LastTick returns the tick that the match has reached after the Records.
func (f *File) LastTick() uint32 { return f.Tick + uint32(len(f.Records)) }

// HasState reports whether the file is more than a marker.
func (f *File) HasState() bool { return f.State != nil || f.Unreadable != nil }

// Decode reads a match file, and copies what it keeps. It runs no game logic. An error means that the file is damaged
// before the end of its first state. The File is never nil, and has the description if that could be read.
func Decode(file []byte) (*File, error) {
	f := &File{}
	err := blockfile.Scan(file, magic, f.read)
	f.spare = nil
	switch {
	case errors.Is(err, blockfile.ErrNewer):
		return Unreadable(err), nil
	case f.Unreadable != nil:
	case f.Status != Marker && f.State == nil:
		return f, cmp.Or(err, errors.New("file is truncated before the match state"))
	case !errors.Is(err, blockfile.ErrTorn):
		f.Damage = err
	}
	return f, nil
}

// Intact returns the blocks of a file that Decode reads, without a damaged or torn rest.
func Intact(file []byte) []byte {
	f, size := &File{}, min(len(magic), len(file))
	_ = blockfile.Scan(file, magic, func(k blockfile.Kind, b []byte) error { // Decode reports the error
		err := f.read(k, b)
		if err == nil {
			size += blockfile.HeadSize + len(b)
		}
		return err
	})
	return file[:size]
}

// DamagedWithin reports whether intact blocks follow the part of a file that Decode reads. If none does, the file ends
// in a write that a power cut has interrupted before it was synced.
func DamagedWithin(file []byte) bool { return blockfile.HasBlock(file[len(Intact(file)):]) }

func (f *File) read(k blockfile.Kind, b []byte) error {
	switch {
	case k == kindConfirmed:
		f.Confirmed = true
	case k > kindEarlier:
	case k == kindDescription:
		return f.readDescription(b)
	case f.Status == "":
		return blockfile.ErrBlock
	case k == kindHeader && f.Header.Game == "":
		return f.readHeader(b)
	case k == kindSnapshot && f.Header.Game != "" && f.State == nil && len(b) > 4:
		f.Tick, f.State = binary.LittleEndian.Uint32(b), slices.Clone(b[4:])
	case k == kindClock && len(b) == 8:
		f.Alive = time.UnixMilli(int64(binary.LittleEndian.Uint64(b)))
	case f.State == nil:
		return blockfile.ErrBlock
	case k == kindDiff && len(b) > 4:
		return f.readDiff(binary.LittleEndian.Uint32(b), b[4:])
	case k == kindRecord:
		var r journal.Record
		if err := journal.DecodeRecord(b, &r); err != nil || r.Tick != f.LastTick()+1 {
			return cmp.Or(err, blockfile.ErrBlock)
		}
		f.Records = append(f.Records, r)
	case k == kindEvent:
		var e results.Event
		if err := json.Unmarshal(b, &e); err != nil {
			return err
		}
		f.Events = append(f.Events, e)
	case k == kindEarlier:
		f.earlier = slices.Clone(b)
	case k == kindSpooled:
		f.Events = slices.DeleteFunc(f.Events, func(e results.Event) bool { return e.ID == string(b) })
	default:
		return blockfile.ErrBlock
	}
	return nil
}

func (f *File) readDescription(b []byte) error {
	var d Description
	if err := json.Unmarshal(b, &d); err != nil {
		return err
	}
	switch d.Status {
	case Marker, Running, Suspended, Parked, GivenUp, Sleeping:
	default:
		return fmt.Errorf("unknown status %.20q", d.Status)
	}
	if f.Status != "" && f.Status != d.Status {
		return blockfile.ErrBlock
	}
	if string(d.Spec.Settings) == "null" {
		d.Spec.Settings = nil
	}
	f.Description, f.Alive = d, d.Time
	return nil
}

func (f *File) readHeader(b []byte) error {
	err := journal.DecodeHeader(b, &f.Header)
	if errors.Is(err, journal.ErrVersion) {
		f.Unreadable = fmt.Errorf("%w: %w", blockfile.ErrNewer, err)
	}
	return err
}

func (f *File) readDiff(tick uint32, diff []byte) error {
	state, err := statediff.Apply(f.spare[:0], f.State, diff, journal.MaxState)
	if err != nil || len(state) == 0 || tick < f.LastTick() {
		return cmp.Or(err, blockfile.ErrBlock)
	}
	f.State, f.spare, f.Tick, f.Records = state, f.State, tick, nil
	f.Confirmed = false
	return nil
}
