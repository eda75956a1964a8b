// Package marks stores what the owner of a match has decided in a list of two, until its standby knows (see package
// guard). Each process has one file in its data folder. The next process there reads it, and can tell a standby that is
// still waiting whether it may continue the match.
//
// The absence of a mark lets a standby take over, so a file counts only in the folder in which it was written. Backups
// leave the files out, and each names the anchor, an empty file that copying does not preserve.
package marks

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
)

const (
	folder = ".marks" // hidden, so that no backup has it
	suffix = ".json"

	// Anchor is the path of the anchor within a data folder.
	Anchor = folder + "/anchor"

	// Patience is how long a standby waits for the marks of its owner.
	Patience = 10 * time.Minute

	retryAfter = time.Second // a write that has failed
	// maxMarks bounds the marks of a process. Beyond it, the standby that has the most is barred.
	maxMarks = 50_000
)

// Mark says which list has followed that of an epoch.
type Mark struct {
	Epoch uint32      `json:"epoch"`
	Next  guard.Value `json:"next"`
}

// content is the file of one process.
type content struct {
	Anchor string                     `json:"anchor"`           // see disk.Identity
	Marks  map[string]map[string]Mark `json:"marks"`            // by standby and match
	Barred map[string]bool            `json:"barred,omitempty"` // standbys that inherit nothing, and need no marks
}

// Store has the marks of this process, and those of the earlier ones. Its methods may be called from any goroutine.
type Store struct {
	// static
	path    string
	log     *slog.Logger
	earlier map[string]*content // by node; nil for a file that does not count
	wake    chan struct{}       // room for one

	failing bool // owned by Run

	mu      sync.Mutex // guards the following
	own     content
	count   int      // of own.Marks
	waiting []func() // for the next write; one for each match at most
}

// Open reads the files of earlier processes in a data folder that this one has locked, and writes that of node.
// Problems are logged: without a file, no standby inherits. Call Run next.
func Open(data, node string, log *slog.Logger) *Store {
	s := &Store{
		path: filepath.Join(data, folder, node+suffix), log: log,
		earlier: map[string]*content{}, wake: make(chan struct{}, 1),
		own: content{Marks: map[string]map[string]Mark{}, Barred: map[string]bool{}},
	}
	var err error
	if s.own.Anchor, err = anchor(filepath.Join(data, Anchor)); err != nil {
		log.Warn("cannot prepare the data folder for a failover between two nodes", "err", err)
	}
	entries, _ := os.ReadDir(filepath.Dir(s.path)) // anchor has failed too
	for _, e := range entries {
		if id, ok := strings.CutSuffix(e.Name(), suffix); ok && id != node {
			s.earlier[id] = s.read(id)
		}
	}
	s.flush()
	return s
}

// anchor returns the identity of a file, which it creates if there is none.
func anchor(path string) (string, error) {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		if err := disk.MakeFolder(filepath.Dir(path)); err != nil {
			return "", err
		}
		if err := disk.ReplaceBytes(path, nil); err != nil {
			return "", err
		}
	}
	return disk.Identity(path)
}

func (s *Store) pathOf(node string) string { return filepath.Join(filepath.Dir(s.path), node+suffix) }

// read returns nil for a file that is damaged, or was written in another folder.
func (s *Store) read(node string) *content {
	var c content
	b, err := os.ReadFile(s.pathOf(node))
	if err == nil {
		err = json.Unmarshal(b, &c)
	}
	if err == nil && (c.Anchor == "" || c.Anchor != s.own.Anchor) {
		err = errors.New("the data folder is a copy")
	}
	if err != nil {
		s.log.Info("no standby of two nodes takes over from an earlier process", "node", node, "reason", err)
		return nil
	}
	return &c
}

