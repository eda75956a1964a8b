package archive

import (
	"os"
	"strconv"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
)

// A tail is a blockfile of the messages that a standby would have been sent.
const (
	tailMagic                 = "OTRTAIL\x01"
	blockChunk blockfile.Kind = 1
)

// A TailFile lets the newest ticks of a run outlast a crash of a single node. It belongs to one goroutine.
type TailFile struct {
	archive *Archive
	match   string
	name    name
	file    *os.File
}

// TailFile returns the tail of a run, without touching the disk.
func (a *Archive) TailFile(match string, epoch uint32) *TailFile {
	return &TailFile{archive: a, match: match, name: name{strconv.FormatUint(uint64(epoch), 10), kindTail}}
}

// Append adds a message. The first one, also after Close, replaces what the file has.
func (t *TailFile) Append(chunk []byte) (err error) {
	var b []byte
	if t.file == nil {
		if err := t.archive.makeRoom(len(chunk)); err != nil {
			return err
		}
		_ = os.Remove(t.archive.path(t.match, t.name)) // ext4 would flush a file that is truncated and written again
		if t.file, err = t.archive.create(t.match, t.name, os.O_TRUNC); err != nil {
			return err
		}
		b = []byte(tailMagic)
	}
	_, err = t.file.Write(blockfile.Append(b, blockChunk, chunk))
	return err
}

// Close keeps the file for the next start.
func (t *TailFile) Close() {
	if t.file != nil {
		_ = t.file.Close() // Append has reported what could not be written
		t.file = nil
	}
}

// Remove deletes the file. One that is left does no harm.
func (t *TailFile) Remove() {
	t.Close()
	r := t.archive.lock(t.match, true)
	defer t.archive.unlock(r)
	_ = t.archive.remove(r, t.name)
}

// Tails returns the messages in the tails that Open has found, as far as each file is intact. It deletes the files
// without any.
func (a *Archive) Tails() (chunks [][]byte) {
	for _, match := range a.Matches() {
		r := a.lock(match, true)
		for n := range r.files {
			if n.kind != kindTail {
				continue
			}
			before := len(chunks)
			b, _ := os.ReadFile(a.path(match, n))
			_ = blockfile.Scan(b, tailMagic, func(_ blockfile.Kind, chunk []byte) error {
				chunks = append(chunks, chunk)
				return nil
			})
			if len(chunks) == before {
				_ = a.remove(r, n)
			}
		}
		a.unlock(r)
	}
	return chunks
}
