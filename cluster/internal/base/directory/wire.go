package directory

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/binread"
)

// MaxMessage is how many bytes of records fit one best-effort message with room for gossip's own headers.
const MaxMessage = 1200

// maxDigest bounds the owners that Diff reads from one digest.
const maxDigest = 1 << 16

// Errors of Parse and Diff.
var (
	errShort   = errors.New("directory: truncated message")
	errVersion = errors.New("directory: unknown version")
	errField   = errors.New("directory: field out of bounds")
)

// version is in the upper half of a record's first byte and is the first byte of a digest.
const version = 1

// Append appends records to dst. Each is: version and state, epoch, sequence, epoch - since, age as varints, then match, owner,
// standby, witness, each with its length before it. About 70 bytes with ids of 17.
func Append(dst []byte, recs ...Record) []byte {
	for i := range recs {
		r := &recs[i]
		dst = append(dst, version<<4|byte(r.State))
		for _, v := range [...]uint32{r.Epoch, r.Seq, r.Epoch - r.Since, uint32(r.Age)} {
			dst = binary.AppendUvarint(dst, uint64(v))
		}
		for _, s := range [...]string{r.Match, r.Owner, r.Standby, r.Witness} {
			dst = append(append(dst, byte(len(s))), s...)
		}
	}
	return dst
}

// Messages appends records to as few messages of at most limit bytes as fit in their order; limit is at least 300, which
// holds any one record.
func Messages(limit int, recs ...Record) [][]byte {
	var out [][]byte
	var msg []byte
	for i := range recs {
		n := len(msg)
		msg = Append(msg, recs[i])
		if n > 0 && len(msg) > limit {
			out = append(out, msg[:n:n])
			msg = slices.Clone(msg[n:])
		}
	}
	if len(msg) > 0 {
		out = append(out, msg)
	}
	return out
}

// Parse reads the records of one message or pull. The result shares no memory with b. The first malformed record fails all.
func Parse(b []byte) ([]Record, error) {
	var recs []Record
	for at := 0; at < len(b); {
		r, n, err := parse(b[at:])
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", len(recs), err)
		}
		recs = append(recs, r)
		at += n
	}
	return recs, nil
}

// parse reads one record and returns its length.
func parse(b []byte) (r Record, n int, err error) {
	c := binread.New(b)
	head := c.Byte()
	if !c.Failed() && head>>4 != version {
		return r, 0, errVersion
	}
	r.State = State(head & 15)
	r.Epoch, r.Seq = uint32(c.Uvarint(MaxCount)), uint32(c.Uvarint(MaxCount))
	r.Since = r.Epoch - uint32(c.Uvarint(uint64(r.Epoch)))
	r.Age = uint16(c.Uvarint(maxAge))
	r.Match, r.Owner, r.Standby, r.Witness = readID(&c), readID(&c), readID(&c), readID(&c)
	c.Require(r.valid())
	return r, len(b) - c.Len(), failure(&c)
}

func readID(c *binread.Reader) string { return string(c.Short(maxID)) }

// failure returns the error of a reader, or nil.
func failure(c *binread.Reader) error {
	switch {
	case c.Truncated():
		return errShort
	case c.Failed():
		return errField
	}
	return nil
}
