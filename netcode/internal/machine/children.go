package machine

import (
	"strconv"
	"strings"
	"sync/atomic"
)

// children lists the child processes that work for this one. Not every kernel lists them itself.
var children atomic.Pointer[func() []int]

// CountChildren makes the CPU time and memory of child processes those of this one. list returns the ids of all that
// have not been waited for, and is called from any goroutine. It replaces an earlier one. Any goroutine.
func CountChildren(list func() []int) { children.Store(&list) }

// childFolders returns the folders of the counted children. counted is false without CountChildren.
func childFolders() (dirs []string, counted bool) {
	list := children.Load()
	if list == nil {
		return nil, false
	}
	for _, id := range (*list)() {
		dirs = append(dirs, "proc/"+strconv.Itoa(id))
	}
	return dirs, true
}

// usedTime returns the clock ticks of the process and its counted children; see proc_pid_stat(5).
func (s system) usedTime() (ticks float64) {
	dirs, counted := childFolders()
	for _, dir := range append(dirs, "proc/self") {
		stat := s.read(dir, "stat")
		if f := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:]); len(f) > 14 {
			ticks += number(f[11]) + number(f[12])
			if counted { // those that have ended
				ticks += number(f[13]) + number(f[14])
			}
		}
	}
	return ticks
}

// childrenMemory returns the bytes of the counted children. Their code does not count, since they share it.
func (s system) childrenMemory() (bytes float64) {
	dirs, _ := childFolders()
	for _, dir := range dirs {
		bytes += 1024 * number(s.field(dir+"/status", "RssAnon:"))
	}
	return bytes
}
