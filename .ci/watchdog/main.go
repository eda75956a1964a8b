// Watchdog runs a test binary for go test -exec, and ends it if it hangs.
//
//	watchdog BINARY [FLAG...]
//
// A binary hangs if no test or subtest has started or ended for five minutes, or for HANG_AFTER, such as 20m; 0 is no
// limit. Unlike with go test -timeout, waiting for a core does not count, so tests may run at the lowest priority. That
// needs the /proc of Linux; elsewhere there is no limit.
//
// The stacks of all goroutines are printed, and kept in the folder hangs beside this program; also after a timeout.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
			os.Exit(exit.ExitCode())
		}
		fmt.Fprintln(os.Stderr, "watchdog:", err)
		os.Exit(1)
	}
}

func run(command []string) error {
	if len(command) == 0 {
		return errors.New("usage: watchdog BINARY [FLAG...]")
	}
	limit, err := time.ParseDuration(cmp.Or(os.Getenv("HANG_AFTER"), "5m"))
	if err != nil {
		return fmt.Errorf("HANG_AFTER: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return watch(command, limit, os.Stdout, filepath.Join(filepath.Dir(self), "hangs"))
}

// watch runs a test binary to its end. If it hangs, its stacks go into a new file in the folder dumps.
func watch(command []string, limit time.Duration, out io.Writer, dumps string) error {
	log := &transcript{out: out, dumps: dumps, binary: filepath.Base(command[0]), held: map[string][]byte{}}
	log.json = slices.Contains(command, "-test.v=test2json")
	log.quiet = !log.json && !slices.Contains(command, "-test.v=true")
	args := command[1:]
	if log.quiet { // only a verbose binary says when its tests start
		args = append([]string{"-test.v=true"}, args...)
	}
	cmd := exec.Command(command[0], args...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.WaitDelay = time.Minute // for a process that a test has left behind with its output

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return err
	}
	defer log.close()
	exited := make(chan error)
	go func() { exited <- cmd.Wait() }()

	var samples <-chan time.Time
	interval := limit / 100
	if interval > 0 {
		samples = time.Tick(interval)
	}
	clock := stopwatch{proc: os.DirFS("/proc"), pid: cmd.Process.Pid}
	next := syscall.SIGQUIT // on which Go prints all stacks, and exits
	for {
		select {
		case err := <-exited:
			return err
		case s := <-signals:
			_ = cmd.Process.Signal(s) // it may have exited
		case <-samples:
			clock.advance(interval)
			if log.progressed() {
				clock.elapsed = 0
			}
			if clock.elapsed >= limit {
				log.hang(limit)
				_ = cmd.Process.Signal(next)
				clock.elapsed, next = 0, syscall.SIGKILL
			}
		}
	}
}
