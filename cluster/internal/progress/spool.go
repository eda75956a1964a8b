package progress

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// maxSpooled bounds the spool. Beyond it, running matches keep their writes, and those of ended matches are lost.
const maxSpooled = 100_000

var errSpoolFull = fmt.Errorf("%d writes are already queued for the store", maxSpooled)

// write is a result or a save. Its JSON form is the content of a spool file.
type write struct {
	Result *store.Result `json:"result,omitempty"`
	Save   *store.Save   `json:"save,omitempty"`
	Time   int64         `json:"time"` // Unix nanoseconds; ratings depend on the order of results
}

// key is the same for writes that replace each other.
func (w write) key() string {
	if w.Save != nil {
		return saveKey(w.Save.Lease)
	}
	return fmt.Sprintf("result-%.16x", sha256.Sum256(fmt.Appendf(nil, "%s %d", w.Result.Match, w.Result.Round)))
}

func saveKey(lease int64) string { return fmt.Sprint("save-", lease) }

func (w write) valid() bool { return (w.Result == nil) != (w.Save == nil) }

// spooled is a write that waits for the database.
type spooled struct {
	write           // static
	copiedTo string // the nodes that have it too; guarded by spool.mu
}

// spool holds writes in memory and, one file each, on disk.
type spool struct {
	dir string // "": no files
	log *slog.Logger

	mu     sync.Mutex // guards the following, and the files
	writes map[string]*spooled
}

func openSpool(dir string, log *slog.Logger) (*spool, error) {
	s := &spool{dir: dir, log: log, writes: map[string]*spooled{}}
	if dir == "" {
		return s, nil
	}
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), ".json") {
			continue
		}
		path := filepath.Join(dir, f.Name())
		b, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		var w write
		if json.Unmarshal(b, &w) != nil || !w.valid() {
			log.Error("damaged spool file skipped", "file", path)
			continue
		}
		s.writes[w.key()] = &spooled{write: w}
	}
	return s, nil
}

// put adds a write, unless the spool has it or a later version. A disk error leaves it in memory only.
func (s *spool) put(w write) (*spooled, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := w.key()
	switch old := s.writes[key]; {
	case old != nil && (w.Save == nil || w.Save.Version <= old.Save.Version):
		return old, nil
	case old == nil && len(s.writes) >= maxSpooled:
		return nil, errSpoolFull
	}
	s.writes[key] = &spooled{write: w}
	if s.dir != "" {
		err := disk.MakeFolder(s.dir)
		if err == nil {
			err = disk.Replace(s.path(key), func(f io.Writer) error { return json.NewEncoder(f).Encode(w) })
		}
		if err != nil {
			s.log.Error("cannot write spool file", "err", err)
		}
	}
	return s.writes[key], nil
}

func (s *spool) path(key string) string { return filepath.Join(s.dir, key+".json") }

// remove forgets a write, unless it has been replaced.
func (s *spool) remove(w *spooled) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if key := w.key(); s.writes[key] == w {
		if delete(s.writes, key); s.dir != "" {
			_ = os.Remove(s.path(key)) // a file that stays is delivered again, which changes nothing
		}
	}
}

func (s *spool) get(key string) *spooled {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.writes[key]
}

// all returns the writes, oldest first.
func (s *spool) all() []*spooled {
	s.mu.Lock()
	list := slices.Collect(maps.Values(s.writes))
	s.mu.Unlock()
	slices.SortFunc(list, func(a, b *spooled) int { return cmp.Compare(a.Time, b.Time) })
	return list
}

func (s *spool) len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.writes)
}

// uncopied returns the writes that have not been copied to these nodes.
func (s *spool) uncopied(list []*spooled, nodes string) []*spooled {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(list), func(w *spooled) bool { return w.copiedTo == nodes })
}

func (s *spool) copied(list []*spooled, nodes string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range list {
		w.copiedTo = nodes
	}
}
