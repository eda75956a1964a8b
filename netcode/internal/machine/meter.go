package machine

import (
	"cmp"
	"math"
	"os"
	"runtime"
	"slices"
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

	quota     float64 // see Limits
	nextQuota time.Time
}

// quotaEvery is how soon a meter notices that its container has been resized. A quota takes many files to read.
const quotaEvery = 5 * time.Second

// reading has CPU times in clock ticks.
type reading struct {
	at          time.Time
	used        float64 // by the process, with its counted children
	idle, total float64 // of the cores that it may run on
}

// NewMeter returns a meter whose first measurement begins now.
func NewMeter() *Meter {
	m := &Meter{system: system{os.DirFS("/")}}
	m.last = m.system.reading()
	return m
}

// Measure returns the cores that the process has used since the last call, and that plus the idle time of the cores
// that it may run on, up to its present quota. available is +Inf where the system tells neither idle time nor a quota.
//
// Work with nice is not idle time: it gives way only within its own cgroup or session; see sched(7).
func (m *Meter) Measure() (used, available float64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	was, now := m.last, m.system.reading()
	m.last = now
	ticks := max(1, now.at.Sub(was.at).Seconds()*clockTicks)
	used = max(0, now.used-was.used) / ticks
	if now.total <= was.total {
		available = math.Inf(1)
	} else {
		available = used + max(0, now.idle-was.idle)/ticks
	}
	return used, min(available, cmp.Or(m.quotaLocked(), available))
}

func (m *Meter) quotaLocked() float64 {
	if now := time.Now(); !now.Before(m.nextQuota) {
		m.quota, m.nextQuota = m.system.quota(), now.Add(quotaEvery)
	}
	return m.quota
}

// Cores returns how many cores' worth of CPU time the process may use now. That changes when its container is resized.
func (m *Meter) Cores() float64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return lower(float64(min(runtime.GOMAXPROCS(0), runtime.NumCPU())), m.quotaLocked())
}

// reading follows proc_stat(5).
func (s system) reading() reading {
	r := reading{at: time.Now(), used: s.usedTime()}
	for _, f := range s.ownCores() {
		r.idle += number(f[4]) + number(f[5])
		for _, ticks := range f[1:9] {
			r.total += number(ticks)
		}
	}
	return r
}

// ownCores returns the fields of /proc/stat for each core that the process may run on.
func (s system) ownCores() (cores [][]string) {
	for line := range strings.Lines(s.read("proc/stat")) {
		core, ok := strings.CutPrefix(line, "cpu")
		if !ok {
			break
		}
		if f := strings.Fields(core); len(f) > 8 && core[0] != ' ' {
			cores = append(cores, f)
		}
	}
	allowed := parseCores(s.field("proc/self/status", "Cpus_allowed_list:"))
	if len(allowed) == len(cores) { // LXC lists only the container's cores, and numbers them from 0
		return cores
	}
	return slices.DeleteFunc(cores, func(f []string) bool { return !allowed[number(f[0])] })
}

// parseCores returns the cores of a list such as 0-3,8.
func parseCores(list string) map[float64]bool {
	cores := map[float64]bool{}
	for part := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		first, last, _ := strings.Cut(part, "-")
		for core := number(first); core <= max(number(first), number(last)); core++ {
			cores[core] = true
		}
	}
	return cores
}
