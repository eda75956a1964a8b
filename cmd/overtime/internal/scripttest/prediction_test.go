package scripttest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// shooter is a game whose input handler has the code MOVE, and whose heroes have a cooldown of the type COOLDOWN.
const shooter = `import * as o from 'overtime/game';
const Hero = o.struct('Hero', { number: o.uint32.show('player'), x: o.int32.show('linear'), cooldown: COOLDOWN });
const Bullet = o.struct('Bullet', { id: o.uint32.show('id'), by: o.uint32.show('owner'), x: o.int32.show('linear') });
const Match = o.struct('Match', { heroes: o.list(Hero).show('predict'), bullets: o.list(Bullet).show('predict') });
export default o.rules(Match, { def: { name: 'g', version: 1, seats: 1 },
	join(m, _, { number }) { m.heroes.push(Hero({ number })); },
	leave(m) { m.heroes = []; },
	input: o.input(o.struct('Input', { go: o.bool, fire: o.bool }), (m, t, by, { go, fire }) => {
		const hero = m.heroes[0];
		if (go) { MOVE; }
		hero.cooldown = Math.max(0, hero.cooldown - 1);
		if (!fire || hero.cooldown > 0) return;
		hero.cooldown = 20;
		m.bullets.push(Bullet({ id: t.newID(), by }));
	}),
	step(m) { m.bullets = m.bullets.filter((b) => ++b.x < 15); } });`

func shooterWith(cooldown, move string) string {
	return strings.NewReplacer("COOLDOWN", cooldown, "MOVE", move).Replace(shooter)
}

const shown = "o.int32.show('own')"

func TestAHiddenFieldThatGuardsAPredictedElement(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.write("game.ts", shooterWith("o.int32", "hero.x++"))
	f.expect(ErrFailed, "new elements", "the field heroes[0].cooldown,")
}

func TestPredictedLogicInAFolderNamedServer(t *testing.T) {
	skipIfShort(t)
	const imports = "import { move, speed } from './src/server/move.ts';"
	for name, c := range map[string]struct{ game, want string }{
		"the game":   {"export { default } from './src/server/game.ts';", "default is imported from ./src/server/game"},
		"a function": {imports + shooterWith(shown, "move(hero)"), "move is imported from ./src/server/move.ts"},
		"a value":    {imports + shooterWith(shown, "hero.x += ({ speed }).speed"), "speed is imported from"},
		"skipped":    {imports + shooterWith(shown, "hero.x++; if (!t.predicting) move({ x: { speed }.speed })"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFolder(t)
			check(t, os.MkdirAll(filepath.Join(f.dir, "src", "server"), 0o755))
			f.write("src/server/game.ts", shooterWith(shown, "hero.x++"))
			f.write("src/server/move.ts", "export const speed = 2; export function move(hero) { hero.x += speed; }")
			f.write("game.ts", c.game)
			if c.want == "" {
				f.expect(nil, "ok   game.ts\n")
			} else {
				f.expect(ErrFailed, c.want, "the name of the folder src/server makes it private")
			}
		})
	}
}
