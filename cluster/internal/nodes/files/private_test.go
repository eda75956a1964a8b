package files

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

func TestPrivate(t *testing.T) {
	dir, err := os.MkdirTemp("", "private") // which all above t.TempDir may not be
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "secret")
	if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	if !disk.HasModes(path) || !reachable(filepath.Dir(dir)) {
		t.Skip("here modes say nothing, or nobody else gets to temporary files")
	}
	for _, c := range []struct {
		file, folder os.FileMode
		refused      bool
		warned       bool
	}{
		{0o600, 0o755, false, false}, {0o660, 0o755, false, false}, {0o644, 0o755, false, true}, {0o666, 0o755, true, false},
		{0o777, 0o755, true, false}, {0o666, 0o700, false, false}, {0o644, 0o750, false, false},
	} {
		if err := os.Chmod(dir, c.folder); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(path, c.file); err != nil {
			t.Fatal(err)
		}
		log := &bytes.Buffer{}
		err := Private(slog.New(slog.NewTextHandler(log, nil)), "", filepath.Join(dir, "none"), path)
		if (err != nil) != c.refused || strings.Contains(log.String(), path) != c.warned {
			t.Errorf("%o in %o: %v, log %q", c.file, c.folder, err, log)
		}
		if err != nil && !strings.Contains(err.Error(), path) {
			t.Errorf("the file is not named: %v", err)
		}
	}
}
