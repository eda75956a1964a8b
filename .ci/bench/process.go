//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// process is a server or a load generator on some cores. It ends with this program.
type process struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	stdout *bufio.Reader
	stderr strings.Builder
	ready  string // its first line
}

// start returns when the process has printed its first line. It is killed when ctx ends.
func (l *lab) start(ctx context.Context, cores []int, command ...string) (*process, error) {
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(cores), "[]"), " ", ",")
	p := &process{cmd: exec.CommandContext(ctx, "taskset", append([]string{"-c", list}, command...)...)}
	p.cmd.Env = append(os.Environ(), "SSL_CERT_FILE="+l.path("cert.pem"), "NODE_ENV=production")
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // workerd ignores the end of its input
	p.cmd.Stderr, p.cmd.WaitDelay = &p.stderr, 5*time.Second             // its children have that pipe too
	stdin, err := p.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	p.stdin, p.stdout = stdin, bufio.NewReader(stdout)
	p.ready, err = p.line()
	return p, err
}

// line reads a line of output. If the process has ended instead, the error has the end of its log.
func (p *process) line() (string, error) {
	line, err := p.stdout.ReadString('\n')
	if err != nil {
		err = p.cmd.Wait()
		log := p.stderr.String()
		return "", fmt.Errorf("%s ended early (%v): %s", p.cmd.Args[4], err, log[max(0, len(log)-1500):])
	}
	return strings.TrimSpace(line), nil
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// clockTick is the unit of times in /proc.
const clockTick = 10 * time.Millisecond

// statFields returns the numbers of /proc/PID/stat by their positions in proc(5). All are 0 if the process has ended.
func statFields(pid int) (fields [18]int) {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	afterName := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	for i := 3; i < min(len(fields), 3+len(afterName)); i++ {
		fields[i], _ = strconv.Atoi(afterName[i-3])
	}
	return fields
}

// withChildren returns the ids of some processes, and then those of their children, such as the engines of a game in
// TypeScript.
func withChildren(all ...*process) (pids []int) {
	const parent = 4
	for _, p := range all {
		pids = append(pids, p.cmd.Process.Pid)
	}
	entries, _ := os.ReadDir("/proc") // ownCores has read it
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil && slices.Contains(pids[:len(all)], statFields(pid)[parent]) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// cpuTime returns the CPU time of processes and their children, with that of the kernel on their behalf. It is exact,
// except for children that have ended.
func cpuTime(all ...*process) (total time.Duration, err error) {
	const endedUser, endedSystem = 16, 17
	for _, pid := range withChildren(all...) {
		var t syscall.Timespec
		clock := ^pid<<3 | 2 // what clock_getcpuclockid(3) returns
		_, _, e := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&t)), 0)
		if e != 0 {
			return 0, fmt.Errorf("CPU time of process %d: %w", pid, e)
		}
		stat := statFields(pid)
		total += time.Duration(t.Nano()) + time.Duration(stat[endedUser]+stat[endedSystem])*clockTick
	}
	return total, nil
}

// idleTime returns how long some cores have had nothing to do, on average.
func idleTime(cores []int) (sum time.Duration, err error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	for _, core := range cores {
		_, line, _ := strings.Cut(string(stat), fmt.Sprintf("\ncpu%d ", core))
		var user, nice, system, idle, iowait time.Duration
		if _, err := fmt.Sscan(line, &user, &nice, &system, &idle, &iowait); err != nil {
			return 0, fmt.Errorf("/proc/stat: core %d: %w", core, err)
		}
		sum += (idle + iowait) * clockTick
	}
	return sum / time.Duration(len(cores)), nil
}

// ownCores returns the cores that this process may use.
func ownCores() (cores []int, err error) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return nil, err
	}
	_, list, _ := strings.Cut(string(status), "Cpus_allowed_list:")
	list, _, _ = strings.Cut(list, "\n")
	for part := range strings.SplitSeq(strings.TrimSpace(list), ",") {
		from, to, _ := strings.Cut(part, "-")
		first, _ := strconv.Atoi(from)
		last, _ := strconv.Atoi(to) // 0 for a single core
		for core := first; core <= max(first, last); core++ {
			cores = append(cores, core)
		}
	}
	if len(cores) < 2 {
		return nil, errors.New("the benchmark needs two cores: one for the nodes, and one for the bots")
	}
	return cores, nil
}
