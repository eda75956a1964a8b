package script

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/literals"
)

func TestConstants(t *testing.T) {
	t.Parallel()
	const game = `export default o.rules(o.struct('M', { n: o.int32.show('all') }), {
		def: { name: 'g', version: 1 }, constants: { %s } });`
	p := start(t, fmt.Sprintf(game, "sight: 7.5, motto: 'on', bagSize: 8, hard: true, epoch: 1e12, far: 1e300"))
	want := []literals.Constant{
		{Name: "sight", Value: 7.5}, {Name: "motto", Value: "on"}, {Name: "bagSize", Value: int32(8)},
		{Name: "hard", Value: true}, {Name: "epoch", Value: int64(1e12)}, {Name: "far", Value: 1e300},
	}
	if got := p.Literals()["g"].Shown; !slices.Equal(got, want) {
		t.Errorf("got %#v", got)
	}
	for constants, want := range map[string]string{
		"far: Infinity":       "constants.far must be a finite number",
		"maxHP: 1, max_hp: 2": "max_hp has the same name in clients as maxHP",
		"'a b': 1":            "a name begins with a letter",
	} {
		if _, err := try(t, fmt.Sprintf(game, constants)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", constants, err)
		}
	}
}

func TestEnumsHaveTheNamesOfTheirMessages(t *testing.T) {
	t.Parallel()
	p := start(t, `export default o.rules(o.struct('Match', { n: o.int32.show('all') }), {
		def: { name: 'g', version: 1 },
		messages: ['Said', 'HPLost', 'Chat_Line'].map((name) => o.struct(name, { to: o.oneOf('all', 'one') })) });`)
	types, paths := string(p.Game().TypeScript()), p.Literals()["g"].Paths
	for _, name := range []string{"said", "hpLost", "chat_Line"} {
		if !strings.Contains(types, name+": ") || len(paths["messages."+name+".to"]) != 2 {
			t.Errorf("the enums are %v, for %s in\n%s", paths, name, types)
		}
	}
}
