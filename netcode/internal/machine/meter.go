package machine

import (
	"cmp"
	"math"
	"os"
	"strings"
	"sync"
	"time"
)

// clockTicks is the unit of CPU times in /proc, per second.
const clockTicks = 100

// Meter is a loop.CPUMeter for the own process. Safe for concurrent use.
type Meter struct {
	system system

	mu   sync.Mutex // guards the following
	last reading
}

// reading has CPU times in clock ticks.
type reading struct {
	at          time.Time
	used        float64 // by the process
	idle, total float64 // of the cores that it may run on
}

// NewMeter returns a meter whose first measurement begins now.
func NewMeter() *Meter {
	m := &Meter{system: system{os.DirFS("/")}}
	m.last = m.system.reading()
	return m
}

// Measure returns the cores that the process has used since the last call, and that plus the idle time of the cores
// that it may run on, up to its present quota. available is +Inf where the system tells neither.
func (m *Meter) Measure() (used, available float64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	was, now := m.last, m.system.reading()
	m.last = now
	ticks := max(1, now.at.Sub(was.at).Seconds()*clockTicks)
	if used = (now.used - was.used) / ticks; now.total <= was.total {
		available = math.Inf(1)
	} else {
		available = used + max(0, now.idle-was.idle)/ticks
	}
	return used, min(available, cmp.Or(m.system.quota(), available))
}

// reading follows proc_pid_stat(5) and proc_stat(5).
func (s system) reading() reading {
	r := reading{at: time.Now()}
	own := s.read("proc/self/stat")
	if f := strings.Fields(own[strings.LastIndexByte(own, ')')+1:]); len(f) > 12 {
		r.used = number(f[11]) + number(f[12])
	}
	allowed := s.field("proc/self/status", "Cpus_allowed_list:")
	for line := range strings.Lines(s.read("proc/stat")) {
		core, ok := strings.CutPrefix(line, "cpu")
		if !ok {
			break
		}
		if f := strings.Fields(core); len(f) > 8 && core[0] != ' ' && contains(allowed, number(f[0])) {
			r.idle += number(f[4]) + number(f[5])
			for _, ticks := range f[1:9] {
				r.total += number(ticks)
			}
		}
	}
	return r
}

// contains reports whether a list such as 0-3,8 has a core.
func contains(list string, core float64) bool {
	for part := range strings.SplitSeq(list, ",") {
		first, last, _ := strings.Cut(part, "-")
		if part != "" && number(first) <= core && core <= max(number(first), number(last)) {
			return true
		}
	}
	return false
}
