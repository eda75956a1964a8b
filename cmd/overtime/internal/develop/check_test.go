package develop

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestOnlyTestsThatCheckAreRun(t *testing.T) {
	dir := t.TempDir()
	const source = `package main

import gt "` + gametestPackage + `"

func TestTown(t *testing.T)     { gt.CheckVersions(t, Town(), "testdata", gt.Options{}) }
func TestCrypt(t *testing.T)    { t.Run("hard", hard) }
func TestDatabase(t *testing.T) { db.Check(); gt.New(Town(), setup) }
func hard(t *testing.T)         { gt.Check(t, Crypt(), gt.Options{}); hard(t) }
`
	if err := os.WriteFile(filepath.Join(dir, "a_test.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	got := testsThatCheck(dir, []string{"a_test.go", "removed_test.go"})
	if !slices.Equal(got, []string{"TestTown", "TestCrypt"}) {
		t.Errorf("got %q", got)
	}
}

func TestRepeatedFindingsTakeOneLine(t *testing.T) {
	for _, c := range []struct{ last, now, want []string }{
		{nil, nil, []string{"no mistakes found"}},
		{[]string{}, nil, nil},
		{[]string{"a\nfix"}, nil, []string{"no mistakes found"}},
		{nil, []string{"note: a"}, []string{"no mistakes found", "note: a"}},
		{[]string{"note: a"}, []string{"note: a", "note: b"}, []string{"note: b"}},
		{[]string{"note: a"}, []string{"b", "note: a"}, []string{"b"}},
		{[]string{"b", "note: a"}, []string{"note: a"}, []string{"no mistakes found", "note: a"}},
		{[]string{"a\nfix"}, []string{"a\nfix", "b\nfix"}, []string{"a", "b\nfix"}},
	} {
		if got := describeFindings(c.last, c.now); !slices.Equal(got, c.want) {
			t.Errorf("%q after %q: got %q, want %q", c.now, c.last, got, c.want)
		}
	}
}

func TestFailureNamesItsCause(t *testing.T) {
	for out, want := range map[string]string{
		"FAIL\tg [build failed]": "undefined: x",
		"noise\n--- FAIL: TestGame (0.31s)\n  tick 4\nFAIL\nFAIL\tg\t0.4s\nFAIL": "--- FAIL: TestGame\n  tick 4",
	} {
		if got := describeFailure(out, errors.New("undefined: x")); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
