package recordings

import (
	"errors"
	"io"
	"os"

	"github.com/overtime-server/overtime/game/journal"
)

// shorten takes from a recording what is older than Config.Last: what is left begins with a state.
func (r *recording) shorten() error {
	path := r.path()
	shorter := path + ".new"
	removed, err := copyTail(shorter, path, r.folder.cfg.Last.Seconds())
	if err != nil || removed == 0 {
		return err
	}
	r.folder.mu.Lock()
	defer r.folder.mu.Unlock()
	if err = r.file.Close(); err == nil { // Windows cannot replace an open file
		err = os.Rename(shorter, path)
	}
	if err == nil {
		r.size -= removed
		r.folder.bytes -= removed
	} else {
		err = errors.Join(err, os.Remove(shorter))
	}
	file, openErr := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if openErr == nil {
		r.file = file
	}
	return errors.Join(err, openErr)
}

// copyTail copies the header and the last seconds of a recording to a new file, and returns how many bytes it left out.
// It writes no file if there is nothing to leave out.
func copyTail(to, path string, seconds float64) (removed int64, err error) {
	old, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer old.Close()
	head, from, err := keep(old, seconds)
	if err != nil || from == head {
		return 0, err
	}
	next, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, err
	}
	_, err = io.Copy(next, io.MultiReader(io.NewSectionReader(old, 0, head), io.NewSectionReader(old, from, 1<<62)))
	if err = errors.Join(err, next.Close()); err != nil {
		return 0, errors.Join(err, os.Remove(to))
	}
	return from - head, nil
}

// keep returns where the header of a journal ends, and where the last state begins that is older than so many seconds; the same if there is none.
func keep(file io.Reader, seconds float64) (head, from int64, err error) {
	r, err := journal.NewReader(file)
	if err != nil {
		return 0, 0, err
	}
	type state struct {
		tick uint32
		at   int64
	}
	var states []state
	last := uint32(0)
	for {
		e, err := r.Next()
		if err != nil { // it is still being written
			break
		}
		if head == 0 {
			head = e.Offset
		}
		if last = e.Tick; e.Kind == journal.KindCheckpoint {
			states = append(states, state{e.Tick, e.Offset})
		}
	}
	from = head
	for _, s := range states {
		if float64(last-s.tick) >= seconds*float64(r.Header().Hz) {
			from = s.at
		}
	}
	return head, from, nil
}
