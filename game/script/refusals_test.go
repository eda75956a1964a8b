package script

import (
	"bytes"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const shop = `import * as o from 'overtime/game';
const Match = o.struct('Match', { gold: o.uint32.show('all'), bag: o.list(o.string), steps: o.int32, lost: o.bool });
export default o.rules(Match, { def: { name: 'shop', version: 1 },
  start(m) { m.gold = 50; },
  step(m, t) {
    m.steps++;
    if (m.lost && t.n % 2 === 1) throw new Error('no path');
  },
  commands: {
    wander: o.command(o.nothing, (m) => { m.lost = true; }),
    buy: o.command(o.string, (m, t, player, item) => {
      m.gold -= 30;
      console.log('wants ' + item);
      if (item === 'junk') return o.refuse('not for sale');
      if (m.gold < 0) return o.refuse('too poor'); // which does not fit its type
      m.bag.push(item);
    }),
  } });`

func stateOf(x *table) (state string) {
	x.core.Look(func(_ uint32, m game.Match) {
		text, _ := structs.JSON(m.Save(nil))
		state = string(bytes.ToLower(text))
	})
	return state
}

func TestRefusalIsUndone(t *testing.T) {
	t.Parallel()
	x := newTable(t, start(t, shop).Game())
	x.send(`buy "junk"`, `buy "sword"`, `buy "shield"`, `buy "junk"`)
	x.step()
	state, log := stateOf(x), x.log.String()
	if !strings.Contains(state, `"gold":20,"bag":["sword"]`) || strings.Count(log, "wants") != 4 ||
		strings.Contains(log, "level=ERROR") {
		t.Errorf("%s\n%s", state, log)
	}
}

func TestStepThatThrowsIsUndone(t *testing.T) {
	t.Parallel()
	x := newTable(t, start(t, shop).Game())
	x.send("wander")
	for range 20 {
		x.step()
	}
	state, log := stateOf(x), x.log.String()
	if !strings.Contains(state, `"steps":11,`) || strings.Count(log, "level=ERROR") != 1 ||
		!strings.Contains(log, "game.ts:7") {
		t.Errorf("%s\n%s", state, log)
	}
}
