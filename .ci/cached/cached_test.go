package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// checkout changes to a new repository with an empty cache. Package top imports mid, and its test imports help.
func checkout(t *testing.T) {
	t.Chdir(t.TempDir())
	buildCache, err := output("go", "env", "GOCACHE")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", strings.TrimSpace(buildCache))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Setenv("TEST_POSTGRES_URL", "")
	for name, text := range map[string]string{
		".gitignore": "/bin/\n", "go.mod": "module m\ngo 1.27.0\n", "README.md": "",
		"top/top.go":      "package top\nimport _ \"m/mid\"\n",
		"top/top_test.go": "package top_test\nimport _ \"m/help\"\n",
		"mid/mid.go":      "package mid\nimport _ \"m/low\"\n",
		"low/low.go":      "package low\n",
		"help/help.go":    "package help\nconst page = \"../README.md\"\n",
	} {
		write(t, name, text)
	}
	if err := errors.Join(exec.Command("git", "init").Run(), exec.Command("git", "add", ".").Run()); err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, name, text string) {
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
}

// expect runs a shell script as a step, and compares the end of the output.
func expect(t *testing.T, when, args, script, want string) {
	t.Helper()
	var out strings.Builder
	if err := run(append(strings.Fields("step "+args+" -- sh -c"), script), &out); err != nil {
		out.WriteString("failed")
	}
	if got := strings.TrimSpace(out.String()); !strings.HasSuffix(got, want) {
		t.Errorf("%s: got %q, want %q", when, got, want)
	}
}

const skipped = "step: skipped, because it has passed with the same inputs"

func TestFiles(t *testing.T) {
	checkout(t)
	for _, c := range []struct {
		when   string
		change func()
		want   string
	}{
		{"without a record", func() {}, "ran"},
		{"unchanged", func() {}, skipped},
		{"ignored by git", func() { write(t, "bin/x", "") }, skipped},
		{"left out", func() { write(t, "low/deep/x", "") }, skipped},
		{"left out by its name", func() { write(t, "mid/x.txt", "") }, skipped},
		{"kept", func() { write(t, "low/kept/x", "") }, "ran"},
		{"untracked", func() { write(t, "x", "") }, "ran"},
		{"staged", func() { _ = exec.Command("git", "add", "x").Run() }, skipped},
		{"edited", func() { write(t, "x", "1") }, "ran"},
		{"executable", func() { _ = os.Chmod("x", 0o755) }, "ran"},
		{"deleted", func() { _ = os.Remove("README.md") }, "ran"},
		{"with a database", func() { t.Setenv("TEST_POSTGRES_URL", "postgres:") }, "ran"},
		{"with a variable of make", func() { t.Setenv("MAKEFLAGS", "s -- LONG=x") }, "ran"},
		{"other steps", func() { t.Setenv("MAKEFLAGS", `s -- CI_STEPS=a\ b KEEP_GOING=1 SINCE=a LONG=x`) }, skipped},
		{"expired", func() {
			dir, _ := folder()
			records, _ := filepath.Glob(filepath.Join(dir, "*"))
			for _, name := range records {
				_ = os.Chtimes(name, time.Time{}, time.Now().Add(-lifetime))
			}
		}, "ran"},
	} {
		c.change()
		expect(t, c.when, "files *.txt low !low/kept", "echo ran", c.want)
	}
}

func TestOnlyAPassIsRecorded(t *testing.T) {
	checkout(t)
	for range 2 {
		expect(t, "failure", "files", "false", "failed")
		expect(t, "edit during the step", "files", "echo >x; echo ran", "ran")
		_ = os.Remove("x")
		expect(t, "edit that is undone", "files", "echo >README.md; : >README.md; echo ran", "ran")
	}
}

func TestPassesOutlastAFailure(t *testing.T) {
	report, _ := filepath.Abs("../report")
	checkout(t)
	t.Setenv("REPORT", report)
	const script = `echo ran $PACKAGES; for p in $PACKAGES; do (cd $p && "$REPORT" test ! -e broken) || exit; done`
	write(t, "top/broken", "")
	expect(t, "at first", "packages ./low ./top ./mid", script, "failed")
	_ = os.Remove("top/broken")
	expect(t, "after the fix", "packages ./low ./top ./mid", script, "ran ./top ./mid")
}

// A pass is on the disk while the step still runs, so it outlasts any interruption.
func TestPassesAreRecordedEarly(t *testing.T) {
	checkout(t)
	records, _ := folder()
	t.Setenv("RECORDS", records)
	const script = `(cd low && pwd -P) >>"$PASSED_PACKAGES"
		for i in $(seq 60); do [ -f "$RECORDS"/* ] && exec echo recorded; sleep 1; done`
	expect(t, "during the step", "packages ./low ./mid", script, "recorded")
}

func TestPassCountsInAnotherCheckout(t *testing.T) {
	checkout(t)
	expect(t, "here", "packages ./top", "echo ran", "ran")
	other := t.TempDir()
	if err := os.CopyFS(other, os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(other)
	expect(t, "there", "packages ./top", "echo ran", skipped)
}

func TestWithoutACacheFolder(t *testing.T) {
	checkout(t)
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("HOME", "")
	for range 2 {
		var out strings.Builder
		err := run(strings.Fields("step files -- echo ran"), &out)
		if err != nil || !strings.HasPrefix(out.String(), "ran\n") {
			t.Errorf("%v: %s", err, &out)
		}
	}
}

func TestPackages(t *testing.T) {
	checkout(t)
	for _, c := range []struct{ file, text, want string }{
		{"x", "", "ran ./help ./low ./mid ./top"},
		{"x", "", skipped},
		{"top/new.go", "package top", "ran ./top"},
		{"low/new.go", "package low", "ran ./low ./mid ./top"},
		{"low/low_test.go", "package low", "ran ./low"},
		{"help/new.go", "package help", "ran ./help ./top"},
		{"README.md", "new", "ran ./help"},
		{"OTHER.md", "", skipped},
		{"mid/mid_test.go", `package mid; const pages = "../*.md"`, "ran ./mid"},
		{"OTHER.md", "new", "ran ./mid"},
		{"mid/mid_test.go", `package mid; const samples = "../top/testdata/"`, "ran ./mid"},
		{"top/testdata/x.go", "", "ran ./mid ./top"},
		{"web/client.ts", "", skipped},
		{"low/NOTES.md", "", skipped},
		{"mid/mid_test.go", `package mid; const sources = "../top/*.go"`, "ran ./mid"},
		{"top/new_test.go", "package top", "ran ./mid ./top"},
		{"low/low_test.go", `package low; import _ "os/exec"`, "ran ./low"},
		{"web/client.ts", "new", "ran ./low"},
		{"help/more.go", "package help", "ran ./help ./low ./top"},
		{".ci/gotest", "", "ran ./help ./low ./mid ./top"},
	} {
		write(t, c.file, c.text)
		expect(t, c.file, "packages ./help ./low ./mid ./top", "echo ran $PACKAGES", c.want)
	}
	expect(t, "none", "packages", "false", "no packages to check")
	expect(t, "unknown", "packages ./nothing", "true", "failed")
}
