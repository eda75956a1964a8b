package project

import (
	"fmt"
	"regexp"
	"sync"
	"time"
)

// progressEvery is the time between two messages about a long build.
const progressEvery = 10 * time.Second

// ReportProgress calls report every progressEvery, on another goroutine, until stop returns.
func ReportProgress(report func()) (stop func()) {
	stopped := make(chan struct{})
	var reporter sync.WaitGroup
	reporter.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(progressEvery):
				report()
			}
		}
	})
	return func() { close(stopped); reporter.Wait() }
}

// packageLine matches what go build -v prints when it starts to compile a package.
var packageLine = regexp.MustCompile(`(?m)^([\w.~+/-]+)\n`)

// commandLog collects the standard error of the go command. Any goroutine may use it.
type commandLog struct {
	verbose bool // the command is go build -v

	mu   sync.Mutex
	text []byte
}

func (l *commandLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, b...)
	return len(b), nil
}

// messages returns what the command would have printed without -v.
func (l *commandLog) messages() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.verbose {
		return string(packageLine.ReplaceAll(l.text, nil))
	}
	return string(l.text)
}

func (l *commandLog) status() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	started := packageLine.FindAllSubmatch(l.text, -1)
	if started == nil {
		return "still building: loading or linking packages"
	}
	return fmt.Sprintf("still building: package %d that is not in Go's cache, %s",
		len(started), started[len(started)-1][1])
}
