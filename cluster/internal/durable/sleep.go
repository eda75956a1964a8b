package durable

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/failover"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// maxSleeping bounds the matches that sleep on a node. Further ones stay awake, and count towards MaxMatches.
	maxSleeping = 100_000
	// wakeAgain is about how long a deadline waits when the node is full or the file cannot be read.
	wakeAgain = 5 * time.Second
	// failurePause is how long a world is not woken after its game code has failed.
	failurePause = 10 * time.Second
	failedText   = "the game code of the world has failed; it is tried again in a moment"
)

// drowsiness decides when a match falls asleep.
type drowsiness struct {
	quiet     uint32 // ticks for which it could have slept
	idleUntil uint32 // loop.Core.IdleUntil after the last tick
	holding   bool   // operators' commands are held back
	decided   bool
}

// doze puts a match to sleep that has been idle for Config.SleepAfter. It is called after each tick. saved says that
// its storage has kept up. admit has the last word.
func (d *drowsiness) doze(s *Store, m *host.Match, c *loop.Core, rec *journal.Record, saved bool, admit func() bool) {
	if d.decided {
		return
	}
	hz := uint32(c.Header().Hz)
	patience := uint32(s.cfg.SleepAfter.Seconds() * float64(hz))
	d.idleUntil = idleUntil(c)
	switch d.quiet++; {
	case d.idleUntil == 0 || len(rec.Events) > 0:
		d.quiet = 0
	case d.quiet == 1 && s.wokeByItself(m.ID()): // nobody is about to come
		d.quiet = patience - min(patience, hz)
	}
	ready := saved && d.quiet > patience && d.idleUntil > rec.Tick+patience
	switch {
	case ready && !d.holding: // the next tick takes what is in the inbox
		m.HoldOrders()
		d.holding = true
	case ready && admit():
		d.decided = true
		m.Leave(host.Asleep)
	case d.holding:
		m.TakeOrders()
		d.holding, d.quiet = false, 0
	}
}

// idleUntil keeps a match awake whose NextDeadline panics.
func idleUntil(c *loop.Core) (tick uint32) {
	defer func() { _ = recover() }()
	return c.IdleUntil()
}

// wakeTime returns when tick until is due, or the zero time if it never is.
func wakeTime(now time.Time, tick, until uint32, hz int) time.Time {
	if until == math.MaxUint32 {
		return time.Time{}
	}
	return now.Add(time.Duration(until-tick) * time.Second / time.Duration(hz))
}

// sleeper is all that stays in memory of a sleeping match.
type sleeper struct {
	term uint32 // static; see keeper.term

	// guarded by Store.mu
	summary []byte   // admin.Match as JSON, which is smaller
	players []string // who have seats
	timer   *time.Timer
	busy    chan struct{} // while it falls asleep, wakes or is rewritten; closed afterwards
	image   []byte        // its file, if the disk did not take that
	problem error         // why it cannot be loaded; see shelve
}

func newSleeper(m admin.Match) *sleeper {
	m.Protected, m.Unprotected = true, ""
	z := &sleeper{term: m.Epoch, summary: summarize(m)}
	for _, p := range m.Roster {
		z.players = append(z.players, p.ID)
	}
	return z
}

// summarize returns what lists show of a sleeping match.
func summarize(m admin.Match) []byte {
	m.Roster, m.Rounds, m.TickMS, m.TickMaxMS, m.Sleeping = nil, nil, 0, 0, true
	b, _ := json.Marshal(m) // plain data, and JSON that was validated
	return b
}

// match returns the summary. The caller holds Store.mu, or has set busy.
func (z *sleeper) match() (m admin.Match) {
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
	if s.stopped || len(s.asleep)-s.worldsAsleep >= maxSleeping && !m.Config().World || s.asleep[k.id] != nil {
		return false
	}
	s.addSleeperLocked(k.id, z)
	k.sleeper.Store(z)
	return true
}

// restoreSleeper lets the match of an earlier process sleep on.
func (s *Store) restoreSleeper(id string, c *contents) {
	z := newSleeper(c.Match)
	s.announce(id, c)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addSleeperLocked(id, z)
	s.restLocked(id, z, c.Wake)
}

// recover lets a world whose game code has failed continue from its file, when somebody asks for it.
func (s *Store) recover(id string) {
	s.cfg.Log.Error("world goes back to its last stored tick: its game code has failed", "match", id)
	s.noteFailure(id)
	if c, _ := s.load(id, nil, admin.Match{}); c != nil {
		s.restoreSleeper(id, c)
	}
}

// noteFailure keeps this node from waking a world for failurePause. The same state may well fail again.
func (s *Store) noteFailure(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.failed, func(_ string, at time.Time) bool { return time.Since(at) >= failurePause })
	s.failed[id] = time.Now()
}

