package saves

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
)

// maxSpooled bounds the spool. Beyond it, running matches keep their writes, and those of ended matches are lost.
// Visits leave half of it to those.
const maxSpooled = 100_000

var errSpoolFull = fmt.Errorf("the spool is full: %d writes wait for the store", maxSpooled)

// write is a result, a save, a ledger or a visit.
type write struct {
	Result *store.Result  `json:"result,omitempty"`
	Save   *store.Save    `json:"save,omitempty"`
	Ledger *spooledLedger `json:"ledger,omitempty"` // only once the upgrade is confirmed
	Guest  string         `json:"guest,omitempty"`  // who has entered a match, or has been introduced
	Time   int64          `json:"time"`             // Unix nanoseconds; results and grants keep this order

	// ledger is set for a save with a payment. It returns what to write in its place, or nil if no grant waits for it.
	ledger func(context.Context) (*store.Ledger, error)
}

// spoolFile is the content of a file, as JSON.
type spoolFile struct {
	write
	Note string `json:"note,omitempty"` // of the save; files of v0.6.0 have it within the data

	Notes []string `json:"notes,omitempty"` // of the saves of the ledger, and then of its grants
}

// encode gives the note and the payment of a save their own fields if the upgrade is confirmed.
func (w write) encode() ([]byte, error) {
	f := spoolFile{write: w}
	switch {
	case w.Ledger != nil:
		f.Ledger = &spooledLedger{store.Ledger{Grants: slices.Clone(w.Ledger.Grants)}, w.Ledger.ID}
		for _, x := range w.Ledger.Saves {
			f.Ledger.Saves = append(f.Ledger.Saves, new(*x))
		}
		for _, data := range f.Ledger.data() {
			plain, note := store.SplitNote(*data)
			*data, f.Notes = plain, append(f.Notes, note)
		}
	case w.Save != nil:
		f.Save = new(*w.Save)
		f.Save.Data, f.Note = store.SplitNote(w.Save.Data)
	}
	return json.Marshal(f)
}

func decodeWrite(content []byte) (w write, ok bool) {
	var f spoolFile
	if json.Unmarshal(content, &f) != nil || !f.valid() || len(f.Ledger.data()) != len(f.Notes) {
		return write{}, false
	}
	for k, data := range f.Ledger.data() {
		*data = journal.AddNote(*data, f.Notes[k])
	}
	if f.Save != nil {
		f.Save.Data = journal.AddNote(f.Save.Data, f.Note)
	}
	return f.write, true
}

// data returns the fields that can have a note. l may be nil.
func (l *spooledLedger) data() (fields []*[]byte) {
	if l == nil {
		return nil
	}
	for _, x := range l.Saves {
		fields = append(fields, &x.Data)
	}
	for k := range l.Grants {
		fields = append(fields, &l.Grants[k].Data)
	}
	return fields
}

// key is the same for writes that replace each other.
func (w write) key() string {
	if w.Save != nil {
		return saveKey(w.Save.Lease)
	}
	if w.Ledger != nil {
		return fmt.Sprintf("ledger-%.16x", sha256.Sum256([]byte(w.Ledger.ID)))
	}
	if w.Guest != "" {
		return fmt.Sprintf("guest-%.16x", sha256.Sum256([]byte(w.Guest)))
	}
	return fmt.Sprintf("result-%.16x", sha256.Sum256(fmt.Appendf(nil, "%s %d", w.Result.Match, w.Result.Round)))
}

func saveKey(lease int64) string { return fmt.Sprint("save-", lease) }

func (w write) players() (ids []string) {
	if w.Save != nil {
		return []string{w.Save.Player}
	}
	if w.Ledger != nil {
		return w.Ledger.Players()
	}
	if w.Guest != "" {
		return []string{w.Guest}
	}
	for _, x := range w.Result.Scores {
		ids = append(ids, x.Player)
	}
	for _, team := range w.Result.Teams {
		ids = append(ids, team.Players...)
	}
	return ids
}

func (w write) saves() []*store.Save {
	switch {
	case w.Ledger != nil:
		return w.Ledger.Saves
	case w.Save != nil:
		return []*store.Save{w.Save}
	}
	return nil
}

func (w write) valid() bool {
	if w.Guest != "" {
		return w.Result == nil && w.Save == nil && w.Ledger == nil
	}
	if w.Ledger != nil {
		for _, g := range w.Ledger.Grants {
			if slices.ContainsFunc(g.Payers, func(k int) bool { return k < 0 || k >= len(w.Ledger.Saves) }) {
				return false
			}
		}
		return w.Result == nil && w.Save == nil && !slices.Contains(w.Ledger.Saves, nil)
	}
	return (w.Result == nil) != (w.Save == nil)
}

// spooled is a write that waits for the database.
type spooled struct {
	write           // static
	size     int    // static; bytes of its file
	copiedTo string // the nodes that have it too; guarded by spool.mu

	failures atomic.Int32 // transient ones of drain
	decided  atomic.Int32 // grants of its ledger
}

