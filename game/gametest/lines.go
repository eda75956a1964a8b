package gametest

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// insideLines is set for the run that finds out which lines are reached.
const insideLines = "OVERTIME_GAMETEST_LINES"

// logUnreached runs the test again to see which lines of its package it reaches, and logs the others.
func logUnreached(t testing.TB) error {
	if os.Getenv(insideLines) != "" {
		return nil
	}
	name, _, _ := strings.Cut(t.Name(), "/")
	profile := filepath.Join(t.TempDir(), "profile")
	cmd := exec.Command("go", "test", "-run", "^"+name+"$", "-coverprofile", profile, ".")
	cmd.Env = append(os.Environ(), insideLines+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go test: %w\n%s", err, out)
	}
	b, err := os.ReadFile(profile)
	if err != nil {
		return err
	}
	if missed := unreached(string(b)); len(missed) > 0 {
		t.Logf("no bot and no command reached these lines of the game:\n%s", strings.Join(missed, "\n"))
	}
	return nil
}

// unreached lists the lines of a coverage profile that were never run, as file:from-to, in order.
func unreached(profile string) (list []string) {
	type block struct {
		file     string
		from, to int
	}
	var all []block
	for line := range strings.Lines(profile) {
		at := strings.LastIndexByte(line, ':')
		if at < 0 {
			continue
		}
		b := block{file: path.Base(line[:at])}
		var column, statements, count int
		if n, _ := fmt.Sscanf(line[at+1:], "%d.%d,%d.%d %d %d", &b.from, &column, &b.to, &column, &statements, &count); n == 6 && count == 0 {
			all = append(all, b)
		}
	}
	slices.SortFunc(all, func(a, b block) int { return cmp.Or(cmp.Compare(a.file, b.file), a.from-b.from) })
	for i := 0; i < len(all); {
		b := all[i]
		for i++; i < len(all) && all[i].file == b.file && all[i].from <= b.to+1; i++ {
			b.to = max(b.to, all[i].to)
		}
		list = append(list, fmt.Sprintf("%s:%d-%d", b.file, b.from, b.to))
	}
	return list
}
