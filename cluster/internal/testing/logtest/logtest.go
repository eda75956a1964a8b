// Package logtest collects the logs of nodes in tests, and prints them if the test fails.
package logtest

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
)

// printedLines is the maximum number of lines that a failure prints: half from each end of the log.
const printedLines = 400

// A Buffer holds a log. Its zero value is empty, and it is safe for concurrent use.
type Buffer struct {
	mu   sync.Mutex // guards the following
	text bytes.Buffer
}

// New returns a buffer that is printed at the end of the test, if that has failed.
func New(t testing.TB) *Buffer {
	b := new(Buffer)
	t.Cleanup(func() {
		if t.Failed() {
			b.Print(t)
		}
	})
	return b
}

// Logger returns a logger that writes to the buffer.
func (b *Buffer) Logger() *slog.Logger { return slog.New(slog.NewTextHandler(b, nil)) }

// Write implements io.Writer. It never fails.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String returns the whole log.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// Count returns how often the log contains a text.
func (b *Buffer) Count(text string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return bytes.Count(b.text.Bytes(), []byte(text))
}

// Has reports whether the log contains a text.
func (b *Buffer) Has(text string) bool { return b.Count(text) > 0 }

// Print adds the log to the test's output. It leaves out the middle of a long one.
func (b *Buffer) Print(t testing.TB) {
	t.Helper()
	text := b.String()
	lines := strings.SplitAfter(text, "\n")
	switch omitted := len(lines) - printedLines; {
	case omitted > 0:
		t.Logf("log:\n%s[%d lines omitted]\n%s", strings.Join(lines[:printedLines/2], ""), omitted,
			strings.Join(lines[printedLines/2+omitted:], ""))
	case text != "":
		t.Logf("log:\n%s", text)
	}
}
