package host

import (
	"fmt"
	"hash/crc32"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game/loop"
)

// This file gives up the calls of games in Go that do not return. One goroutine watches all that make such calls. It
// counts its own wake-ups, and not the time, so a node that is frozen, stopped by a debugger or short of CPU time gives
// a call correspondingly longer.

const (
	// HangTime is how long one call of a game may take on a node that runs normally.
	HangTime = 7 * time.Second
	// stopHangTime replaces every limit once the node's other matches wait for the process to end.
	stopHangTime = 3 * time.Second

	calmWatch  = 250 * time.Millisecond // between two wake-ups
	closeWatch = 50 * time.Millisecond  // while a call lasts from one to the next
	// timeSlice is the most that Go's scheduler gives a goroutine while others wait. If the watcher has to wait for
	// several, so do the calls, and a wake-up counts as only one.
	timeSlice = 20 * time.Millisecond

	maxHangs = 100             // that are remembered, apart from those that use a core
	hangKept = 5 * time.Minute // after its call has returned
)

// Hang is a call that this node has given up.
type Hang struct {
	*sandbox.Hang
	Match    string
	In       string    // what the call was for
	Returned time.Time // zero while it goes on

	pardoned bool // an operator wants the match to be tried again
}

// watched is a goroutine that calls a game.
type watched struct {
	loop.Watch
	limit   time.Duration
	overdue chan uint64 // gets a call that has had its time; room for one

	// owned by the watcher
	call   uint64
	waited time.Duration // what the wake-ups during that call count for
}

// hangs locks itself; the zero value is ready.
type hangs struct {
	mu      sync.Mutex // guards the following, and Hang's mutable fields
	watched map[*watched]bool
	stop    chan struct{} // ends the watcher, which runs while anything is watched
	all     []*Hang       // oldest first
}

// Watches reports whether the calls of a game are to be contained. Engines and overtime dev have their own limits.
func (h *Host) Watches(game string) bool {
	def, err := h.cfg.Games.Find(game)
	return err == nil && def.Language == nil && !h.cfg.Development
}

// Contain runs f on a goroutine of its own, and waits for it. If one of its calls exceeds the limit, Contain reports
// that, and returns a *sandbox.Hang. It returns that again without running f for as long as the call goes on, so that
// the same work for the same match never takes a second core.
func (h *Host) Contain(match, in string, limit time.Duration, f func(*loop.Watch)) error {
	w, done := &watched{limit: limit, overdue: make(chan uint64, 1)}, make(chan struct{})
	if earlier := h.beginWatch(w, match, in); earlier != nil {
		return earlier
	}
	defer h.endWatch(w)
	label := fmt.Sprintf("%p", w)
	go sandbox.Labeled(label, func() {
		defer close(done)
		f(&w.Watch)
	})
	for {
		select {
		case <-done:
			return nil
		case call := <-w.overdue:
			found := sandbox.Inspect(label)
			if w.GiveUp(call) {
				found.Early = h.stopping.Load()
				h.noteHang(&Hang{Hang: found, Match: match, In: in}, done)
				return found
			}
		}
	}
}

// Load is Contain for a single call that loads a state of a match, and may take sandbox.LoadTime if the node Watches
// the game. It returns the error of f, or one for its panic.
func (h *Host) Load(match, game, in string, f func() error) error {
	if !h.Watches(game) {
		return sandbox.Try(f)
	}
	var err error
	hang := h.Contain(match, in, sandbox.LoadTime, func(w *loop.Watch) {
		defer w.Enter().Leave()
		err = sandbox.Try(f)
	})
	if hang != nil {
		return hang
	}
	return err
}

// containSettings contains Def.Room and Def.Named, which run before there is a match.
func (h *Host) containSettings() {
	h.cfg.Games = slices.Clone(h.cfg.Games)
	for i, def := range h.cfg.Games {
		if def.Room != nil && h.Watches(def.Name) {
			h.cfg.Games[i].Room = contained(h, "Def.Room of "+def.Name, def.Room)
		}
		if def.Named != nil && h.Watches(def.Name) {
			h.cfg.Games[i].Named = contained(h, "Def.Named of "+def.Name, def.Named)
		}
	}
}

