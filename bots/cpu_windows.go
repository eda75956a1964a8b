package bots

import (
	"syscall"
	"time"
)

// cpuTime returns the CPU time that this process has used, or 0 if the system does not say.
func cpuTime() time.Duration {
	var created, exited, kernel, user syscall.Filetime
	process, err := syscall.GetCurrentProcess()
	if err != nil || syscall.GetProcessTimes(process, &created, &exited, &kernel, &user) != nil {
		return 0
	}
	ticks := func(t syscall.Filetime) time.Duration {
		return time.Duration(t.HighDateTime)<<32 | time.Duration(t.LowDateTime)
	}
	return (ticks(kernel) + ticks(user)) * 100 * time.Nanosecond
}

// exhausted are the errors of a process that has run out of sockets or ports: WSAEMFILE, WSAEADDRINUSE and WSAENOBUFS.
var exhausted = []error{syscall.Errno(10024), syscall.Errno(10048), syscall.Errno(10055)}
