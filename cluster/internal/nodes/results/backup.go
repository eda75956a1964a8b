package results

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/pages"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// A result outlives the node on which its match ended: before that node says that the match is over, and so while the standby would still
// end the match itself, a backup node has the result too. The backup lists it, and delivers it when the first node is gone, under the same
// id. The first node tells the backup once it has delivered it.

const (
	backupTime     = 400 * time.Millisecond // for one node to take a result
	backupTries    = 3                      // nodes that are asked to, one after the other
	maxBackups     = maxWaiting             // results of other nodes that this one keeps until they are delivered
	maxBackupBytes = 64 << 20               // of them
	backupsAtOnce  = 100                    // results that get a new backup in one go; the rest follows a second later
)

// Backup asks a node to keep a result.
type Backup struct {
	Result  vocab.Match `json:"result"`
	Spec    []byte      `json:"sum,omitempty"` // see Result.Spec
	Key     []byte      `json:"key,omitempty"` // see Result.Key
	Deliver bool        `json:"deliver"`       // until it is delivered
	Unused  bool        `json:"unused,omitempty"`

	Ending *netcode.Ending `json:"ending,omitempty"`

	Diagnostics []byte `json:"diagnostics,omitempty"`
}

func (m Result) backup(deliver bool) Backup {
	return Backup{Result: m.Match, Spec: m.Spec, Key: m.Key, Deliver: deliver, Unused: m.Unused, Ending: m.Ending}
}

// backup is Result.backup with the diagnostics.
func (s *Store) backup(m Result, deliver bool) Backup {
	b := m.backup(deliver)
	b.Diagnostics = s.Diagnostics(m.ID)
	return b
}

func (b Backup) result() Result {
	return Result{Match: b.Result, Key: b.Key, Spec: b.Spec, Unused: b.Unused, Ending: b.Ending}
}

// Delivered tells a node that results which it keeps have been delivered.
type Delivered struct {
	IDs []string `json:"ids,omitempty"` // of the deliveries
}

// backup is a result that another node has to deliver.
type backup struct {
	node   string // that delivers it while it lives
	result Result
	size   int
}

// backups are the results that this node delivers if others cannot. It locks itself; the zero value is ready.
type backups struct {
	mu    sync.Mutex        // guards the following
	all   map[string]backup // by delivery id
	bytes int
	done  map[string][]subject // by node: what is delivered, which it has not been told yet

	uncopied []string // this node's matches whose results no other node took; the last keepRecent, as in recent
}

// put keeps a result; false if there is no room.
func (b *backups) put(node string, m Result) bool {
	id, size := subjectOf(m).id(), pages.Size(&m.Match)
	b.mu.Lock()
	defer b.mu.Unlock()
	was, again := b.all[id]
	if !again && len(b.all) >= maxBackups || b.bytes-was.size+size > maxBackupBytes {
		return false
	}
	if b.all == nil {
		b.all = map[string]backup{}
	}
	b.bytes += size - was.size
	b.all[id] = backup{node, m, size}
	return true
}

// drop forgets results that a node has delivered.
func (b *backups) drop(node string, ids []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, id := range ids {
		if x, ok := b.all[id]; ok && x.node == node {
			b.bytes -= x.size
			delete(b.all, id)
		}
	}
}

// orphaned takes out the results of nodes that are gone, in the order of their ends.
func (b *backups) orphaned(alive func(node string) bool) (list []Result) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, x := range b.all {
		if !alive(x.node) {
			list = append(list, x.result)
			b.bytes -= x.size
			delete(b.all, id)
		}
	}
	slices.SortFunc(list, func(a, b Result) int { return byEnd(a.Match, b.Match) })
	return list
}

// tell notes that a node may forget a result.
func (b *backups) tell(node string, x subject) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.done == nil {
		b.done = map[string][]subject{}
	}
	if len(b.done[node]) < maxBackups { // else it delivers it once more after this node's end
		b.done[node] = append(b.done[node], x)
	}
}

// untold takes out what other nodes are still to be told, by node.
func (b *backups) untold() map[string][]subject {
	b.mu.Lock()
	defer b.mu.Unlock()
	done := b.done
	b.done = nil
	return done
}

// copyLater notes results that have no second copy.
func (b *backups) copyLater(matches ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.uncopied = append(b.uncopied, matches...)
	b.uncopied = b.uncopied[max(0, len(b.uncopied)-keepRecent):]
}

