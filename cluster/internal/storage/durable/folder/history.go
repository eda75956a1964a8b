package folder

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// Names within the data folder. A history is only ever replaced as a whole.
const (
	historyFolder = "history"
	historySuffix = ".history"
)

func historyPath(data, id string) string { return filepath.Join(data, historyFolder, id+historySuffix) }

// historyLocks order the changes of each history file. Worlds share them.
type historyLocks [16]sync.Mutex

func (l *historyLocks) lock(id string) (unlock func()) {
	mu := &l[crc32.ChecksumIEEE([]byte(id))%uint32(len(l))]
	mu.Lock()
	return mu.Unlock
}

// History returns the history of a world in a data folder, which is empty if it has none.
func History(data, id string) ([]byte, error) { return readHistory(data, id, false) }

func readHistory(data, id string, head bool) ([]byte, error) {
	f, err := os.Open(historyPath(data, id))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	if head {
		return io.ReadAll(io.LimitReader(f, history.HeadSize))
	}
	return io.ReadAll(f)
}

// unreachable marks an error of the disk, or nil, as one that may pass.
func unreachable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", vocab.ErrUnreachable, err)
}

// ReadHistory implements storage.Histories.
func (s *Store) ReadHistory(_ context.Context, id string, head bool) ([]byte, error) {
	data, err := readHistory(s.cfg.Data, id, head)
	return data, unreachable(err)
}

// UpdateHistory implements storage.Histories.
func (s *Store) UpdateHistory(ctx context.Context, id string, change func([]byte) ([]byte, error)) error {
	defer s.histories.lock(id)()
	old, err := s.ReadHistory(ctx, id, false)
	if err != nil {
		return err
	}
	updated, err := change(old)
	switch path := historyPath(s.cfg.Data, id); {
	case err != nil || bytes.Equal(updated, old):
		return err
	case len(updated) == 0:
		if err = os.Remove(path); err == nil {
			s.setEnded(id, time.Time{})
		}
	case s.Exists(id):
		if err = disk.MakeFolder(filepath.Dir(path)); err == nil {
			err = disk.ReplaceBytes(path, updated)
		}
	}
	return unreachable(err)
}

// EndedWorlds implements storage.Histories.
func (s *Store) EndedWorlds(_ context.Context, after string, limit int) (list []storage.EndedWorld, _ error) {
	s.mu.Lock()
	for id, at := range s.endedWorlds {
		if id > after {
			list = append(list, storage.EndedWorld{ID: id, Ended: at})
		}
	}
	s.mu.Unlock()
	slices.SortFunc(list, func(a, b storage.EndedWorld) int { return strings.Compare(a.ID, b.ID) })
	return list[:min(len(list), limit)], nil
}

// setEnded notes when the world of a history has ended, or with the zero time that the history is gone.
func (s *Store) setEnded(id string, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at.IsZero() {
		delete(s.endedWorlds, id)
	} else {
		s.endedWorlds[id] = at
	}
}

// keepHistory precedes the removal of an ended match's file, which becomes the last entry of a world's history.
func (s *Store) keepHistory(id string) {
	if !names.IsWorld(id) || !s.cfg.Peers.Alone() || s.cfg.History <= 0 {
		return
	}
	f, _, _ := s.Peek(id) // a damaged file has no state
	if err := s.cfg.RememberEnd(s.life, s, id, f); err != nil {
		s.cfg.Log.Error("cannot add the last state to the history of a world", "match", id, "err", err)
	}
	if _, err := os.Stat(historyPath(s.cfg.Data, id)); err == nil {
		s.setEnded(id, time.Now())
	}
}

// removeHistory follows the removal of a match's file, and does nothing after keepHistory.
func (s *Store) removeHistory(id string) {
	s.mu.Lock()
	_, kept := s.endedWorlds[id]
	s.mu.Unlock()
	if kept || !names.IsWorld(id) {
		return
	}
	defer s.histories.lock(id)()
	if err := os.Remove(historyPath(s.cfg.Data, id)); err != nil && !errors.Is(err, os.ErrNotExist) {
		s.cfg.Log.Error("cannot remove the history of a world", "match", id, "err", err)
	}
}

// findEnded goes through the histories of worlds that have no file. It removes those without an end, and the files of
// replacements that a crash has interrupted. Such a world counts as lost unless its result says otherwise. ids are
// sorted.
func (s *Store) findEnded(ids []string) {
	dir := filepath.Join(s.cfg.Data, historyFolder)
	entries, _ := os.ReadDir(dir) // there often is no such folder
	for _, e := range entries {
		id, whole := strings.CutSuffix(e.Name(), historySuffix)
		if _, found := slices.BinarySearch(ids, id); whole && !found {
			s.adoptHistory(id)
		} else if strings.HasPrefix(id, ".") && strings.Contains(id, historySuffix+"-") {
			_ = os.Remove(filepath.Join(dir, e.Name())) // the next start tries again
		}
	}
}

func (s *Store) adoptHistory(id string) {
	head, _ := readHistory(s.cfg.Data, id, true) // it then has no end
	if last := history.Newest(head); last.Reason == history.Ended {
		s.setEnded(id, last.Time)
		return
	}
	if result, over := s.cfg.Results.Get(id); !over || result.Rank().Lost() {
		s.rescueHistory(id)
	}
	s.removeHistory(id)
}

// rescueHistory keeps the newest entry of a world that is lost, so that an operator can import it.
func (s *Store) rescueHistory(id string) {
	data, _ := History(s.cfg.Data, id) // without it there is nothing to keep
	if file, err := history.File(data, history.Newest(data).Number); err == nil {
		s.cfg.Log.Warn("an earlier state of a lost world is set aside: it can be imported", "match", id,
			"copy", disk.KeepDamaged(s.cfg.Data, id+".earlier"+matchSuffix, file))
	}
}