// spool holds writes in memory and, one file each, on disk.
type spool struct {
	files *disk.Spool // static; nil without a data folder

	mu      sync.Mutex // guards the following, and orders the changes of files
	writes  map[string]*spooled
	saves   saveIndex            // of writes
	byLease map[int64][]*spooled // the writes that have those saves
}

// openSpool loads the writes in dir. If dir is empty, the spool has no files.
func openSpool(dir string, log *slog.Logger) (*spool, error) {
	s := &spool{writes: map[string]*spooled{}, saves: saveIndex{}, byLease: map[int64][]*spooled{}}
	if dir == "" {
		return s, nil
	}
	files, names, err := disk.OpenSpool(disk.SpoolConfig{Dir: dir, Report: func(err error) {
		if err != nil {
			log.Error("cannot write the store's spool to disk: keeping it in memory", "err", err)
		} else {
			log.Info("the store's spool is being written to disk again")
		}
	}})
	if err != nil {
		return nil, err
	}
	s.files = files
	for _, name := range names {
		b, err := files.Get(name)
		if err != nil {
			return nil, err
		}
		w, ok := decodeWrite(b)
		if !ok {
			log.Error("damaged spool file skipped", "file", files.Path(name))
			continue
		}
		s.setLocked(w.key(), &spooled{write: w, size: len(b)})
	}
	return s, nil
}

// setLocked replaces a write, or with nil removes it.
func (s *spool) setLocked(key string, w *spooled) {
	if old := s.writes[key]; old != nil {
		for _, x := range old.saves() {
			s.saves.remove(x)
			s.byLease[x.Lease] = slices.DeleteFunc(s.byLease[x.Lease], func(y *spooled) bool { return y == old })
			if len(s.byLease[x.Lease]) == 0 {
				delete(s.byLease, x.Lease)
			}
		}
	}
	if w == nil {
		delete(s.writes, key)
		return
	}
	s.writes[key] = w
	for _, x := range w.saves() {
		s.saves.add(x)
		s.byLease[x.Lease] = append(s.byLease[x.Lease], w)
	}
}

// put adds a write, unless the spool has it or a later version. After a disk error it is in memory only, until retry
// succeeds.
func (s *spool) put(w write) (*spooled, error) {
	w.ledger = nil // it would keep its match in memory
	key := w.key()
	body, err := w.encode()
	if err != nil {
		return nil, err
	}
	defer s.commit(key)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch old := s.writes[key]; {
	case old != nil && (w.Save == nil || w.Save.Version <= old.Save.Version):
		return old, nil
	case old == nil && (len(s.writes) >= maxSpooled || w.Guest != "" && len(s.writes) >= maxSpooled/2):
		return nil, errSpoolFull
	}
	if s.setLocked(key, &spooled{write: w, size: len(body)}); s.files != nil {
		s.files.Put(key, append(body, '\n'))
	}
	return s.writes[key], nil
}

// remove forgets a write, unless it has been replaced.
func (s *spool) remove(w *spooled) {
	key := w.key()
	defer s.commit(key)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writes[key] == w {
		if s.setLocked(key, nil); s.files != nil {
			s.files.Remove(key)
		}
	}
}

// commit waits for the disk, so mu must not be held.
func (s *spool) commit(key string) {
	if s.files != nil {
		_ = s.files.Commit(key) // a failed write is logged and retried; a file that stays is harmlessly delivered again
	}
}

// retry writes the files that the disk did not take before. It returns how many are still missing, and why.
func (s *spool) retry() (left int, err error) {
	if s.files == nil {
		return 0, nil
	}
	return s.files.Retry()
}

// atRisk retries the disk. It returns how many writes exist only in the memory of this process, and why.
func (s *spool) atRisk() (count int, why error) {
	if s.files == nil {
		count, why = maxSpooled, errors.New("there is no --data")
	} else if count, why = s.retry(); why == nil {
		return 0, nil
	}
	alone := 0
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.writes {
		if w.copiedTo == "" {
			alone++
		}
	}
	if alone == 0 {
		return 0, nil
	}
	return min(count, alone), why
}

func (s *spool) get(key string) *spooled {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.writes[key]
}

// writesOf returns the saves with a lease, including those in ledgers.
func (s *spool) writesOf(lease int64) (list []write) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.byLease[lease] {
		if w.Ledger == nil {
			list = append(list, w.write)
			continue
		}
		k := slices.IndexFunc(w.Ledger.Saves, func(x *store.Save) bool { return x.Lease == lease })
		list = append(list, w.Ledger.saveWrite(k))
	}
	return list
}

// all returns the writes, oldest first. Visits can wait, and come last.
func (s *spool) all() []*spooled {
	s.mu.Lock()
	list := slices.Collect(maps.Values(s.writes))
	s.mu.Unlock()
	slices.SortFunc(list, func(a, b *spooled) int {
		return cmp.Or(cmp.Compare(a.Guest, b.Guest), cmp.Compare(a.Time, b.Time))
	})
	return list
}

// savesOf returns the saves of some players.
func (s *spool) savesOf(ids []string) []*store.Save {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.saves.of(ids)
}

// age returns how long the oldest write has waited.
func (s *spool) age() (longest time.Duration) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.writes {
		longest = max(longest, now.Sub(time.Unix(0, w.Time)))
	}
	return longest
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
