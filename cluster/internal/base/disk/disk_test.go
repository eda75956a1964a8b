package disk

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A folder has one owner at a time; who comes second is told who has it.
func TestLock(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "data")
	unlock, err := Lock(dir, "lock")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Lock(dir, "lock"); err == nil || !strings.Contains(err.Error(), dir) || !strings.Contains(err.Error(), fmt.Sprint("process ", os.Getpid())) {
		t.Errorf("the second is told %v", err)
	}
	unlock()
	if unlock, err = Lock(dir, "lock"); err != nil {
		t.Fatalf("the lock outlives its owner: %v", err)
	}
	unlock()
}

// A link to a disk that is not mounted is named, not "file exists".
func TestLinkToNowhere(t *testing.T) {
	link := filepath.Join(t.TempDir(), "data")
	if err := os.Symlink("disk/data", link); err != nil {
		t.Skip(err) // Windows asks for rights
	}
	if _, err := Lock(link, "lock"); err == nil || !strings.Contains(err.Error(), "disk/data") {
		t.Errorf("the cause is not named: %v", err)
	}
}

// A write that fails leaves the old file, and nothing else.
func TestReplace(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	text := func(s string, end error) func(io.Writer) error {
		return func(w io.Writer) error {
			_, err := io.WriteString(w, s)
			return errors.Join(err, end)
		}
	}
	for _, s := range []string{"one", "two"} {
		if err := Replace(path, text(s, nil)); err != nil {
			t.Fatal(err)
		}
	}
	broken := errors.New("broken")
	if err := Replace(path, text("three", broken)); !errors.Is(err, broken) {
		t.Errorf("the error is %v", err)
	}
	b, err := os.ReadFile(path)
	files, _ := os.ReadDir(filepath.Dir(path))
	if err != nil || string(b) != "two" || len(files) != 1 {
		t.Errorf("%d files, %q, %v", len(files), b, err)
	}
	if free, size, err := Free(filepath.Dir(path)); err != nil || free > size || size == 0 {
		t.Errorf("%d of %d bytes are free, %v", free, size, err)
	}
}
