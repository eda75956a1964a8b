package rows

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// lateWrite is the last write of a match that has left, which the database has not taken yet.
type lateWrite struct {
	write  func(context.Context) error
	inFile bool // the data folder has it
}

// deliver makes the last write of a match, and repeats it in the background if it fails. The data folder then keeps
// file, if there is one, for the next process.
func (s *Store) deliver(id string, write func(context.Context) error, file []byte) {
	if write(s.life) == nil {
		return
	}
	w := &lateWrite{write: write, inFile: file != nil && s.cfg.Folder.Replace(id, file) == nil}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.late[id] = w
}

// flush repeats the late writes, and returns the matches whose writes are still only in memory.
func (s *Store) flush(ctx context.Context) (atRisk []string) {
	s.mu.Lock()
	late := maps.Clone(s.late)
	s.mu.Unlock()
	storage.InParallel(rowWorkers, slices.Collect(maps.Keys(late)), func(id string) {
		w := late[id]
		err := w.write(ctx)
		s.mu.Lock()
		current := s.late[id] == w
		if err != nil && !w.inFile {
			atRisk = append(atRisk, id)
		} else if err == nil && current {
			delete(s.late, id)
		}
		s.mu.Unlock()
		if err == nil && current && w.inFile {
			s.cfg.Folder.Remove(id)
		}
	})
	return atRisk
}

// waits reports whether the match with an id or a prefix has a late write.
func (s *Store) waits(key string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !directory.IsPrefix(key) {
		return s.late[key] != nil
	}
	for id := range s.late {
		if strings.HasPrefix(id, key) {
			return true
		}
	}
	return false
}

// Holds implements storage.Store.
func (s *Store) Holds(key string) (held, asleep bool) { return s.waits(key), false }

// Retry implements storage.Store.
func (s *Store) Retry(ctx context.Context) error {
	if atRisk := s.flush(ctx); len(atRisk) > 0 {
		return fmt.Errorf("the last checkpoints of matches that the store did not take (%d)", len(atRisk))
	}
	return nil
}
