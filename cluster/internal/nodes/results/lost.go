package results

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/pages"
)

// The node that has the real result of a match does not know who has reported that match as lost. So the nodes that
// hold such a report ask for the real result, for as long as they keep the report.

const (
	// The pause between two questions is a hundredth of the newest report's age, within these bounds.
	askEvery   = 5 * time.Second
	askAtLeast = time.Minute

	askTime = time.Second
)

// Real returns the real results that this node has of some matches, as many as fit into one response.
func (s *Store) Real(matches []string) (list []Backup) {
	size := 0
	for _, id := range matches {
		m, ok := s.recent.get(id)
		if !ok || m.Rank().Lost() {
			continue
		}
		size += m.size() + len(s.Diagnostics(id))*4/3
		if len(list) > 0 && size > pages.MaxBytes {
			break
		}
		list = append(list, s.backup(m, false))
	}
	return list
}

// replaceLost asks the other nodes about the matches that are lost here, if that is due. Only the goroutine of Sync
// calls it.
func (s *Store) replaceLost() {
	lost, newest := s.recent.lost()
	if len(lost) == 0 || time.Since(s.asked) < min(max(time.Since(newest)/100, askEvery), askAtLeast) {
		return
	}
	s.asked = time.Now()
	ctx, cancel := context.WithTimeout(s.life, s.peers.Limit(askTime))
	defer cancel()
	for _, b := range s.peers.Real(ctx, lost) {
		s.learn(b)
	}
}

// learn stores a result that another node has. If it replaces lost, this node delivers it too: the receiver may have
// been sent lost, and the node that should deliver the real result may be gone.
func (s *Store) learn(b Backup) {
	m := b.result()
	m.Diagnostics = b.Diagnostics
	kept, change := s.recent.learn(m)
	s.announce(kept)
	if change == found { // before the file, so that a crash in between only repeats this
		s.log.Info("the result of a lost match was found", "match", m.ID, "outcome", m.Outcome)
		s.hook.add(kept, "")
	}
	s.file.add(kept, change)
}

// withdrawn reports whether a delivery says lost of a match whose real result is known here.
func (s *Store) withdrawn(m Result) bool {
	known, ok := s.recent.get(m.ID)
	return ok && m.Rank().Lost() && !known.Rank().Lost()
}