// Put stores the mark of a match whose list names a standby. It does not block. Run calls done once the disk can no
// longer let that standby inherit the list; done must not block.
func (s *Store) Put(standby, match string, m Mark, done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting = append(s.waiting, done)
	select {
	case s.wake <- struct{}{}:
	default: // the next write has this one too
	}
	if s.own.Barred[standby] {
		return
	}
	if s.own.Marks[standby] == nil {
		s.own.Marks[standby] = map[string]Mark{}
	}
	if _, known := s.own.Marks[standby][match]; !known {
		s.count++
	}
	s.own.Marks[standby][match] = m
	if s.count > maxMarks {
		s.barLocked()
	}
}

// barLocked makes room. The standby with the most marks is usually one that has crashed.
func (s *Store) barLocked() {
	var most string
	for standby, marks := range s.own.Marks {
		if len(marks) > len(s.own.Marks[most]) {
			most = standby
		}
	}
	s.count -= len(s.own.Marks[most])
	delete(s.own.Marks, most)
	s.own.Barred[most] = true
}

// Confirm notes that a standby knows an epoch of a match, and will never ask about an earlier one.
func (s *Store) Confirm(standby, match string, epoch uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if m, known := s.own.Marks[standby][match]; known && m.Epoch < epoch {
		delete(s.own.Marks[standby], match)
		s.count--
	}
}

// Barred counts the standbys whose marks did not fit.
func (s *Store) Barred() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.own.Barred)
}

// Identity returns what tells this data folder from its copies, or "" if that is not known. s may be nil.
func (s *Store) Identity() string {
	if s == nil {
		return ""
	}
	return s.own.Anchor // static after Open
}

// Predecessors returns the nodes that have run on this very folder, and so have ended. s may be nil.
func (s *Store) Predecessors() (nodes []string) {
	if s == nil {
		return nil
	}
	for node, c := range s.earlier {
		if c != nil {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// Succeeds reports whether a node has used this data folder before this process.
func (s *Store) Succeeds(node string) bool {
	_, found := s.earlier[node]
	return found
}

// After returns the list that an earlier process has decided after that of an epoch, or the zero Value if it has
// decided none. known is false if the files cannot tell.
func (s *Store) After(owner, standby, match string, epoch uint32) (next guard.Value, known bool) {
	c := s.earlier[owner]
	if c == nil || c.Barred[standby] {
		return guard.Value{}, false
	}
	m := c.Marks[standby][match]
	if m.Epoch == epoch {
		return m.Next, true
	}
	return guard.Value{}, m.Epoch < epoch
}

// Run writes the marks until ctx ends. It removes the files of earlier processes when no standby waits for them any
// more.
func (s *Store) Run(ctx context.Context) {
	outdated := time.After(2 * Patience)
	for {
		var retry <-chan time.Time
		if s.failing {
			retry = time.After(retryAfter)
		}
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
			s.flush()
		case <-retry:
			s.flush()
		case <-outdated:
			for node := range s.earlier {
				_ = os.Remove(s.pathOf(node)) // else the next process does
			}
		}
	}
}

// flush writes all marks with one sync. If that fails, it removes the file, which works on a full disk: then no standby
// inherits anything.
func (s *Store) flush() {
	s.mu.Lock()
	b, _ := json.Marshal(&s.own) // plain data
	waiting := s.waiting
	s.waiting = nil
	s.mu.Unlock()
	err := disk.ReplaceBytes(s.path, b)
	if err != nil && !s.failing {
		s.log.Error("cannot write to the data folder: matches with only two nodes may pause, or be lost in a crash",
			"err", err)
	}
	s.failing = err != nil
	if err != nil && s.remove() != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.waiting = append(waiting, s.waiting...)
		return
	}
	for _, done := range waiting {
		done()
	}
}

func (s *Store) remove() error {
	if _, err := os.Stat(filepath.Dir(s.path)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if _, err := os.Stat(s.path); !errors.Is(err, os.ErrNotExist) {
		if err := os.Remove(s.path); err != nil {
			return err
		}
	}
	return disk.SyncFolder(filepath.Dir(s.path))
}
