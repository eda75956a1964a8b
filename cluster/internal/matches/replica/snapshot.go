package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/overtime-server/overtime/cluster/internal/base/binread"
	"github.com/overtime-server/overtime/game/journal"
)

// Snapshot is a whole state on its way to a receiver.
//
// Encoded, little-endian: 4 bytes "OVS" and the version, length uint32 of what follows up to the checksum, match length uint8 and
// id, epoch, term and tick uint32, hash uint64, flags uint8, with snapshotStatic a uvarint length and Static, the
// state, and CRC-32C of all before.
type Snapshot struct {
	Match string
	Epoch uint32 // in which it was made
	Since uint32 // term of the owner
	Tick  uint32
	Hash  uint64 // state hash
	Diff  bool   // ticks after it come as state differences
	State []byte // at most journal.MaxState bytes

	// Static is that of the match's journal.Header. A Begin leaves it out, because it would delay other matches' ticks.
	Static string
}

// The flags of a snapshot.
const (
	snapshotDiff   = 1 << 0
	snapshotStatic = 1 << 1 // from journal.Format8 on
)

const (
	snapshotMagic = "OVS\x01"
	snapshotFixed = 1 + 3*4 + 8 + 1 // between length and state, without the id
	snapshotRest  = len(snapshotMagic) + 4 + 4
	maxContent    = journal.MaxState + binary.MaxVarintLen32 + journal.MaxDeflatedStatic
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Append appends the snapshot's encoding to b.
func (s *Snapshot) Append(b []byte) []byte {
	le, at := binary.LittleEndian, len(b)
	b = append(b, snapshotMagic...)
	b = le.AppendUint32(b, 0) // the length
	b = append(b, byte(len(s.Match)))
	b = append(b, s.Match...)
	b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, s.Epoch), s.Since), s.Tick)
	b = le.AppendUint64(b, s.Hash)
	b = append(b, boolByte(s.Diff))
	if s.Static != "" {
		b[len(b)-1] |= snapshotStatic
		b = append(binary.AppendUvarint(b, uint64(len(s.Static))), s.Static...)
	}
	b = append(b, s.State...)
	le.PutUint32(b[at+len(snapshotMagic):], uint32(len(b)-at-len(snapshotMagic)-4))
	return le.AppendUint32(b, crc32.Checksum(b[at:], castagnoli))
}

// ParseSnapshot reads one snapshot, which is all of b. State lies in b. Errors wrap [ErrSnapshot].
func ParseSnapshot(b []byte) (*Snapshot, error) {
	if len(b) < snapshotRest || string(b[:4]) != snapshotMagic {
		return nil, fmt.Errorf("%w: not a snapshot", ErrSnapshot)
	}
	body, sum := b[:len(b)-4], binary.LittleEndian.Uint32(b[len(b)-4:])
	if crc32.Checksum(body, castagnoli) != sum {
		return nil, fmt.Errorf("%w: checksum mismatch", ErrSnapshot)
	}
	d := binread.New(body[4:])
	d.Require(int64(d.Uint32()) == int64(len(body)-8))
	s := &Snapshot{Match: string(d.Short(maxMatch))}
	s.Epoch, s.Since, s.Tick = d.Uint32(), d.Uint32(), d.Uint32()
	s.Hash = d.Uint64()
	flags := d.Byte()
	d.Require(flags <= snapshotDiff|snapshotStatic)
	if s.Diff = flags&snapshotDiff != 0; flags&snapshotStatic != 0 {
		s.Static = string(d.Bytes(journal.MaxDeflatedStatic))
		d.Require(s.Static != "")
	}
	s.State = d.Rest(journal.MaxState)
	if d.Failed() || s.Match == "" {
		return nil, fmt.Errorf("%w: malformed content", ErrSnapshot)
	}
	return s, nil
}

// ReadSnapshot reads one snapshot from a bulk connection, of which at most limit bytes are State and Static (0: as many
// as there may be). Memory grows with what has arrived, not with what is announced. The bytes are for [ParseSnapshot].
func ReadSnapshot(r io.Reader, limit int) ([]byte, error) {
	if limit <= 0 || limit > maxContent {
		limit = maxContent
	}
	head := make([]byte, len(snapshotMagic)+4)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	n := int64(binary.LittleEndian.Uint32(head[4:]))
	if string(head[:4]) != snapshotMagic || n < snapshotFixed || n > int64(limit)+snapshotFixed+maxMatch {
		return nil, fmt.Errorf("%w: declared size of %d bytes is out of range", ErrSnapshot, n)
	}
	var buf bytes.Buffer
	buf.Write(head)
	if got, err := io.CopyN(&buf, r, n+4); err != nil {
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return nil, fmt.Errorf("%w: read %d of %d bytes: %w", ErrSnapshot, got, n+4, err)
	}
	return buf.Bytes(), nil
}
