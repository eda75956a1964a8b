package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
)

func TestSpoolRetries(t *testing.T) {
	var failing []bool
	cfg := SpoolConfig{Dir: filepath.Join(t.TempDir(), "spool"), MaxHeld: 8, Report: func(err error) {
		failing = append(failing, err != nil)
	}}
	s, _, err := OpenSpool(cfg)
	if err = errors.Join(err, os.WriteFile(cfg.Dir, nil, 0o600)); err != nil { // a file in place of the folder
		t.Fatal(err)
	}
	for _, e := range [][2]string{{"a", "old"}, {"a", "new"}, {"b", "gone"}, {"c", "too much"}} {
		s.Put(e[0], []byte(e[1]))
		if err := s.Commit(e[0]); err == nil || errors.Is(err, ErrSpoolFull) != (e[0] == "c") {
			t.Errorf("commit of %v: %v", e, err)
		}
	}
	if s.Remove("b"); s.Commit("b") != nil {
		t.Error("an entry that has no file cannot be removed")
	}
	if body, err := s.Get("a"); err != nil || string(body) != "new" {
		t.Errorf("in memory: %q, %v", body, err)
	}
	if left, err := s.Retry(); left != 1 || err == nil {
		t.Errorf("on a failing disk %d are left: %v", left, err)
	}
	if err := os.Remove(cfg.Dir); err != nil {
		t.Fatal(err)
	}
	if left, err := s.Retry(); left != 0 || err != nil || !slices.Equal(failing, []bool{true, false}) {
		t.Errorf("%d are left: %v; reported %v", left, err, failing)
	}
	wantFile(t, s.Path("a"), "new")
	if _, names, err := OpenSpool(cfg); err != nil || !slices.Equal(names, []string{"a"}) {
		t.Errorf("after a restart: %v, %v", names, err)
	}
}

// However commits overlap, the file ends up with the last change.
func TestSpoolKeepsOrder(t *testing.T) {
	s, _, err := OpenSpool(SpoolConfig{Dir: t.TempDir(), Report: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	var commits sync.WaitGroup
	for i := range 30 {
		for _, name := range []string{"kept", "removed"} {
			if s.Put(name, fmt.Append(nil, i)); name == "removed" && i%2 == 1 {
				s.Remove(name)
			}
			commits.Go(func() { _ = s.Commit(name) })
		}
		if i%10 == 0 {
			_ = s.Commit("removed")
		}
	}
	commits.Wait()
	wantFile(t, s.Path("kept"), "29")
	if _, err := s.Get("removed"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the removed entry: %v", err)
	}
}