func (s *Store) addSleeperLocked(match string, z *sleeper) {
	if s.asleep[match] = z; names.IsWorld(match) {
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
	if delete(s.asleep, match); names.IsWorld(match) {
		s.worldsAsleep--
	}
	s.forgetSeatsLocked(match, z)
	z.stopTimer()
	close(z.busy)
}

func (s *Store) forgetSeatsLocked(match string, z *sleeper) {
	for _, p := range z.players {
		if s.seats[p] = slices.DeleteFunc(s.seats[p], func(m string) bool { return m == match }); len(s.seats[p]) == 0 {
			delete(s.seats, p)
		}
	}
	z.players = nil
}

// deadline is called by the timer of a sleeper.
func (s *Store) deadline(match string) {
	if !names.IsWorld(match) && s.discard(match) || s.wake(s.life, match, true) == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if z := s.asleep[match]; z != nil && z.problem == nil && !s.stopped {
		z.stopTimer()
		z.timer = time.AfterFunc(wakeAgain/2+rand.N(wakeAgain), func() { s.deadline(match) })
	}
}

// wokeByItself reports, once, whether a match was woken for a deadline.
func (s *Store) wokeByItself(match string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.unasked[match]
	delete(s.unasked, match)
	return was
}

// Wake continues a match if it sleeps, and returns when it runs or has been given up. The error is an
// admin.ErrUnreachable if the match exists but cannot run now. It first waits for Restore: matches that have been
// continued look for others, and must not take one whose file is still unread for gone.
func (s *Store) Wake(ctx context.Context, match string) error {
	if !closed(s.restored) {
		select {
		case <-s.restored:
		case <-ctx.Done():
			return fmt.Errorf("%w: the node is still reading its matches", admin.ErrUnreachable)
		}
	}
	return s.wake(ctx, match, false)
}

// Sleeps reports whether finding the match with an id or a prefix would wake it. It is false if that is not known.
func (s *Store) Sleeps(ctx context.Context, key string) bool {
	match := cmp.Or(s.cfg.Router.Directory().Named(key), key)
	if _, asleep := s.Stored(match); asleep {
		return true
	}
	if rec, ok := s.cfg.Router.Record(match); ok && rec.Live() {
		return false
	}
	row, _ := s.rows.find(ctx, key) // whoever goes on to find the match gets the error
	return row != nil && row.Asleep
}

func (s *Store) wake(ctx context.Context, match string, byTimer bool) error {
	for tried := false; ; {
		awake := s.cfg.Host.Count()
		s.mu.Lock()
		z, u := s.asleep[match], s.pending[match]
		var busy chan struct{}
		var why string
		switch {
		case u != nil && u.state != nil:
			why = "the match is stored, and waits for other nodes"
		case z == nil:
		case z.busy != nil:
			busy = z.busy
		case z.problem != nil:
			why = "the match is stored, and waits for a version of the game that can load it"
		case time.Since(s.failed[match]) < failurePause:
			why = failedText
		case s.stopped:
			why = "the server is stopping"
		case tried:
			why = "cannot read the file of the hibernated match"
		case awake+s.waking >= s.cfg.MaxMatches:
			why = "the match is hibernated and the node is full"
		default:
			busy, tried = make(chan struct{}), true
			z.busy = busy
			s.waking++
			if byTimer {
				s.unasked[match] = true
			}
			s.work.Go(func() { s.rouse(match, z) })
		}
		s.mu.Unlock()
		if why != "" {
			return fmt.Errorf("%w: %s", admin.ErrUnreachable, why)
		}
		if busy == nil {
			return nil
		}
		select {
		case <-busy:
		case <-ctx.Done():
			return fmt.Errorf("%w: timed out waiting for the match to wake", admin.ErrUnreachable)
		}
	}
}

// rouse loads a sleeping match.
func (s *Store) rouse(match string, z *sleeper) {
	c, err := s.load(match, z.image, z.match())
	if c != nil {
		err = s.awaken(match, c)
	}
	why, shelve := errors.AsType[unloadable](err)
	s.mu.Lock()
	if s.waking--; err != nil && !shelve {
		s.restLocked(match, z, time.Time{})
	}
	if err != nil || s.files[match] == nil {
		delete(s.unasked, match)
	}
	s.mu.Unlock()
	switch {
	case shelve:
		s.shelve(match, c, why)
	case err == nil:
		s.forgetSleeper(match, z)
	}
}

// awaken continues a sleeping match. If its single node has since joined a cluster, the file may be out of date, and
// woken matches are spread so that this node has room to wake more.
func (s *Store) awaken(match string, c *contents) error {
	if s.cfg.Peers.Alone() {
		_, err := s.resume(match, c)
		return err
	}
	claims, _ := s.ask(s.life, match, c)
	if c.state == nil || slices.ContainsFunc(claims, func(c claim) bool { return c.Has }) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.settleLocked(match, c, false)
		return nil
	}
	_, err := s.resume(match, c)
	if m := s.cfg.Host.Get(match); m != nil && 2*s.cfg.Host.Count() > s.cfg.MaxMatches {
		s.cfg.Peers.Go(func() {
			ctx, cancel := s.cfg.Peers.Within(failover.MoveTime)
			defer cancel()
			_ = s.cfg.Failover.MoveAway(ctx, m) // else it runs here
		})
	}
	return err
}

// Sleeping calls yield for the sleeping matches whose ids come after one, in order, until it returns false.
func (s *Store) Sleeping(after string, yield func(admin.Match) bool) {
	var ids []string
	s.mu.Lock()
	for id := range s.asleep {
		if id > after {
			ids = append(ids, id)
		}
	}
	s.mu.Unlock()
	slices.Sort(ids)
	for _, id := range ids {
		s.mu.Lock()
		var m admin.Match
		if z := s.asleep[id]; z != nil {
			m = z.match()
		}
		s.mu.Unlock()
		if m.ID != "" && !yield(m) {
			return
		}
	}
}

// CountSleeping returns the number of sleeping matches.
func (s *Store) CountSleeping() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.asleep)
}

// Seated returns the sleeping matches in which a player has a seat.
func (s *Store) Seated(player string) []admin.Match {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := make([]admin.Match, len(s.seats[player]))
	for i, match := range s.seats[player] {
		list[i] = s.asleep[match].match()
	}
	return list
}
