package checking

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// RunAll checks the games of a program, or only one of them, writes what it finds to out, and reports whether they
// have passed. versions is the folder of the recorded versions, in which each of several games has its own. The error
// says that the options do not fit the games.
func RunAll(games []Game, only, versions string, o gametest.Options, out io.Writer) (passed bool, err error) {
	all, several := games, len(games) > 1
	if several && hasRecords(versions) {
		return false, fmt.Errorf("%s has the versions of one game, but there are several now: move its files to %s",
			versions, filepath.Join(versions, "NAME"))
	}
	if only != "" {
		games = slices.DeleteFunc(slices.Clone(games), func(g Game) bool { return g.Def.Name != only })
	}
	switch {
	case len(games) == 0:
		return false, fmt.Errorf("--game: there is no game %q", only)
	case len(games) > 1 && o.Settings != nil:
		return false, errors.New("--settings is for one game: name it with --game")
	case o.Name != "" && !slices.ContainsFunc(games, func(g Game) bool { return accepts(g.Def, o.Name) }):
		return false, fmt.Errorf("--name: no game has named in its rules and accepts %q", o.Name)
	}
	passed = true
	reported := map[string]bool{} // the sender and the receiver of a transfer have the same source
	for _, g := range games {
		dir := filepath.Join(versions, g.Def.Name)
		if !several && !hasRecords(dir) { // else the others have been removed
			dir = versions
		}
		found := unaccepted(g.Declared, all)
		for _, f := range misdirected(g, all) {
			if key := fmt.Sprint(f.File, f.Line, f.Problem); !reported[key] {
				found, reported[key] = append(found, f), true
			}
		}
		passed = run(g, found, dir, o, out) && passed
	}
	return passed, nil
}

var recordName = regexp.MustCompile(`^v\d+\.json$`)

func hasRecords(dir string) bool {
	entries, _ := os.ReadDir(dir) // the check reports a folder that it cannot read
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return recordName.MatchString(e.Name()) })
}

// accepts reports whether a game has a match of a name. If the handler fails, the check will report that.
func accepts(def game.Def, name string) (ok bool) {
	defer func() { ok = recover() != nil || ok }()
	if def.Named == nil {
		return false
	}
	_, err := def.Named(name)
	return err == nil
}

// withName returns options with a name that a game accepts, since its matches may depend on having one. Unless the
// given one will do, it offers the game the strings and keys of its own code.
func (t *test) withName(def game.Def, o gametest.Options) gametest.Options {
	given := o.Name
	o.Name = ""
	if def.Named == nil {
		return o
	}
	for _, name := range append([]string{given, "test"}, t.Names...) {
		if name != "" && len(name) <= game.MaxMatchName && accepts(def, name) {
			o.Name = name
			if o.Settings == nil { // also for the recorded version
				o.Settings, _ = def.Named(name)
			}
			return o
		}
	}
	t.print("note: game " + def.Name + " is checked in matches without a name: give it one with --name")
	return o
}
