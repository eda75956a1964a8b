package gametest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// CheckVersions is [Check] with a saved state of each earlier version of the game. It keeps those in a folder of their
// own, in files such as v1.json, which belong in version control. It keeps the file of the current version up to date,
// so raise Def.Version before you change a game that has been released.
//
// It also fails if Def.Loads lacks the previous version, whose matches and worlds would then not continue.
func CheckVersions(t testing.TB, def game.Def, dir string, o Options) {
	t.Helper()
	saved, err := otherVersions(def, dir)
	if err != nil {
		t.Errorf("game %s: %v", def.Name, err)
		return
	}
	o.Saved = slices.Concat(o.Saved, saved)
	Check(t, def, o)
	if t.Failed() {
		return
	}
	if err := writeSnapshot(def, o, versionFile(dir, def.Version)); err != nil {
		t.Errorf("game %s: %v", def.Name, err)
	}
}

func versionFile(dir string, version uint32) string {
	return filepath.Join(dir, fmt.Sprintf("v%d.json", version))
}

// otherVersions returns the states in dir of the versions in Def.Loads.
func otherVersions(def game.Def, dir string) (list []Saved, err error) {
	path := func(version uint32) string { return versionFile(dir, version) }
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var previous uint32
	for _, e := range entries {
		n, err := strconv.ParseUint(strings.TrimSuffix(strings.TrimPrefix(e.Name(), "v"), ".json"), 10, 32)
		version := uint32(n)
		if err != nil || filepath.Base(path(version)) != e.Name() {
			continue
		}
		if version < def.Version {
			previous = max(previous, version)
		}
		if slices.Contains(def.Loads, version) {
			k, err := readSaved(path(version))
			if err != nil {
				return nil, err
			}
			list = append(list, k)
		}
	}
	if previous != 0 && !def.CanLoad(previous) {
		return nil, fmt.Errorf("version %d does not load version %d, whose matches and worlds would not continue: "+
			"add %[2]d to Def.Loads, or delete %s if it has none", def.Version, previous, path(previous))
	}
	return list, nil
}

func readSaved(path string) (k Saved, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return k, err
	}
	if err := json.Unmarshal(data, &k); err != nil {
		return k, fmt.Errorf("%s: %w", path, err)
	}
	return k, nil
}

// writeSnapshot leaves a file alone that is up to date. The state of a game that is not exact differs in every run, so
// its file counts as up to date while it loads.
func writeSnapshot(def game.Def, o Options, path string) error {
	k, err := Snapshot(def, o)
	if err != nil {
		return err
	}
	old, err := readSaved(path)
	if err == nil && (bytes.Equal(old.State, k.State) || !def.Exact && Rehearse(def, old, 0) == nil) {
		return nil
	}
	data, _ := json.Marshal(k) // plain data
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, append(data, '\n'), 0o644)
}
