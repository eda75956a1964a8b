package wording

import (
	"errors"
	"testing"
)

func TestEachLanguageWordsTheSameParts(t *testing.T) {
	script := TypeScript(map[string]string{"Heroes": "heroes", "HP": "HP", "Match": "match"})
	mistakes := errors.Join(&Mistake{"Match.Heroes[]", "tag it", "show it"}, errors.New("Object.Heroes is Def.Hz"))
	for _, c := range []struct {
		word               func(*Language) string
		inGo, inTypeScript string
	}{
		{func(l *Language) string { return l.Name("Def.MinClient") }, "Def.MinClient", "def.minClient"},
		{func(l *Language) string { return l.Name("Tick.NewID") }, "Tick.NewID", "t.newID"},
		{func(l *Language) string { return l.Name("Rules.Loaded") }, "Rules.Loaded", "loaded"},
		{func(l *Language) string { return l.Name("Options.Dropped") }, "Options.Dropped", "--dropped"},
		{func(l *Language) string { return l.Field("HP") + l.Field("Removed") }, "HPRemoved", "HPremoved"},
		{func(l *Language) string { return l.Path("Match.Heroes[2].Ann.HP") },
			"Match.Heroes[2].Ann.HP", "Match.heroes[2].Ann.HP"},
		{func(l *Language) string { return l.Explain(mistakes).Error() },
			"Match.Heroes[]: tag it\nObject.Heroes is Def.Hz", "Match.heroes[]: show it\nObject.Heroes is Def.Hz"},
	} {
		if a, b := c.word(nil), c.word(script); a != c.inGo || b != c.inTypeScript {
			t.Errorf("got %q and %q, want %q and %q", a, b, c.inGo, c.inTypeScript)
		}
	}
}
