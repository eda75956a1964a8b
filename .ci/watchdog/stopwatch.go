package main

import (
	"io/fs"
	"strconv"
	"strings"
	"time"
)

// clockTick is the unit of CPU times in /proc.
const clockTick = 10 * time.Millisecond

// spinning is the CPU time after which a descendant is no longer taken for a compiler, and may be what hangs.
const spinning = time.Minute

// A stopwatch estimates for how long a process has computed or slept. It stands still while the process waits for a
// core, or for a descendant that is busy for a short time, such as a compiler.
type stopwatch struct {
	proc    fs.FS
	pid     int
	used    time.Duration // CPU time of the process at the last sample
	elapsed time.Duration
}

// advance takes a sample, which stands for an interval.
func (s *stopwatch) advance(interval time.Duration) {
	pid := strconv.Itoa(s.pid)
	own, ok := s.stat(pid)
	if !ok {
		return
	}
	if s.runnable(pid, s.children()) {
		interval = min(interval, own.used-s.used)
	}
	s.elapsed += interval
	s.used = own.used
}

// children returns the processes by their parents.
func (s *stopwatch) children() map[string][]string {
	children := map[string][]string{}
	pids, _ := fs.Glob(s.proc, "[0-9]*") // the pattern is well-formed
	for _, pid := range pids {
		if p, ok := s.stat(pid); ok {
			children[p.parent] = append(children[p.parent], pid)
		}
	}
	return children
}

// runnable reports whether a thread of a process, or of one of its descendants, has a core or waits for one.
func (s *stopwatch) runnable(pid string, children map[string][]string) bool {
	threads, _ := fs.Glob(s.proc, pid+"/task/*")
	for _, thread := range threads {
		if t, _ := s.stat(thread); t.runnable {
			return true
		}
	}
	for _, child := range children[pid] {
		if p, _ := s.stat(child); p.used < spinning && s.runnable(child, children) {
			return true
		}
	}
	return false
}

// A task is a process or a thread.
type task struct {
	runnable bool
	parent   string
	used     time.Duration
}

// stat follows proc_pid_stat(5). It reports false for a task that has ended.
func (s *stopwatch) stat(folder string) (task, bool) {
	text, _ := fs.ReadFile(s.proc, folder+"/stat")
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	if len(fields) < 13 {
		return task{}, false
	}
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return task{fields[0] == "R", fields[1], time.Duration(user+system) * clockTick}, true
}
