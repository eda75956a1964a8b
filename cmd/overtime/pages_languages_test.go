package main

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"testing"
)

// clientGuides are the guides to something that a client does.
var clientGuides = []string{
	"cluster/LEADERBOARDS.md", "cluster/LINE.md", "cluster/RATINGS.md", "cluster/REPORTS.md", "cluster/ROOMS.md",
	"cluster/SIGNIN.md", "game/COMMANDS.md", "game/WORLDS.md",
}

// labelledBlock is the pattern of one tab on the site; see .ci/site/.vitepress/tabs.ts.
const labelledBlock = `^\*\*%s\*\* \(\[.+\)\):\n\n` + "```%s\n(?:(?:[^`\n].*)?\n)+```\n+"

var (
	inAllLanguages = regexp.MustCompile("(?m)" + fmt.Sprintf(labelledBlock, "TypeScript", "ts") +
		fmt.Sprintf(labelledBlock, "C#", "csharp") + fmt.Sprintf(labelledBlock, "GDScript", "gdscript"))
	// Game logic is shown in its two languages.
	inLogicLanguages = regexp.MustCompile("(?m)" + fmt.Sprintf(labelledBlock, "Go", "go") +
		fmt.Sprintf(labelledBlock, "TypeScript", "ts"))
	clientBlock = regexp.MustCompile("(?m)^ *```(?:tsx?|js|csharp|gdscript)\n.*")
)

// TestReadmeCode checks that these examples are quoted from source files.
func TestPagesShowEveryClientLanguage(t *testing.T) {
	for _, name := range clientGuides {
		text, err := os.ReadFile(path.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		if !inAllLanguages.Match(text) {
			t.Errorf("%s has no example in TypeScript, C# and GDScript", name)
		}
		rest := inLogicLanguages.ReplaceAll(inAllLanguages.ReplaceAll(text, nil), nil)
		for _, block := range clientBlock.FindAll(rest, -1) {
			t.Errorf("%s: show %q in TypeScript, C# and GDScript, in that order, each after a line such as %q",
				name, block, "**C#** ([Lobby.cs](PATH)):")
		}
	}
}
