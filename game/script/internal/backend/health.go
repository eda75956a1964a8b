package backend

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game/script/internal/child"
)

// Checks are counted, and not time, because the whole node may have been stopped.
const (
	checkEvery = 250 * time.Millisecond // see beatEvery in js/node/backend.ts

	// loopTime is the CPU time from which a silent process has been busy, and has not been frozen or short of it.
	loopTime = silentAfter * checkEvery / 2

	heardWithin  = 2   // checks since a message, up to which a process runs
	silentAfter  = 40  // checks without a message, after which a process is killed
	overdueAfter = 40  // checks after its abort, from which a call counts as one that never returns
	slowAfter    = 240 // checks after its start, from which a call is a problem

	unreadyAfter     = silentAfter + 20 // checks in which no main process has been heard
	unreadyAfterEnds = 3                // main processes in a row that have ended without a call
)

// health is what a Supervisor reports.
type health struct {
	failure  error // why no main process runs for long
	unheard  int   // checks since one last sent a message
	mainEnds int

	lastEnd     ending
	lastEndTime time.Time

	started, ended, stalled    uint64 // processes
	repeated, blamed, overflow uint64 // calls
}

func (s *Supervisor) setFailure(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.health.failure = err
}

// watch is a goroutine.
func (s *Supervisor) watch() {
	ticker := time.NewTicker(checkEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-s.life.Done():
			return
		}
		s.mu.Lock()
		s.reuniteLocked()
		s.health.unheard++
		main, all := s.main, slices.Collect(maps.Keys(s.processes))
		s.mu.Unlock()
		for _, p := range all {
			if heard := p.check(); heard && p == main {
				s.mu.Lock()
				s.health.unheard = 0
				s.mu.Unlock()
			}
		}
	}
}

// noteEnd takes a process that has exited, before its calls learn of that.
func (s *Supervisor) noteEnd(p *process) {
	e := p.end
	if !e.expected {
		s.cfg.Log.Error("the process of server.ts has ended, and is restarted", "cause", e.cause, "running", e.functions)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.processes, p)
	if e.expected {
		return
	}
	s.strikeLocked(e)
	h := &s.health
	h.lastEnd, h.lastEndTime = e, time.Now()
	if e.stalled {
		h.stalled++
	} else {
		h.ended++
	}
	if p == s.main {
		h.mainEnds++
	}
}

// Status returns the state of the processes and their calls. It does not block.
func (s *Supervisor) Status() child.Status {
	s.mu.Lock()
	h, apart := s.health, len(s.apart)
	all := slices.Collect(maps.Keys(s.processes))
	s.mu.Unlock()
	var status child.Status
	switch {
	case h.failure != nil:
		status.Unready = "server.ts does not run: " + h.failure.Error()
	case h.unheard >= unreadyAfter:
		status.Unready = fmt.Sprintf("server.ts has not responded for %v", time.Duration(h.unheard)*checkEvery)
	}
	if time.Since(h.lastEndTime) < remember {
		e := h.lastEnd
		text := fmt.Sprintf("a process of server.ts has ended in the last %.0f minutes", remember.Minutes())
		if len(e.functions) > 0 {
			text += ", during calls of " + strings.Join(e.functions, " and ")
		}
		status.Problems = append(status.Problems, text+": "+e.cause)
	}
	late, total := map[string]int{}, 0
	for _, p := range all {
		p.countLate(late)
	}
	for _, function := range slices.Sorted(maps.Keys(late)) {
		total += late[function]
		status.Problems = append(status.Problems, fmt.Sprintf("calls of %s in server.ts that do not return: %d "+
			"(pass their signal on to what they wait for)", function, late[function]))
	}
	status.Events = map[string]uint64{
		"started": h.started, "died": h.ended, "stalled": h.stalled,
		"calls_repeated": h.repeated, "calls_blamed": h.blamed, "calls_refused": h.overflow,
	}
	status.Now = map[string]float64{
		"processes": float64(len(all)), "functions_apart": float64(apart), "calls_late": float64(total),
	}
	return status
}