// takeUncopied removes and returns up to backupsAtOnce of them.
func (b *backups) takeUncopied() (matches []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := min(len(b.uncopied), backupsAtOnce)
	matches, b.uncopied = b.uncopied[:n:n], b.uncopied[n:]
	return matches
}

func (b *backups) count() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.all)
}

// Backups is how many results this node keeps that another one has to deliver.
func (s *Store) Backups() int { return s.backups.count() }

// Keep takes a result that another node asks this one to keep. Errors are those of package admin.
func (s *Store) Keep(from string, b Backup) error {
	m := b.result()
	if !token.ValidID(m.ID) || m.Ended.IsZero() {
		return fmt.Errorf("%w: no result", vocab.ErrInvalid)
	}
	if b.Deliver && (s.hook == nil || !s.backups.put(from, m)) {
		return vocab.ErrFull
	}
	s.learn(b)
	if s.leaving.Load() { // checked last: if it is false, HandOver will see the result
		return vocab.ErrDraining
	}
	return nil
}

// Delivered forgets what another node has delivered.
func (s *Store) Delivered(from string, d Delivered) {
	s.backups.drop(from, d.IDs)
	s.hook.cancel(d.IDs) // of a node that was believed to be gone
}

// replicate gives a result to a backup node, to first if that is possible, and returns its id; "" if there is none.
// With deliver, that node stands in for the delivery too.
func (s *Store) replicate(m Result, first string, deliver bool) string {
	if s.peers == nil {
		return ""
	}
	in := s.backup(m, deliver && s.hook != nil && !m.Unused)
	for _, node := range s.backupNodes(m.ID, first) {
		ctx, cancel := context.WithTimeout(s.life, s.peers.Limit(backupTime, node))
		err := s.peers.Keep(ctx, node, in)
		cancel()
		if err == nil {
			return node
		}
		s.log.Debug("cannot copy result to another node", "match", m.ID, "node", node, "err", err)
	}
	return ""
}

// backupNodes are the nodes to ask in turn to keep a result: those that stay come before those that leave.
func (s *Store) backupNodes(match, first string) (list []string) {
	stay, leave := s.peers.Others()
	if i := slices.Index(stay, first); i >= 0 {
		list, stay = append(list, first), slices.Delete(stay, i, i+1)
	}
	list = append(append(list, place.Rendezvous(match, stay)...), place.Rendezvous(match, leave)...)
	return list[:min(len(list), backupTries)]
}

// release notes that a result has arrived, or was given up: its backup need not keep it.
func (s *Store) release(node string, x subject) {
	s.backups.tell(node, x)
	s.Sync()
}

// Sync is called once a second, and when something was delivered. What there is to do is done by a goroutine, one at a time: it writes what
// the disk did not take before, tells backup nodes what they need not keep, delivers for nodes that are gone, finds
// backups for results that lack one, and looks for the real results of lost matches.
func (s *Store) Sync() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.syncing || s.closed {
		return
	}
	s.syncing = true
	s.work.Go(func() { // ends by itself: calls have limits
		_ = s.Retry() // a failing disk has been logged
		s.recent.diagnosed.expire()
		s.file.expire()
		if s.peers != nil {
			s.syncBackups()
			s.replaceLost()
		}
		s.mu.Lock()
		s.syncing = false
		s.mu.Unlock()
	})
}

func (s *Store) syncBackups() {
	for node, done := range s.backups.untold() {
		var d Delivered
		for _, x := range done {
			d.IDs = append(d.IDs, x.id())
		}
		ctx, cancel := context.WithTimeout(s.life, s.peers.Limit(backupTime, node))
		err := s.peers.Delivered(ctx, node, d)
		cancel()
		if err != nil && s.peers.Alive(node) {
			for _, x := range done { // the next time
				s.backups.tell(node, x)
			}
		}
	}
	for _, m := range s.backups.orphaned(s.peers.Alive) {
		s.log.Info("taking over the result of a lost node", "match", m.ID, "node", m.Owner)
		s.hook.add(m, "")
	}
	for _, seq := range s.hook.unreplicated(s.peers.Alive, backupsAtOnce) {
		m, ok := s.hook.read(seq)
		if !ok {
			continue // it has just arrived
		}
		node := s.replicate(s.recent.held.complete(m), "", true)
		s.hook.replicated(seq, subjectOf(m), node)
		if node == "" {
			break // there is nobody, or nobody can deliver it
		}
	}
	for list := s.backups.takeUncopied(); len(list) > 0; list = list[1:] {
		if m, ok := s.recent.get(list[0]); ok && s.replicate(m, "", false) == "" {
			s.backups.copyLater(list...)
			return
		}
	}
}
