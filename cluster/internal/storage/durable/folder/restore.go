package folder

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// Restore deals with the files of an earlier process, and returns the matches among them that have an idempotency key.
// On a single node it returns when the matches run, sleep or have been reported as lost. In a cluster that is decided
// in the background. Problems are logged: no file keeps a node from starting.
func (s *Store) Restore() (keyed []results.Result) {
	defer close(s.restored)
	if s.cfg.Data == "" {
		return nil
	}
	if s.cfg.Checkpoints {
		s.restoreTails()
	}
	all, err := IDs(s.cfg.Data)
	if err != nil {
		s.cfg.Log.Error("matches from the previous run not restored", "err", err)
	} else {
		s.findEnded(slices.Sorted(slices.Values(all)))
	}
	var mu sync.Mutex // guards keyed and outdated
	var outdated []string
	restore := func(id string) {
		f := s.restore(id)
		if f == nil {
			return
		}
		def, err := f.Game(s.cfg.Host.Games())
		sum, asleep := host.Sum(f.Spec), s.FileOf(id).Exists && f.Status == matchfile.Sleeping
		mu.Lock()
		defer mu.Unlock()
		if f.Key != nil {
			keyed = append(keyed,
				results.Result{Match: vocab.Match{ID: id, Started: f.Match.Started}, Key: f.Key, Spec: sum[:]})
		}
		if err == nil && asleep && (def.Version != f.Header.Version || f.Reverted) {
			outdated = append(outdated, id)
		}
	}
	var others []string
	for _, id := range all {
		if s.attempts(id) > 0 { // one at a time, so that a match that crashes the process takes no other one with it
			restore(id)
		} else {
			others = append(others, id)
		}
	}
	storage.InParallel(2*runtime.GOMAXPROCS(0), others, restore)
	if len(all) > 0 {
		s.mu.Lock()
		sleeping := len(s.asleep)
		s.mu.Unlock()
		s.cfg.Log.Info("match files read", "files", len(all), "running", s.cfg.Host.Count(), "sleeping", sleeping)
	}
	if len(outdated) > 0 {
		s.work.Go(func() {
			storage.InParallel(2, outdated, s.upgrade)
			if !s.isStopped() {
				s.cfg.Log.Info("sleeping matches checked against this version of the game", "matches", len(outdated))
			}
		})
	}
	return keyed
}

// restore deals with one file, and returns what it holds, or nil.
func (s *Store) restore(id string) *matchfile.File {
	return s.restoreFile(id, s.load(id, nil, vocab.Match{}))
}

func (s *Store) restoreFile(id string, f *matchfile.File) *matchfile.File {
	if f == nil {
		return nil
	}
	if !f.Followed() { // else the standby may continue from an earlier tick, which no player has seen pass
		s.spoolEvents(f)
	}
	var err error
	result, over := s.cfg.Results.Get(id)
	switch {
	case over && result.Rank().Lost() && isDiskError(f): // nothing is removed of which there is no copy
		s.cfg.Log.Error(leftInPlace, "match", id, "err", f.Unreadable)
	case over:
		if result.Rank().Lost() && f.Unreadable != nil {
			file, _ := os.ReadFile(s.path(id)) // it has just been read
			s.SetAside(id, file, f.Unreadable)
		}
		s.cfg.Results.Republish(id) // the file is removed last, so the result may not be in the webhook's spool
		s.keepHistory(id)
		s.Remove(id)
	case f.Status == "" && !s.cfg.Peers.Alone(): // it may be no more than the marker of a match that is elsewhere
		s.cfg.Log.Error(leftInPlace, "match", id, "err", f.Unreadable)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.unknown[id] = true // it is not announced, so a record, a result or a row comes first
		s.work.Go(func() { s.resolveUnknown(id) })
	case isDiskError(f): // waking it reads it again
		s.cfg.Log.Error(leftInPlace, "match", id, "err", f.Unreadable)
		s.restoreSleeper(id, f)
	case s.cfg.Adopt(id, f):
	case f.FencingToken != 0 && f.Status == matchfile.GivenUp:
		s.cfg.Log.Error("checkpoint left in the data folder: it belongs to a cluster with a store", "match", id)
	case f.Status == matchfile.Sleeping:
		if _, err = f.Game(s.cfg.Host.Games()); err == nil {
			s.restoreSleeper(id, f)
		}
	case !s.cfg.Peers.Alone():
		s.mu.Lock()
		defer s.mu.Unlock()
		s.settleLocked(id, f, false)
	case f.Unreadable != nil:
		err = f.Unreadable
	case f.Status == matchfile.Marker:
		s.lose(id, f, "the server crashed, and the match was not saved")
	case f.Status == matchfile.GivenUp:
		s.giveUp(id, f, errors.New("another node of its former cluster may have continued it"))
	default:
		suspect := s.attempts(id) > 0
		var proven <-chan struct{}
		proven, err = s.resume(id, f)
		if suspect {
			<-proven
		}
	}
	if err != nil {
		s.keepUnloadable(id, f, err)
	}
	return f
}

// spoolEvents delivers the events that the earlier process may not have delivered.
func (s *Store) spoolEvents(f *matchfile.File) {
	for _, e := range f.Events {
		if s.cfg.Events && e.Tick <= f.LastTick() {
			s.cfg.Results.SpoolEvent(e)
		}
	}
}

