// Package folder keeps matches in a node's data folder. Every match that runs on the node has one file, unless another
// store has taken it:
//
//   - On a durable single node the file holds the state of every tick. It is the match's standby: players see a tick
//     only after it was written (writer.go). A match that sleeps is reduced to its file and a timer (sleepers.go).
//   - So it does on a durable node in a cluster, while the match has no witness (follower.go).
//   - Otherwise it is a marker, which only describes the match. After a crash the match is reported as lost.
//
// When a match leaves the node, its host.Exit says what remains: nothing, the marker, or its state (keeper.go). In a
// cluster the other nodes are asked about such a file until it can be removed, continued or reported as lost
// (settle.go). A state becomes a marker again before its match continues there (resume.go). A state that this program
// cannot load is kept (versions.go). A world also has a file with its history, which outlasts it
// (history.go). One with checkpoints may have a tail (tail.go).
//
// Match files are only appended to. To start over, one is written under the suffix ".new", and renamed once it is
// synced. A crash may leave both.
package folder

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/inquiry"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// Config is what a Store is made from.
type Config struct {
	storage.Node
	Data        string // the node's data folder, which it has locked; "": nothing is stored
	Durable     bool   // false: new matches get only markers
	Events      bool   // events of games go to the webhook
	MaxMatches  int    // awake at once
	Anchor      string // in a cluster: see matchfile.Description; "": matches get only markers
	Checkpoints bool   // another store takes worlds and matches that can sleep
	Inquiry     *inquiry.Inquiry
	Health      *disk.Health
	Barrier     *disk.Barrier                        // may be nil
	Create      func(path string) (disk.File, error) // for tests of failing disks; default: the file system

	// Adopt reports whether another store takes over a file of the earlier process. That store removes it.
	Adopt func(id string, f *matchfile.File) bool
	// Moved reports whether another store has a match.
	Moved func(ctx context.Context, id string) (bool, error)
}

// Store keeps the files of a node's matches. Its methods may be called from any goroutine.
type Store struct {
	// static
	cfg      Config
	life     context.Context
	end      context.CancelFunc
	restored chan struct{} // closed when the files of the earlier process have been read

	batcher   disk.Batcher // of the files of running matches
	histories historyLocks
	inexact   sync.Map // has the names of the games whose replay has differed in spite of Def.Exact

	mu           sync.Mutex // guards the following
	files        map[string]*keeper
	tails        map[string]*keeper
	earlierTails map[string]*matchfile.Description
	pending      map[string]*unsettled
	parked       map[string]uint32 // terms of the matches that this process has parked
	unsaved      map[string][]byte // files with the state of a match that has left, which the disk did not take
	asleep       map[string]*sleeper
	seats        map[string][]string  // sleeping matches by player
	unknown      map[string]bool      // in a cluster: matches whose files are Unreadable even to their Status
	ended        []string             // matches whose files wait for their results to be written
	halting      map[string]*halting  // worlds that must not wake yet
	endedWorlds  map[string]time.Time // that have a history, and when they ended
	worldsAsleep int
	stopped      bool
	work         sync.WaitGroup
}

var (
	_ storage.Store = (*Store)(nil)
	_ inquiry.Files = (*Store)(nil)
)

// New returns a Store that has not touched the disk. Call Restore before the node serves.
func New(cfg Config) *Store {
	s := &Store{
		cfg: cfg, restored: make(chan struct{}), files: map[string]*keeper{}, pending: map[string]*unsettled{},
		parked: map[string]uint32{}, unsaved: map[string][]byte{}, asleep: map[string]*sleeper{},
		seats: map[string][]string{}, unknown: map[string]bool{}, halting: map[string]*halting{},
		endedWorlds: map[string]time.Time{}, tails: map[string]*keeper{},
		earlierTails: map[string]*matchfile.Description{},
	}
	s.life, s.end = context.WithCancel(cfg.Peers.Life())
	return s
}

