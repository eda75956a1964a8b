package sourcecheck

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/game/internal/finding"
)

var loadGames = sync.OnceValues(func() (*Source, error) { return Load("testdata/games") })

func games(t *testing.T) *Source {
	t.Helper()
	s, err := loadGames()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func run(t *testing.T, s *Source, state string, exact bool) []finding.Finding {
	t.Helper()
	symbol := finding.Symbol{Package: s.root.ImportPath, Type: state}
	report, err := s.Check(Game{Name: strings.ToLower(state), State: symbol, Exact: exact})
	if err != nil {
		t.Errorf("%s: %v", state, err)
	}
	return report.Findings
}

func TestRules(t *testing.T) {
	t.Parallel()
	expectMarked(t, games(t), "Reach Rows Calls Globals Copies Order Declared Brawl Tagged Pit Unknown")
	queued, err := Load("testdata/queued") // apart, because no Def of the others may have a lineup
	if err != nil {
		t.Fatal(err)
	}
	expectMarked(t, queued, "Queued Respectful")
}

// expectMarked checks that the lines with a comment "want RULE" have that finding, and that no others have any.
func expectMarked(t *testing.T, s *Source, states string) {
	t.Helper()
	want := map[line]string{}
	for _, p := range s.packages {
		for _, file := range p.files {
			for _, comment := range file.Comments {
				if rule, ok := strings.CutPrefix(comment.Text(), "want "); ok {
					at := s.position(comment.Pos())
					want[line{at.Filename, at.Line}] = strings.TrimSpace(rule)
				}
			}
		}
	}
	for _, state := range strings.Fields(states) {
		for _, f := range run(t, s, state, true) {
			if want[line{f.File, f.Line}] != f.Rule {
				t.Errorf("unexpected in %s: %v", state, f)
			}
			delete(want, line{f.File, f.Line})
		}
	}
	for at, rule := range want {
		t.Errorf("%s:%d: no finding %q", at.file, at.number, rule)
	}
}

func TestWithoutExact(t *testing.T) {
	t.Parallel()
	var got []string
	for _, f := range append(run(t, games(t), "Calls", false), run(t, games(t), "Order", false)...) {
		got = append(got, strings.TrimPrefix(f.Problem, "a function literal "))
	}
	want := []string{"uses time.AfterFunc", "uses net/http.Client.Do", "uses database/sql.DB.Exec",
		"starts a goroutine", "passes nanoseconds to t.After, which takes seconds"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyARefundWithoutASenderAlwaysFails(t *testing.T) {
	t.Parallel()
	failing := slices.DeleteFunc(run(t, games(t), "Tagged", true), func(f finding.Finding) bool { return !f.Fails })
	if len(failing) != 1 || !strings.Contains(failing[0].Problem, "loan.Send") {
		t.Errorf("got %v", failing)
	}
}

func TestProblemNamesTheRoute(t *testing.T) {
	t.Parallel()
	findings := run(t, games(t), "Reach", true)
	f := findings[len(findings)-1]
	if f.Problem != "stamp uses time.Now; reached by Bag.open -> stamp" || !filepath.IsAbs(f.File) {
		t.Errorf("got %v", f)
	}
}

func TestLocate(t *testing.T) {
	t.Parallel()
	s := games(t)
	for _, test := range []struct {
		in   finding.Finding
		file string
		line int
	}{
		{finding.Finding{Symbol: finding.Symbol{Package: "main", Type: "Reach"}}, "reach.go", 15},
		{finding.Finding{Symbol: finding.Symbol{Package: s.root.ImportPath, Type: "Reach", Member: "N"}}, "reach.go",
			17},
		{finding.Finding{Symbol: finding.Symbol{Package: "main", Type: "Reach", Member: "Opened"}}, "shared/shared.go",
			10},
		{finding.Finding{File: s.root.ImportPath + "/shared/shared.go", Line: 3}, "shared/shared.go", 3},
	} {
		if got := s.Locate(test.in); got.File != filepath.Join(s.root.Dir, test.file) || got.Line != test.line {
			t.Errorf("%#v is at %s:%d, want %s:%d", test.in, got.File, got.Line, test.file, test.line)
		}
	}
	if got := s.Locate(finding.Finding{}); got.File != "" {
		t.Errorf("a finding without a symbol is in %s", got.File)
	}
}

func TestPanicOfRule(t *testing.T) {
	original := steps
	defer func() { steps = original }()
	steps = slices.Insert(slices.Clone(steps), 1, func(*checker) { panic("broken rule") })
	report, err := games(t).Check(Game{State: finding.Symbol{Package: "main", Type: "Calls"}})
	if len(report.Findings) == 0 || err == nil || !strings.Contains(err.Error(), "broken rule") {
		t.Errorf("got %d findings and the error %v", len(report.Findings), err)
	}
}

func TestAdvice(t *testing.T) {
	t.Parallel()
	for state, want := range map[string]string{"Declared": "a new struct type", "Globals": "changes the field Items"} {
		if !slices.ContainsFunc(run(t, games(t), state, true), func(f finding.Finding) bool {
			return strings.Contains(f.Problem+f.Fix, want)
		}) {
			t.Errorf("no finding of %s says %q", state, want)
		}
	}
}
