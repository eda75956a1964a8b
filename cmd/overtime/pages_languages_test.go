package main

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"testing"
)

// clientGuides are the guides to something that a client does.
var clientGuides = []string{
	"docs/logic/commands.md", "docs/persistence/worlds.md", "docs/players/matchmaking.md", "docs/players/moderation.md",
	"docs/players/ratings.md", "docs/players/rooms.md", "docs/players/sign-in.md",
}

// labelledBlock is the pattern of one tab on the site; see .ci/site/.vitepress/tabs.ts.
const labelledBlock = `^\*\*%s\*\* \(\[.+\)\):\n\n` + "```%s\n(?:(?:[^`\n].*)?\n)+```\n+"

var (
	tabOfTypeScript = fmt.Sprintf(labelledBlock, "TypeScript", "tsx?")
	tabOfGo         = fmt.Sprintf(labelledBlock, "Go", "go")

	inClientLanguages = regexp.MustCompile("(?m)" + tabOfTypeScript + "(?:" + tabOfGo + ")?" +
		fmt.Sprintf(labelledBlock, "C#", "csharp") + fmt.Sprintf(labelledBlock, "GDScript", "gdscript"))
	engineBlock = regexp.MustCompile("(?m)^ *```(?:csharp|gdscript)\n.*")

	typeScriptThenGo = regexp.MustCompile("(?m)" + tabOfTypeScript + tabOfGo)
	goThenTypeScript = regexp.MustCompile("(?m)" + tabOfGo + tabOfTypeScript)
	logicBlock       = regexp.MustCompile("(?m)^ *```(go|tsx?)\n")
)

// TestReadmeCode checks that these examples are quoted from source files.
func TestPagesShowEveryClientLanguage(t *testing.T) {
	all := pagesByName(t)
	for _, name := range clientGuides {
		text := all[name].text
		if !inClientLanguages.MatchString(text) {
			t.Errorf("%s has no example in TypeScript, C# and GDScript", name)
		}
		for _, block := range engineBlock.FindAllString(inClientLanguages.ReplaceAllString(text, ""), -1) {
			t.Errorf("%s: show %q in TypeScript, C# and GDScript, in that order, each after a line such as %q",
				name, block, "**C#** ([Lobby.cs](PATH)):")
		}
	}
}

func TestPagesShowTypeScriptBeforeGo(t *testing.T) {
	folders := []string{"docs/start", "docs/logic", "docs/persistence", "docs/players"}
	onlyInGo := []string{"docs/logic/rows.md"}
	for _, p := range pages(t) {
		if found := goThenTypeScript.FindString(typeScriptThenGo.ReplaceAllString(p.text, "\n")); found != "" {
			t.Errorf("%s: show TypeScript before %.60q", p.name, found)
		}
		isGuide := slices.Contains(folders, path.Dir(p.name)) && !slices.Contains(onlyInGo, p.name)
		if first := logicBlock.FindStringSubmatch(p.text); isGuide && first != nil && first[1] == "go" {
			t.Errorf("%s: the first example is in Go; begin with TypeScript", p.name)
		}
	}
}
