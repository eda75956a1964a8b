//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// process is a server or a load generator on some cores. It ends when its standard input is closed, and so with this
// program.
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
	p.cmd.Stderr, p.cmd.Env = &p.stderr, append(os.Environ(), "SSL_CERT_FILE="+l.path("cert.pem"))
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

// cpuTime returns the exact CPU time of processes, with that of the kernel on their behalf.
func cpuTime(all ...*process) (total time.Duration, err error) {
	for _, p := range all {
		var t syscall.Timespec
		clock := ^p.cmd.Process.Pid<<3 | 2 // what clock_getcpuclockid(3) returns
		_, _, e := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&t)), 0)
		if e != 0 {
			return 0, fmt.Errorf("CPU time of process %d: %w", p.cmd.Process.Pid, e)
		}
		total += time.Duration(t.Nano())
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
		sum += (idle + iowait) * 10 * time.Millisecond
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
