//go:build unix

package disk

import (
	"os"
	"testing"
)

// A backup finds the barrier that a node of v0.5.0 has created.
func TestReleasedBarrier(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../testdata/b0b1f30e/data")); err != nil {
		t.Fatal(err)
	}
	open, err := CloseBarrier(t.Context(), dir)
	defer open()
	if err != nil || !NewBarrier(dir).Closed() {
		t.Errorf("the barrier is open; error %v", err)
	}
}
