package blockfile

import (
	"bufio"
	"encoding/binary"
	"io"
)

// These functions read parts of a file that is too large for Scan. Their errors are those of Scan, and of r.

// CheckMagic checks the start of a file.
func CheckMagic(r io.ReaderAt, magic string) error {
	b := make([]byte, len(magic))
	if _, err := r.ReadAt(b, 0); err != nil {
		return err
	}
	return Scan(b, magic, nil)
}

// Skip returns the offset after the block at an offset, in a file of a size. It does not check the payload.
func Skip(r io.ReaderAt, at, size int64) (next int64, err error) {
	head := make([]byte, HeadSize)
	if _, err := r.ReadAt(head, at); err != nil {
		return 0, err
	}
	if !validHead(head) {
		return 0, errHead
	}
	if next = at + HeadSize + int64(binary.LittleEndian.Uint32(head)); next > size {
		return 0, ErrTorn
	}
	return next, nil
}

// ReadAt returns the payload of the block at an offset, in a file of a size.
func ReadAt(r io.ReaderAt, at, size int64) ([]byte, error) {
	next, err := Skip(r, at, size)
	if err != nil {
		return nil, err
	}
	b := make([]byte, next-at)
	if _, err := r.ReadAt(b, at); err != nil {
		return nil, err
	}
	_, payload, err := cut(b)
	return payload, err
}

// Find returns the first offset from one on at which a block of a kind begins, or else size.
func Find(r io.ReaderAt, at, size int64, k Kind) int64 {
	for in := bufio.NewReader(io.NewSectionReader(r, at, size-at)); ; at++ {
		head, err := in.Peek(HeadSize)
		if err != nil {
			return size
		}
		if Kind(head[4]) == k && validHead(head) {
			return at
		}
		_, _ = in.Discard(1) // it is buffered
	}
}
