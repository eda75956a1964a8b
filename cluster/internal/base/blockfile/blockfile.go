// Package blockfile encodes append-only files of checksummed blocks. It is pure.
//
// A file begins with a magic string of eight bytes, the last of which is the version of its format. Blocks follow. All
// integers are little-endian.
//
//	length   uint32  bytes of the payload
//	kind     uint8
//	payload  uint32  CRC-32C of the payload
//	head     uint32  CRC-32C of the nine bytes before
//	                 the payload
//
// A crash leaves at most an incomplete block at the end.
package blockfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// Kind says what a block holds.
type Kind uint8

// FirstOptional is the lowest Kind that a reader skips if it does not know it.
const FirstOptional Kind = 128

// HeadSize is the number of bytes before a block's payload.
const HeadSize = 13

// Errors of Scan, and of its callers.
var (
	ErrTorn  = errors.New("file is truncated inside a block")
	ErrNewer = errors.New("it was written by a later release of Overtime")
	ErrBlock = errors.New("a block is malformed or out of order")
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// AppendFunc appends a block whose payload is what fill appends.
func AppendFunc(b []byte, k Kind, fill func([]byte) []byte) []byte {
	start := len(b)
	b = fill(append(b, make([]byte, HeadSize)...))
	head, payload := b[start:], b[start+HeadSize:]
	binary.LittleEndian.PutUint32(head, uint32(len(payload)))
	head[4] = byte(k)
	binary.LittleEndian.PutUint32(head[5:], crc32.Checksum(payload, castagnoli))
	binary.LittleEndian.PutUint32(head[9:], crc32.Checksum(head[:9], castagnoli))
	return b
}

// Append appends a block.
func Append(b []byte, k Kind, payload []byte) []byte {
	return AppendFunc(b, k, func(b []byte) []byte { return append(b, payload...) })
}

// Scan calls visit for each block of a file, until a block is incomplete (ErrTorn), damaged, or refused by visit. It
// returns ErrNewer for a file of a higher version than that in magic.
func Scan(file []byte, magic string, visit func(k Kind, payload []byte) error) error {
	version := len(magic) - 1
	switch {
	case len(file) < len(magic):
		return ErrTorn
	case string(file[:version]) != magic[:version] || file[version] == 0:
		return errors.New("unrecognized file header")
	case file[version] > magic[version]:
		return fmt.Errorf("%w: the file has format %d, this program supports up to %d", ErrNewer, file[version],
			magic[version])
	}
	for at := len(magic); at < len(file); {
		k, payload, err := cut(file[at:])
		if err == nil {
			err = visit(k, payload)
		}
		if err != nil {
			return fmt.Errorf("at byte %d: %w", at, err)
		}
		at += HeadSize + len(payload)
	}
	return nil
}

// HasBlock reports whether an intact block begins at any of some bytes.
func HasBlock(b []byte) bool {
	for ; len(b) >= HeadSize; b = b[1:] {
		if !validHead(b) {
			continue
		}
		if _, _, err := cut(b); err == nil {
			return true
		}
	}
	return false
}

var errHead = errors.New("block header checksum mismatch")

func validHead(b []byte) bool {
	return crc32.Checksum(b[:9], castagnoli) == binary.LittleEndian.Uint32(b[9:])
}

func cut(b []byte) (k Kind, payload []byte, err error) {
	if len(b) < HeadSize {
		return 0, nil, ErrTorn
	}
	if !validHead(b) {
		if len(bytes.TrimLeft(b, "\x00")) == 0 { // after a power loss the size of a file can be ahead of its data
			return 0, nil, ErrTorn
		}
		return 0, nil, errHead
	}
	end := HeadSize + int64(binary.LittleEndian.Uint32(b))
	if end > int64(len(b)) {
		return 0, nil, ErrTorn
	}
	payload = b[HeadSize:end:end]
	if crc32.Checksum(payload, castagnoli) != binary.LittleEndian.Uint32(b[5:]) {
		return 0, nil, errors.New("block checksum mismatch")
	}
	return Kind(b[4]), payload, nil
}
