package server

import (
	"os"
	"os/signal"
	"syscall"
)

// terminal says whether the terminal that the process was started in is still there. SIGHUP comes when its window is closed, and it is also how
// operators have files read anew: only the first means the end. Who starts the process with nohup wants it to go on.
func terminal() (gone func() bool) {
	if signal.Ignored(syscall.SIGHUP) || !hasTerminal() {
		return func() bool { return false }
	}
	return func() bool { return !hasTerminal() }
}

// hasTerminal says whether the process has a controlling terminal. Windows has none, and closes consoles in its own way.
func hasTerminal() bool {
	f, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return false
	}
	_ = f.Close()
	return true
}
