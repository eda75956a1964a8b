package folder

import (
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
)

// keepUnloadable keeps a match that cannot be loaded as a sleeper that does not wake, so that starting the right
// version undoes a wrong deploy. It is lost once it would have been down for too long anyway. That does not apply to a
// world, nor to a file that is Unreadable, whose time limit this program cannot know.
func (s *Store) keepUnloadable(id string, f *matchfile.File, why error) {
	var until time.Time
	event := "match cannot be loaded: it is kept until a version of the game starts that loads it"
	attrs := []any{"match", id}
	if f.Unreadable != nil {
		event = leftInPlace
	} else if !f.Header.World {
		until = time.Now().Add(max(time.Until(f.Alive.Add(f.MaxDowntime())), matchfile.MinDowntime))
		attrs = append(attrs, "kept_until", until.UTC().Round(time.Second))
	}
	m := f.Match
	s.cfg.Host.NoteUnloadable(id, m, why.Error())
	m.Protected, m.Unprotected = false, "the match cannot be loaded: "+why.Error()
	s.mu.Lock()
	z := s.asleep[id]
	if z == nil {
		z = newSleeper(f.Match)
		s.addSleeperLocked(id, z)
	}
	s.forgetSeatsLocked(id, z)
	z.problem, z.summary = why, summarize(m)
	z.stopTimer()
	s.restLocked(id, z, until)
	s.mu.Unlock()
	s.announce(id, f)
	s.cfg.Log.Error(event, append(attrs, "err", why)...)
}

// upgrade rewrites the file of a sleeping match for this version of its game.
func (s *Store) upgrade(id string) {
	z := s.seize(id, func(z *sleeper) bool { return z.problem == nil })
	if z == nil {
		return
	}
	f := s.load(id, nil, z.match())
	if f == nil {
		s.forgetSleeper(id, z)
		return
	}
	earlier := *f
	file, err := f.Upgrade(s.cfg.Host, s.cfg.Log)
	if err != nil && !isDiskError(f) && f.Check(s.cfg.Host.Games()) != nil { // else it can still wake
		s.keepUnloadable(id, f, err)
		return
	}
	if err == nil && f.Match.Version != f.Header.Version && !s.cfg.RememberVersion(s.life, s, &earlier) {
		f, err = &earlier, errors.New("its history cannot be written")
	}
	if err == nil {
		err = disk.ReplaceBytes(s.path(id), file)
	}
	if err != nil {
		s.cfg.Log.Error("cannot upgrade the file of a sleeping match: it keeps its version", "match", id, "err", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		f.Match.Protected, f.Match.Unprotected = true, ""
		z.summary = summarize(f.Match)
	}
	s.restLocked(id, z, f.Wake)
}
