package gametest

import (
	"bytes"
	"cmp"
	"crypto/rand"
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
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/textfile"
)

// CheckVersions is [Check] with a saved state of each earlier version of the game. It keeps those in a folder of their
// own, in files such as v1.json, which belong in version control. If the test passes, it writes the file of the
// current version.
//
// It also fails if Def.Loads lacks the previous version, whose matches and worlds would then not continue. Its further
// findings are stored data that this version would lose, such as a renamed field of a save, and stored types that have
// changed while Def.Version has not. See Options.Strict and Options.Dropped.
func CheckVersions(t testing.TB, def game.Def, dir string, o Options) {
	t.Helper()
	thisTest := def.Language.Choose("this test", "overtime test")
	files, err := readVersions(def, dir, o)
	if err != nil {
		t.Errorf("game %s: %v", def.Name, err)
		return
	}
	o.Saved = slices.Clip(o.Saved)
	for _, f := range slices.Backward(files) {
		if slices.Contains(def.Loads, f.Version) {
			o.Saved = append(o.Saved, f.Saved)
		}
	}
	if v, found := missingVersion(def, o.Saved); found && v != 0 && v != def.Version { // those two fail Def.Validate
		t.Errorf("game %s: %s lists version %d, but %s is missing; "+
			"run %s once on that version's source, and keep the file that it writes",
			def.Name, def.Language.Name("Def.Loads"), v, versionPath(dir, v), thisTest)
		return
	}
	r := newReporter(t, o)
	var b *build
	check(r, def, o, func(played game.Match) []finding.Finding {
		b = newBuild(def, played, r.source, o)
		return b.findings(files)
	})
	if engines, ok := t.(engineStarter); ok {
		if err := verifyIsolation(engines, def, o); err != nil {
			t.Errorf("game %s, %v", def.Name, err)
		}
	}
	if b == nil || t.Failed() || underDev() {
		return
	}
	if def.Saves && len(files) > 0 && files[0].Version < def.Version && files[0].Storage.Name == "" {
		r.warn(fmt.Sprintf("changes to saves since version %d are not checked, because %s has no types; to add them, "+
			"run %s on that version's source with this release of Overtime", files[0].Version, files[0].path, thisTest))
	}
	if err := b.record(r, o, versionPath(dir, def.Version)); err != nil {
		t.Errorf("game %s: %v", def.Name, err)
	}
}

// versionFile is what CheckVersions keeps of a version. It can also be read as a Saved.
type versionFile struct {
	Saved
	Storage storage // zero in the files of v0.6.0 and before

	Aim int `json:",omitempty"` // the Options.Players with which a game in TypeScript has played, if known

	// Before is the record from before a change of this version that loses data. A test that is not strict passes
	// then, and any record of this chain may be what is deployed.
	Before *versionFile `json:",omitempty"`

	path string
}

func versionPath(dir string, version uint32) string {
	return filepath.Join(dir, fmt.Sprintf("v%d.json", version))
}

// readVersions returns the files in dir, newest first. Unless o.Strict is set, it skips damaged ones that Def.Loads
// does not list.
func readVersions(def game.Def, dir string, o Options) (list []versionFile, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var previous uint32
	for _, e := range entries {
		n, err := strconv.ParseUint(strings.TrimSuffix(strings.TrimPrefix(e.Name(), "v"), ".json"), 10, 32)
		version := uint32(n)
		path := versionPath(dir, version)
		if err != nil || filepath.Base(path) != e.Name() {
			continue
		}
		if version < def.Version {
			previous = max(previous, version)
		}
		if f, err := readVersion(path); err == nil {
			list = append(list, f)
		} else if slices.Contains(def.Loads, version) || o.Strict {
			return nil, err
		}
	}
	if previous != 0 && !def.CanLoad(previous) && !slices.Contains(o.Dropped, stateName(previous)) {
		return nil, fmt.Errorf("version %d does not load version %d, whose matches and worlds would not continue: "+
			"add %[2]d to %s, or %q to %s if they may end", def.Version, previous,
			def.Language.Name("Def.Loads"), stateName(previous), def.Language.Name("Options.Dropped"))
	}
	slices.SortFunc(list, func(a, b versionFile) int { return cmp.Compare(b.Version, a.Version) })
	return list, nil
}

