//go:build linux || darwin || freebsd || dragonfly

package disk

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A child process has a copy of the descriptor until it calls exec, which must not keep the folder locked.
func TestReleaseWithSharedDescriptor(t *testing.T) {
	dir := t.TempDir()
	f, err := os.Create(filepath.Join(dir, "lock"))
	if err != nil {
		t.Fatal(err)
	}
	if err := lock(f); err != nil {
		t.Fatal(err)
	}
	shared, err := syscall.Dup(int(f.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(shared)
	release(f)
	unlock, err := Lock(dir, "lock")
	if err != nil {
		t.Fatal(err)
	}
	unlock()
}
