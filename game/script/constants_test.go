package script

import (
	"fmt"
	"strings"
	"testing"
)

func TestConstants(t *testing.T) {
	t.Parallel()
	const game = `export default o.rules(o.struct('M', { n: o.int32.show('all') }), {
		def: { name: 'g', version: 1 }, constants: { %s } });`
	p := start(t, fmt.Sprintf(game, "sight: 7.5, motto: 'on', bagSize: 8, hard: true"))
	if got := fmt.Sprint(p.Literals()["g"].Constants); got != "[{sight 7.5} {motto on} {bagSize 8} {hard true}]" {
		t.Errorf("got %s", got)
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
