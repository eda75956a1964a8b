package folder

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// sleeper is all that stays in memory of a sleeping match.
type sleeper struct {
	term uint32 // static; see keeper.term

	// guarded by Store.mu
	summary []byte   // vocab.Match as JSON, which is smaller
	players []string // who have seats
	timer   *time.Timer
	busy    chan struct{} // while it falls asleep, wakes or is rewritten; closed afterwards
	image   []byte        // its file, if the disk did not take that
	problem error         // why it cannot be loaded; see keepUnloadable
}

func newSleeper(m vocab.Match) *sleeper {
	m.Protected, m.Unprotected = true, ""
	z := &sleeper{term: m.Epoch, summary: summarize(m)}
	for _, p := range m.Roster {
		z.players = append(z.players, p.ID)
	}
	return z
}

// summarize returns what lists show of a sleeping match.
func summarize(m vocab.Match) []byte {
	m.Roster, m.Rounds, m.TickMS, m.TickMaxMS, m.Sleeping = nil, nil, 0, 0, true
	b, _ := json.Marshal(m) // plain data, and JSON that was validated
	return b
}

// match returns the summary. The caller holds Store.mu, or has set busy.
func (z *sleeper) match() (m vocab.Match) {
	_ = json.Unmarshal(z.summary, &m) // summarize encoded it
	return m
}

func (z *sleeper) stopTimer() {
	if z.timer != nil {
		z.timer.Stop()
	}
}

// addSleeper registers a match that is about to fall asleep, and reports false if it may not.
func (s *Store) addSleeper(k *keeper, m *host.Match) bool {
	z := newSleeper(s.cfg.Host.Summary(m))
	z.busy = make(chan struct{})
	s.mu.Lock()
	defer s.mu.Unlock()
	full := len(s.asleep)-s.worldsAsleep >= storage.MaxSleeping && !m.Config().World
	if s.stopped || full || s.asleep[k.id] != nil {
		return false
	}
	s.addSleeperLocked(k.id, z)
	k.sleeper.Store(z)
	return true
}

// restoreSleeper lets the match of an earlier process sleep on.
func (s *Store) restoreSleeper(id string, f *matchfile.File) {
	z := newSleeper(f.Match)
	s.announce(id, f)
	s.cfg.Host.Locator().Note(z.players...)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addSleeperLocked(id, z)
	s.restLocked(id, z, f.Wake)
}

// recoverWorld lets a world whose game logic has failed continue from its file, when somebody asks for it. One that
// has hung is kept as unloadable instead.
func (s *Store) recoverWorld(k *keeper, m *host.Match) {
	id, hang := m.ID(), host.HangOf(m)
	f := s.load(id, nil, vocab.Match{})
	if w := k.writer.Load(); f != nil && hang != "" && w != nil && w.standby != nil {
		w.standby.fold(s.cfg.Host, f)
	}
	switch {
	case f == nil:
	case hang != "" && f.StopAfterHang(s.cfg.Host, hang) == nil:
		if err := s.Replace(id, f.Standalone()); err != nil {
			s.cfg.Log.Error("cannot update match file", "match", id, "exit", host.Failed, "err", err)
		}
		s.restoreFile(id, f)
	default:
		s.cfg.Sleep.Fail(id)
		s.restoreSleeper(id, f)
	}
}

func (s *Store) addSleeperLocked(match string, z *sleeper) {
	s.asleep[match] = z
	if names.IsWorld(match) {
		s.worldsAsleep++
	}
	for _, p := range z.players {
		s.seats[p] = append(s.seats[p], match)
	}
}

// fellAsleep starts the timer of a match. If its file, image, was not saved, the match wakes soon.
func (s *Store) fellAsleep(match string, z *sleeper, wake time.Time, image []byte, saved bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !saved {
		z.image, wake = image, time.Now()
	}
	s.restLocked(match, z, wake)
}

// seize marks a sleeper as busy and returns it, if it is not busy yet and wanted accepts it.
func (s *Store) seize(match string, wanted func(*sleeper) bool) *sleeper {
	s.mu.Lock()
	defer s.mu.Unlock()
	z := s.asleep[match]
	if z == nil || z.busy != nil || s.stopped || !wanted(z) {
		return nil
	}
	z.busy = make(chan struct{})
	return z
}

// restLocked ends a sleeper's being busy, and sets its deadline unless that is zero.
func (s *Store) restLocked(match string, z *sleeper, wake time.Time) {
	if z.busy != nil {
		close(z.busy)
		z.busy = nil
	}
	if !wake.IsZero() && !s.stopped {
		z.stopTimer()
		z.timer = time.AfterFunc(time.Until(wake), func() { s.deadline(match) })
	}
}

func (s *Store) forgetSleeper(match string, z *sleeper) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.asleep, match)
	if names.IsWorld(match) {
		s.worldsAsleep--
	}
	s.forgetSeatsLocked(match, z)
	z.stopTimer()
	close(z.busy)
}

func (s *Store) forgetSeatsLocked(match string, z *sleeper) {
	for _, p := range z.players {
		s.seats[p] = slices.DeleteFunc(s.seats[p], func(m string) bool { return m == match })
		if len(s.seats[p]) == 0 {
			delete(s.seats, p)
		}
	}
	z.players = nil
}
