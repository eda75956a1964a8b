//go:build linux

package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// counts are the figures per match tick that depend little on the speed of the machine.
var counts = []string{"syscalls", "wakeups", "allocs", "read"}

// addCounts adds the counts that follow from two scrapes of the nodes, which are so many match ticks apart.
func addCounts(to sample, before, after map[string]float64, ticks float64) {
	rise := func(series string) float64 { return after[series] - before[series] }
	to["wakeups"] = rise(wakeupsSeries) / ticks
	to["read"] = (rise(`overtime_bytes_total{direction="in"}`) +
		rise(`overtime_cluster_events_total{what="link_bytes_in"}`)) / ticks
}

// addTimes adds the means between two scrapes, in milliseconds. "delay" lasts from the start of a tick to its frame.
func addTimes(to sample, before, after map[string]float64) {
	for figure, histogram := range map[string]string{"late": "lateness", "delay": "duration", "release": "release"} {
		name := "overtime_tick_" + histogram + "_seconds"
		if count := after[name+"_count"] - before[name+"_count"]; count > 0 {
			to[figure] = 1000 * (after[name+"_sum"] - before[name+"_sum"]) / count
		}
	}
	if release, ok := to["release"]; ok {
		to["delay"] += release
	}
}

// addBytes adds the bytes per match and second that went to other nodes and to disk between two scrapes.
func addBytes(to sample, before, after map[string]float64, matchSeconds float64) {
	const links = `overtime_cluster_events_total{what="link_bytes_out"}`
	to["standby"] = (after[links] - before[links]) / matchSeconds
	to["disk"] = (after[diskSeries] - before[diskSeries]) / matchSeconds
}

// allocations returns how many objects the nodes have allocated. A scrape would add thousands of its own.
func allocations(nodes []node) (sum float64, err error) {
	for _, n := range nodes {
		if _, err := fmt.Fprintln(n.stdin, `{"Allocations": true}`); err != nil {
			return 0, err
		}
		line, err := n.line()
		if err != nil {
			return 0, err
		}
		count, err := strconv.ParseFloat(line, 64)
		if err != nil {
			return 0, err
		}
		sum += count
	}
	return sum, nil
}

// These are the names under which scrape adds what the kernel counts to the nodes' own metrics.
const (
	wakeupsSeries = "wakeups"
	diskSeries    = "disk"
)

// diskBytes returns how much a process has given the kernel to write to storage, in whole pages. It is NaN if the
// kernel does not count that.
func (p *process) diskBytes() (n float64) {
	counters, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", p.cmd.Process.Pid))
	_, rest, _ := strings.Cut(string(counters), "\nwrite_bytes:")
	if _, err := fmt.Sscan(rest, &n); err != nil {
		return math.NaN()
	}
	return n
}

// residentBytes returns the resident memory of some processes and their children, or NaN if one has ended.
func residentBytes(all []*process) (sum float64) {
	for _, pid := range withChildren(all...) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		_, rest, _ := strings.Cut(string(status), "\nVmRSS:")
		var kiB float64
		if _, err := fmt.Sscan(rest, &kiB); err != nil {
			return math.NaN()
		}
		sum += 1024 * kiB
	}
	return sum
}

// wakeups returns the voluntary context switches of all threads of a process and its children.
func (p *process) wakeups() (sum float64) {
	var threads []string
	for _, pid := range withChildren(p) {
		own, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid)) // the pattern is valid
		threads = append(threads, own...)
	}
	for _, thread := range threads {
		status, _ := os.ReadFile(thread) // a thread that has just ended counts as 0
		_, rest, _ := strings.Cut(string(status), "\nvoluntary_ctxt_switches:")
		var n float64
		if _, err := fmt.Sscan(rest, &n); err == nil {
			sum += n
		}
	}
	return sum
}

// syscallRate returns the system calls per second of some processes and their children. It reports false if perf is
// missing, or may not read tracepoints. Counting slows the calls down, so it has a window of its own, for which a run
// that fills the pages does not wait.
func (l *lab) syscallRate(ctx context.Context, all []*process) (rate float64, ok bool) {
	if l.fillsPages() {
		return 0, false
	}
	var pids []string
	for _, pid := range withChildren(all...) {
		pids = append(pids, strconv.Itoa(pid))
	}
	seconds := min(l.window, 2*time.Second).Seconds()
	out, err := output(ctx, l.dir, nil, "perf", "stat", "-x", " ", "--log-fd", "1", "-e", "raw_syscalls:sys_enter",
		"-p", strings.Join(pids, ","), "sleep", fmt.Sprint(seconds))
	if err != nil {
		return 0, false
	}
	var calls float64
	_, err = fmt.Sscan(out, &calls)
	return calls / seconds, err == nil
}