// contained returns a function that panics if f does, or does not return. An error would be shown to the player.
func contained[T string | []byte](h *Host, name string, f func(T) ([]byte, error)) func(T) ([]byte, error) {
	return func(argument T) ([]byte, error) {
		var settings []byte
		var refusal, panicked error
		in := fmt.Sprintf("%s, for the request with the CRC %08x", name, crc32.ChecksumIEEE([]byte(argument)))
		hang := h.Contain("new", in, HangTime, func(w *loop.Watch) {
			defer w.Enter().Leave()
			panicked = sandbox.Try(func() error {
				settings, refusal = f(argument)
				return nil
			})
		})
		if hang != nil {
			panic(hang)
		} else if panicked != nil {
			panic(panicked)
		}
		return settings, refusal
	}
}

// beginWatch returns the hang that forbids the work, if there is one.
func (h *Host) beginWatch(w *watched, match, in string) *sandbox.Hang {
	s, name := &h.hangs, names.PrefixOf(match)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.all {
		// Each attempt to start a named match has another id.
		same := x.Match == match || in == loop.InStart && name != "" && names.PrefixOf(x.Match) == name
		if same && x.In == in && x.Returned.IsZero() && !x.pardoned {
			return x.Hang
		}
	}
	if len(s.watched) == 0 {
		s.watched, s.stop = map[*watched]bool{}, make(chan struct{})
		go h.watchCalls(s.stop)
	}
	s.watched[w] = true
	return nil
}

func (h *Host) endWatch(w *watched) {
	s := &h.hangs
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.watched, w)
	if len(s.watched) == 0 {
		close(s.stop)
	}
}

// watchCalls is the watcher's goroutine.
func (h *Host) watchCalls(stop <-chan struct{}) {
	period := calmWatch
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
		}
		woken, counts := time.Now(), closeWatch
		runtime.Gosched() // a timer's goroutine would run ahead of the matches that wait for a core
		if time.Since(woken) > 2*timeSlice {
			counts = timeSlice
		}
		if next := h.hangs.check(counts, h.stopping.Load()); next != period {
			period = next
			ticker.Reset(period)
		}
	}
}

// check counts one wake-up as some time, and returns the time until the next.
func (s *hangs) check(counts time.Duration, stopping bool) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := calmWatch
	for w := range s.watched {
		if call := w.Call(); call == 0 || call != w.call {
			w.call, w.waited = call, 0
			continue
		}
		next = closeWatch
		w.waited += counts
		if w.waited >= w.limit || stopping && w.waited >= stopHangTime {
			select {
			case w.overdue <- w.call:
			default:
			}
		}
	}
	return next
}

// noteHang reports a hang. returned is closed when its goroutine has ended.
func (h *Host) noteHang(x *Hang, returned <-chan struct{}) {
	h.cfg.Log.Error("game logic does not return: giving it up",
		"match", x.Match, "in", x.In, "core_lost", x.Busy, "at", x.At)
	s := &h.hangs
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.all, func(x *Hang) bool { return !x.UsesCore() }); i >= 0 && len(s.all) >= maxHangs {
		s.all = slices.Delete(s.all, i, i+1)
	}
	s.all = append(s.all, x)
	go func() {
		select {
		case <-returned:
			s.mu.Lock()
			defer s.mu.Unlock()
			x.Returned = time.Now()
		case <-h.cfg.Peers.Life().Done():
		}
	}()
}

// pardon lets the work for a match begin again, whatever has hung.
func (s *hangs) pardon(match string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.all {
		x.pardoned = x.pardoned || x.Match == match
	}
}

// UsesCore reports whether the call still keeps a core busy.
func (x Hang) UsesCore() bool { return x.Busy && x.Returned.IsZero() }

// Hangs returns the calls that have been given up and go on, or have returned in the last minutes.
func (h *Host) Hangs() (list []Hang) {
	s := &h.hangs
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.all {
		if x.Returned.IsZero() || time.Since(x.Returned) < hangKept {
			list = append(list, *x)
		}
	}
	return list
}

// LostCores returns how many calls that have been given up keep a core busy.
func (h *Host) LostCores() int {
	return len(slices.DeleteFunc(h.Hangs(), func(x Hang) bool { return !x.UsesCore() }))
}
