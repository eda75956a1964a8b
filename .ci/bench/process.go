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

// process is a server or a load generator on one core. It ends when its standard input is closed, and so with this
// program.
type process struct {
	cmd    *exec.Cmd
	stdin  io.Closer
	stdout *bufio.Reader
	stderr strings.Builder
	ready  string // its first line
}

// start returns when the process has printed its first line. It is killed when ctx ends.
func (l *lab) start(ctx context.Context, core int, command ...string) (*process, error) {
	p := &process{cmd: exec.CommandContext(ctx, "taskset", append([]string{"-c", strconv.Itoa(core)}, command...)...)}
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

// idleTime returns how long a core has had nothing to do.
func idleTime(core int) (time.Duration, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	_, line, _ := strings.Cut(string(stat), fmt.Sprintf("\ncpu%d ", core))
	var user, nice, system, idle, iowait time.Duration
	if _, err := fmt.Sscan(line, &user, &nice, &system, &idle, &iowait); err != nil {
		return 0, fmt.Errorf("/proc/stat: core %d: %w", core, err)
	}
	return (idle + iowait) * 10 * time.Millisecond, nil
}

// twoCores returns the first and the last core that this process may use.
func twoCores() (first, last int, err error) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0, 0, err
	}
	_, list, _ := strings.Cut(string(status), "Cpus_allowed_list:")
	list, _, _ = strings.Cut(list, "\n")
	cores := strings.FieldsFunc(list, func(r rune) bool { return r < '0' || r > '9' })
	if len(cores) < 2 {
		return 0, 0, errors.New("the benchmark needs two cores: one for the nodes, and one for the bots")
	}
	first, _ = strconv.Atoi(cores[0])
	last, _ = strconv.Atoi(cores[len(cores)-1])
	return first, last, nil
}
