package gametest

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"time"
)

// reportVariable is set by "overtime dev". It names a file that gets the findings, which then fail no test, and
// the notes. A test writes no other file then.
const reportVariable = "OVERTIME_GAMETEST_REPORT"

func underDev() bool { return os.Getenv(reportVariable) != "" }

func reportToDev(text string) error {
	f, err := os.OpenFile(os.Getenv(reportVariable), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.WriteString(text + "\n\n")
	return err
}

const maxDevHeap = 4 << 30

// limitMemory ends the process before a check that nobody watches takes all memory of the author's machine.
func limitMemory() (stop func()) {
	done := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		var stats runtime.MemStats
		for stats.HeapAlloc < maxDevHeap {
			select {
			case <-done:
				return
			case <-time.After(200 * time.Millisecond):
				runtime.ReadMemStats(&stats)
			}
		}
		debug.SetTraceback("all")
		panic("the check needs more than 4 GiB of memory: does a loop depend on a number that a player sends?")
	})
	return func() { close(done); watcher.Wait() }
}
