package develop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// reportVariable names the file to which package gametest appends its findings, each followed by an empty line.
const reportVariable = "OVERTIME_GAMETEST_REPORT"

const slowCheck = time.Minute

// check runs the game's tests that call gametest.Check, and prints what they find. It starts once a build plays, and
// uses only the CPU time that is left.
func (d *developer) check(ctx context.Context) {
	hint := "; go test -timeout 30s shows where"
	if d.Project.Script {
		hint = ""
	}
	slow := time.AfterFunc(slowCheck, func() { d.say("", "check: still running%s", hint) })
	findings, err := runChecks(ctx, d.Project, d.tmp)
	slow.Stop()
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		findings = append(findings, "the game is not checked: "+err.Error())
	}
	for _, line := range describeFindings(d.findings, findings) {
		d.say("", "check: %s", line)
	}
	d.findings = append([]string{}, findings...)
}

// isNote reports whether a finding is no mistake, but what go test -v adds: advice, or what was not checked.
func isNote(finding string) bool { return strings.HasPrefix(finding, "note: ") }

// describeFindings shortens the mistakes that the last check had too, and leaves out its notes. last is nil before the
// first check.
func describeFindings(last, now []string) (lines []string) {
	isMistake := func(finding string) bool { return !isNote(finding) }
	if !slices.ContainsFunc(now, isMistake) && (last == nil || slices.ContainsFunc(last, isMistake)) {
		lines, last = []string{"no mistakes found"}, nil // which is only true together with all notes
	}
	for _, text := range now {
		switch {
		case !slices.Contains(last, text):
			lines = append(lines, text)
		case isMistake(text):
			first, _, _ := strings.Cut(text, "\n")
			lines = append(lines, first)
		}
	}
	return lines
}

func runChecks(ctx context.Context, p *project.Project, tmp string) (findings []string, err error) {
	tmp, err = os.MkdirTemp(tmp, "check-") // also for the go command, which cannot clean up when it is killed
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	if p.Script {
		return checkScript(ctx, p, tmp)
	}
	idle := *p
	idle.Background = true
	packages, err := idle.Packages(ctx)
	if err != nil {
		return nil, err
	}
	checks := findChecks(p, packages)
	if len(checks) == 0 {
		return nil, errors.New("move its rules into a func Game() game.Def, or add a test that calls gametest.Check")
	}
	for i, test := range checks {
		report := filepath.Join(tmp, fmt.Sprint("report-", i))
		g := goFor(&idle, needsCgo(packages)).With("GOTMPDIR="+tmp, reportVariable+"="+report)
		out, failed := g.RunWithOverlay(ctx, "test", test.overlay, "-vet=off", "-count=1", "-timeout=2m",
			"-buildvcs=false", "-run", "^("+strings.Join(test.names, "|")+")$", test.dir)
		text, _ := os.ReadFile(report) // there is none without findings
		list := strings.Split(string(text), "\n\n")
		switch {
		case failed == nil:
		case test.overlay == nil:
			list = append(list, "go test fails\n"+describeFailure(out, failed))
		default:
			list = append(list, "not complete with default options; add a test that calls gametest.CheckVersions\n"+
				describeFailure(out, failed))
		}
		for _, f := range list {
			f = strings.ReplaceAll(f, p.Root+string(os.PathSeparator), "")
			if f != "" && !slices.Contains(findings, f) {
				findings = append(findings, f)
			}
		}
	}
	return findings, nil
}

// maxFailureLines is enough for a panic's stack to reach the game's code.
const maxFailureLines = 24

var (
	failureStart = regexp.MustCompile(`(?m)^(--- FAIL|panic:|fatal error:)`)
	testSummary  = regexp.MustCompile(`(?m) \([\d.]+s\)$|^(FAIL|exit status).*\n?`)
)

// describeFailure picks the cause from the output of go test, without what the game has printed before.
func describeFailure(out string, err error) string {
	text := err.Error() // of the compiler
	if at := failureStart.FindStringIndex(out); at != nil {
		text = testSummary.ReplaceAllString(out[at[0]:], "")
	}
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[:min(len(lines), maxFailureLines)], "\n")
}