// stateName stands for the matches and worlds of a version in Options.Dropped.
func stateName(version uint32) string { return fmt.Sprint("state of version ", version) }

func readVersion(path string) (f versionFile, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return f, err
	}
	if data, err = textfile.Decode(data); err == nil {
		err = json.Unmarshal(data, &f)
	}
	if err != nil {
		return f, fmt.Errorf("%s: %w", path, err)
	}
	f.path = path
	return f, nil
}

// record writes the build's file, unless that is up to date. The state of a game that is not exact differs in every
// run, so it counts as up to date while it loads without loss.
func (b *build) record(r *reporter, o Options, path string) error {
	r.t.Helper()
	old, unread := readVersion(path)
	var now versionFile
	var err error
	if _, isScript := r.t.(finding.Script); !isScript {
		now.Saved, err = Snapshot(b.def, o)
	} else if now, err = playVersion(b.def, old.options(o)); err != nil { // the game may refuse the old settings
		now, err = playVersion(b.def, o)
	}
	if err != nil {
		return err
	}
	now.Storage = b.storage
	if unread != nil {
		return now.write(path)
	}
	k := now.Saved
	if r.source == nil {
		now.Storage.Enums = old.Storage.Enums
	}
	now.Storage.keepUnreachedSaves(&old.Storage)
	now.Before = old.Before
	losses, _ := b.compare(&old)
	if losses != nil {
		now.Before = &old
	}
	sameTypes, diverged := b.sameVersionFindings(&old) == nil, false
	visitChanges("", old.State, k.State, func(string, any) { diverged = true })
	sameState := bytes.Equal(old.State, k.State)
	usable := sameState || !b.def.Exact && Rehearse(b.def, old.Saved, 0) == nil
	switch {
	case sameState || usable && losses == nil:
		now.Saved, now.Aim = old.Saved, old.Aim
	case sameTypes && b.def.Exact && diverged:
		r.warn(fmt.Sprintf("%s is updated, because the test's match has played differently. If you have changed "+
			"the logic since version %d was deployed, raise %s, or standbys and replays will diverge.",
			path, k.Version, b.def.Language.Name("Def.Version")))
	}
	if bytes.Equal(now.encode(), old.encode()) {
		return nil
	}
	err = now.write(path)
	if err != nil && usable { // a test of v0.6.0 passes in a read-only folder
		r.warn(err.Error())
		return nil
	}
	return err
}

// options returns o with what the file's match was played with, if there is one. The options of a game in TypeScript
// are flags of a single run, and other flags are no change of the game.
func (v *versionFile) options(o Options) Options {
	if v.Tick != 0 {
		o.Seed, o.Settings = v.Setup.Seed, v.Setup.Settings
		o.Ticks, o.Players = int(v.Tick), cmp.Or(v.Aim, o.Players)
	}
	return o
}

func playVersion(def game.Def, o Options) (versionFile, error) {
	k, err := Snapshot(def, o)
	return versionFile{Saved: k, Aim: o.withDefaults(def).Players}, err
}

// keepUnreachedSaves adds the types of saves that an earlier run has reached and this one has not, unless a new one may
// have replaced them.
func (s *storage) keepUnreachedSaves(old *storage) {
	for key := range s.Shapes {
		if isSave(key) && old.Shapes[key] == nil {
			return
		}
	}
	for key, shape := range old.Shapes {
		if isSave(key) && s.SaveName != "" && s.Shapes != nil && s.Shapes[key] == nil {
			s.Shapes[key] = shape
		}
	}
}

func (v *versionFile) encode() []byte {
	data, _ := json.Marshal(v) // plain data
	return append(data, '\n')
}

func (v *versionFile) write(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	temporary := path + "." + rand.Text() // a parallel test may be reading the file
	defer os.Remove(temporary)
	if err := os.WriteFile(temporary, v.encode(), 0o644); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}
