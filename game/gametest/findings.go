package gametest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
)

// packageDir is the folder of the package under test, even after a test has changed to another.
var packageDir, _ = os.Getwd()

// source is the source code of the package under test; see package sourcecheck.
type source interface {
	check(def game.Def, state finding.Symbol) (found, unfollowed []finding.Finding, err error)
	Locate(finding.Finding) finding.Finding
	Silenced(finding.Finding) bool
	Enum(finding.Symbol) map[string]string
}

// scriptSource is the source of a game in TypeScript, to which the rules for Go do not apply.
type scriptSource struct{ finding.Script }

// check returns what the script's test has found in its declaration.
func (s scriptSource) check(game.Def, finding.Symbol) (found, unfollowed []finding.Finding, err error) {
	if t, ok := s.Script.(interface{ Findings() []finding.Finding }); ok {
		found = t.Findings()
	}
	return found, nil, nil
}

func (scriptSource) Enum(finding.Symbol) map[string]string { return nil }

// reporter passes the findings of one check on to its test.
type reporter struct {
	t      testing.TB
	strict bool
	source source // nil if it cannot be read
	seen   []findingKey
}

// findingKey is what makes two findings the same, whatever values and ticks they name.
type findingKey struct {
	rule, file, fix string
	line            int
	symbol          finding.Symbol
}

func newReporter(t testing.TB, o Options) *reporter {
	t.Helper()
	r := &reporter{t: t, strict: o.Strict && !underDev()}
	if s, ok := t.(finding.Script); ok {
		r.source = scriptSource{s}
		return r
	}
	var err error
	if r.source, err = loadSource(); err != nil {
		r.warn(fmt.Sprintf("the game's source is not checked: %v", err))
	}
	return r
}

func (r *reporter) report(list ...finding.Finding) {
	r.t.Helper()
	for _, f := range list {
		key := findingKey{f.Rule, f.File, f.Fix, f.Line, f.Symbol}
		if slices.Contains(r.seen, key) {
			continue
		}
		r.seen = append(r.seen, key)
		if r.source != nil {
			f = r.source.Locate(f)
			if !f.Fails && r.source.Silenced(f) {
				continue
			}
		}
		f.File = displayPath(f.File)
		text := f.String()
		ofVersions := f.Rule == ruleDropped || f.Rule == ruleVersion // these are accepted without a comment
		if f.Line != 0 && !ofVersions && !f.Fails {
			text += "\n  if it is intended: add the comment //overtime:ignore " + f.Rule + " to that line"
		}
		if f.Fails && !underDev() || r.strict && (r.source != nil || ofVersions || f.Rule == rulePrediction) {
			r.t.Errorf("\n%s", text)
		} else {
			r.warn(text)
		}
	}
}

// warn prints a text even without go test -v.
func (r *reporter) warn(text string) {
	r.t.Helper()
	if r.toDev(text) {
		return
	}
	if _, isTest := r.t.(*testing.T); isTest && testing.Testing() && !testing.Verbose() {
		fmt.Fprintf(os.Stderr, "warning: %s\n", text)
	} else {
		r.t.Logf("warning: %s", text)
	}
}

// note logs advice, or what was not checked. "overtime dev" prints it too, and tells it from a finding by its prefix.
func (r *reporter) note(format string, args ...any) {
	r.t.Helper()
	text := fmt.Sprintf(format, args...)
	if underDev() {
		text = "note: " + text
	}
	if !r.toDev(text) {
		r.t.Logf("%s", text)
	}
}

// toDev passes a text to "overtime dev", if that reads the report. For a game in TypeScript it reads the log.
func (r *reporter) toDev(text string) bool {
	r.t.Helper()
	if _, isScript := r.t.(finding.Script); !underDev() || isScript {
		return false
	}
	if err := reportToDev(text); err != nil {
		r.t.Error(err)
	}
	return true
}

// displayPath makes a path relative to the package under test. "overtime dev" has another folder.
func displayPath(path string) string {
	if rel, err := filepath.Rel(packageDir, path); err == nil && filepath.IsAbs(path) && !underDev() {
		return rel
	}
	return path
}
