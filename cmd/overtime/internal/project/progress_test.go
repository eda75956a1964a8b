package project

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressNamesTheLatestPackage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log commandLog
		var said []string
		stop := ReportProgress(func() { said = append(said, log.status()) })
		for _, text := range []string{"go: downloading a.org/b v1.0.0\n", "net/http\na.org/b\nmyga"} {
			fmt.Fprint(&log, text)
			time.Sleep(progressEvery + time.Second)
		}
		stop()
		if !slices.Equal(said, []string{
			"still building: loading or linking packages",
			"still building: package 2 that is not in Go's cache, a.org/b",
		}) {
			t.Errorf("said %q", said)
		}
	})
}

func TestProgressLeavesErrorsAsTheyAre(t *testing.T) {
	g := Go{Dir: t.TempDir()}.With("GOWORK=off")
	for name, text := range map[string]string{"go.mod": "module game\n", "a.go": "package a\nvar _ = missing\n"} {
		if err := os.WriteFile(filepath.Join(g.Dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want := g.Build(t.Context(), nil, ".")
	g.Progress = t.Logf
	if got := g.Build(t.Context(), nil, "."); want == nil || fmt.Sprint(got) != want.Error() {
		t.Errorf("got %v, want %v", got, want)
	}
}
