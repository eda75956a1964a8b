package starter

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestOnlyWhoAsksGetsALocalGame(t *testing.T) {
	for _, script := range []bool{false, true} {
		for _, local := range []bool{false, true} {
			g := Game{
				Dir: t.TempDir(), Name: "quiz", Module: "quiz", Template: Templates[0].Name, Script: script, Local: local,
				Source: "../../../..", Version: "v1.0.0",
			}
			if err := errors.Join(g.Check(), g.Write()); err != nil {
				t.Fatal(err)
			}
			has := func(pattern, text string) bool {
				names, _ := filepath.Glob(filepath.Join(g.Dir, pattern))
				return slices.ContainsFunc(names, func(name string) bool {
					content, _ := os.ReadFile(name)
					return strings.Contains(string(content), text)
				})
			}
			public := has("*.go", "func LocalGame()") || has("local-game.ts", "export { default }")
			if offered := has("page/game.js", "hasLocalGame = true"); public != local || offered != local {
				t.Errorf("%+v has a local game: %t; its page offers one: %t", g, public, offered)
			}
		}
	}
	g := Game{Dir: t.TempDir(), Name: "quiz", Template: "party", Local: true}
	if err := g.Check(); err == nil || !strings.Contains(err.Error(), "--local needs the template coins") {
		t.Errorf("a template without a page for it: %v", err)
	}
}