// announce enters a match that does not run into the directory.
func (s *Store) announce(id string, f *matchfile.File) {
	s.cfg.Router.Enter(directory.Record{Match: id, Epoch: max(f.Epoch, f.Match.Epoch, 1)})
}

// load reads the file of a match, unless image is given. known is what was known of the match before. It returns nil
// if the match is gone for good, and has then reported it as lost. A file that is not damaged stays where it is, even
// if it is Unreadable.
func (s *Store) load(id string, image []byte, known vocab.Match) *matchfile.File {
	var err error
	if image == nil {
		image, err = s.readLog(id)
	}
	f, damage := matchfile.Decode(image)
	switch missing := errors.Is(err, os.ErrNotExist); {
	case missing && known.ID == "": // only a torn first write; nobody has heard of the match
		return nil
	case err != nil && !missing:
		f, damage = matchfile.Unreadable(diskError{err}), nil
	case damage != nil:
	case f.State != nil && f.Header.Match != id:
		f, damage = &matchfile.File{}, fmt.Errorf("file contains a different match, %.64q", f.Header.Match)
	default:
		f = f.For(s.cfg.Host.Games())
	}
	if f.Match.ID == "" {
		f.Match = known
	}
	f.Match.Game, f.Match.Version = f.Saver()
	f.Match.ID, f.Match.Owner, f.Match.Epoch = id, s.cfg.Peers.ID(), max(f.Match.Epoch, f.Header.Epoch)
	f.Match.World = names.IsWorld(id)
	switch {
	case damage != nil:
		s.SetAside(id, image, cmp.Or(err, damage))
		f.Status, f.State = matchfile.Marker, nil
		if s.cfg.Peers.Alone() { // else another node may have the match
			s.rescueHistory(id)
			s.lose(id, f, "its file is damaged")
			return nil
		}
	case f.Damage != nil:
		s.SetAside(id, image, fmt.Errorf("intact only up to tick %d: %w", f.LastTick(), f.Damage))
	}
	// The owner may still run on the folder of which this is a copy, and the rest of a damaged file may name more heirs.
	// A torn last write hides none, since a node becomes an heir only when its name has been synced.
	hidesHeirs := f.Followed() && f.Damage != nil && matchfile.DamagedWithin(image)
	if (hidesHeirs || f.Followed() && f.Anchor != s.cfg.Anchor) && !s.cfg.Peers.Alone() {
		f = &matchfile.File{Description: f.Description, Alive: f.Alive}
		f.Status = matchfile.Marker
	}
	return f
}

// resolveUnknown stops a file that says nothing from standing for its match, once the disk yields the file or another
// node answers for the match.
func (s *Store) resolveUnknown(id string) {
	for range backoff.Attempts(s.life, time.Second, time.Minute) {
		if !s.isUnknown(id) || s.isStopped() {
			return
		}
		f := s.load(id, nil, vocab.Match{})
		if f == nil || f.Status != "" {
			s.restoreFile(id, f)
		} else if taken, _ := s.cfg.Inquiry.Ask(s.life, id, nil); !taken {
			continue
		}
		s.mu.Lock()
		delete(s.unknown, id)
		s.mu.Unlock()
	}
}

func (s *Store) isUnknown(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unknown[id]
}

// deleteUnknown gives up a file that says nothing, and keeps a copy. It reports false if the disk does not yield one.
func (s *Store) deleteUnknown(id string) bool {
	file, err := s.readLog(id)
	if err != nil {
		return false
	}
	s.SetAside(id, file, errors.New("an operator has deleted it"))
	s.Remove(id)
	s.Disown(id)
	return true
}

// diskError says why the disk does not yield a file. The next attempt may succeed.
type diskError struct{ error }

func isDiskError(f *matchfile.File) bool {
	_, is := errors.AsType[diskError](f.Unreadable)
	return is
}

// leftInPlace is logged for a file that is Unreadable.
const leftInPlace = "cannot read match file: left in place"

// readLog reads the file of a match, and resolves a replacement that a crash has interrupted. Only a later release can
// tell whether its own replacement is whole, so both files then stay.
func (s *Store) readLog(id string) ([]byte, error) {
	if next, err := os.ReadFile(s.path(id) + disk.NewSuffix); err == nil {
		if f, _ := matchfile.Decode(next); f.Unreadable != nil {
			return next, nil
		}
	}
	return disk.ReadLog(s.path(id), decodes)
}

func decodes(file []byte) bool {
	_, err := matchfile.Decode(file)
	return err == nil
}

// lose gives a match that cannot continue its result, and removes its file.
func (s *Store) lose(id string, f *matchfile.File, why string) {
	m := f.Match
	m.Tick = max(m.Tick, f.LastTick())
	s.cfg.Host.Lose(m, f.Spec, f.Key, why)
	s.removeEnded(id)
}

// giveUp reports a match as lost whose file is intact but cannot be used.
func (s *Store) giveUp(id string, f *matchfile.File, why error) {
	file, _ := os.ReadFile(s.path(id)) // it has just been read
	if next, err := os.ReadFile(s.path(id) + disk.NewSuffix); err == nil {
		disk.KeepDamaged(s.cfg.Data, id+matchSuffix+disk.NewSuffix, next)
	}
	s.SetAside(id, file, why)
	s.lose(id, f, "it cannot be resumed")
}