// Restored implements inquiry.Files.
func (s *Store) Restored() bool { return storage.Closed(s.restored) }

// HoldsStates implements inquiry.Files.
func (s *Store) HoldsStates() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.asleep)+len(s.parked)+s.waitingLocked() > 0
}

// FileOf implements inquiry.Files.
func (s *Store) FileOf(match string) inquiry.FileInfo {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch k, u, z := s.files[match], s.pending[match], s.asleep[match]; {
	case k != nil:
		stored := storage.Closed(k.stored)
		return inquiry.FileInfo{Exists: stored, Pending: !stored, State: true, Term: k.term}
	case u != nil:
		return inquiry.FileInfo{Exists: true, State: u.HasState(), Term: u.Match.Epoch}
	case z != nil:
		return inquiry.FileInfo{Exists: true, State: true, Term: z.term}
	}
	if d := s.earlierTails[match]; d != nil {
		return inquiry.FileInfo{Exists: true, State: true, Term: d.Match.Epoch}
	}
	term, parked := s.parked[match]
	return inquiry.FileInfo{Exists: parked, State: parked, Term: term}
}

// Empty reports whether the folder has no match files.
func (s *Store) Empty() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.files)+len(s.pending)+len(s.parked)+len(s.asleep)+len(s.unknown) == 0
}

// Waiting reports whether any of the ids may have a seat in a state that waits for other nodes.
func (s *Store) Waiting(ids []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.pending {
		if u.Crashed() { // after a crash, the roster may be older than the state
			return true
		}
		for _, p := range u.Match.Roster {
			if u.HasState() && slices.Contains(ids, p.ID) {
				return true
			}
		}
	}
	return false
}

// waitingLocked counts the states that wait for other nodes.
func (s *Store) waitingLocked() (n int) {
	for _, u := range s.pending {
		if u.HasState() {
			n++
		}
	}
	return n
}

// Tally implements storage.Store.
func (s *Store) Tally(k *vocab.Counters) {
	k.Stored = map[string]int{"parked": 0, "abandoned": 0}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.pending {
		switch {
		case !u.HasState():
		case u.Status == matchfile.GivenUp:
			k.Stored["abandoned"]++
		default:
			k.Stored["parked"]++
		}
	}
	for _, z := range s.asleep {
		if z.problem != nil {
			k.Unprotected["cannot be loaded"]++
		} else {
			k.Sleeping++
		}
	}
	if len(s.unknown) > 0 {
		k.Unprotected["cannot be loaded"] += len(s.unknown)
	}
	if n := s.waitingLocked(); n > 0 {
		k.Unprotected["waits for other nodes"] = n
	}
}

// Stop implements storage.Store.
func (s *Store) Stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
	for _, z := range s.asleep {
		z.stopTimer()
	}
}

func (s *Store) isStopped() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stopped
}

// Close implements storage.Store.
func (s *Store) Close(ctx context.Context) {
	await := func() {
		for _, k := range s.keepers() {
			<-k.done
		}
	}
	await()
	s.confirm(ctx)
	s.end()
	s.work.Wait()
	await() // matches that were just waking
}

func (s *Store) keepers() []*keeper {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.AppendSeq(slices.Collect(maps.Values(s.files)), maps.Values(s.tails))
}

// Retry implements storage.Store.
func (s *Store) Retry(context.Context) error {
	s.mu.Lock()
	images := maps.Clone(s.unsaved)
	s.mu.Unlock()
	var failed []string
	var why error
	for id, image := range images {
		if err := s.Replace(id, image); err != nil {
			failed, why = append(failed, id), err
		} else {
			s.forgetUnsaved(id)
		}
	}
	if why == nil {
		return nil
	}
	slices.Sort(failed)
	return fmt.Errorf("the latest state of matches (%d: %.1000s): %w", len(failed), strings.Join(failed, ", "), why)
}

func (s *Store) forgetUnsaved(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.unsaved, id)
}
