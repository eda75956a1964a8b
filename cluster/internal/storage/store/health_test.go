package store

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestPingNoticesALostFile(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be moved")
	}
	path := filepath.Join(t.TempDir(), "players.db")
	s := open(t, path)
	lost := func() {
		t.Helper()
		if err := s.Ping(t.Context()); err == nil || !strings.Contains(err.Error(), "deleted or replaced") {
			t.Errorf("got %v", err)
		}
	}
	check(t, s.Ping(t.Context()))
	check(t, os.Rename(path, path+".away"))
	lost()
	check(t, os.WriteFile(path, nil, 0o600))
	lost()
	check(t, os.Rename(path+".away", path))
	check(t, s.Ping(t.Context()))
	check(t, s.Apply(t.Context(), duel("m", "a", "b")))
}
