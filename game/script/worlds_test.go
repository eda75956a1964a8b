package script

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// realm has a world and a game that it sends players to. Both log what their handlers get.
const realm = `
const Item = o.struct('Item', { kind: o.oneOf('sword', 'shield').show('all') });
const Bag = o.struct('Bag', { items: o.list(Item).show('all') });
const Trip = o.transfer('trip', o.struct('Load', { kind: o.oneOf('wood', 'stone'), n: o.int32 }));
const Parcel = o.grant('parcel', Item, { refund: true }), Prize = o.grant('prize', Item);
const Match = o.struct('Match', { name: o.string.show('all'), size: o.int32,
  bags: o.map(o.uint32, Bag).show('own,player') });
const say = (t: o.Tick, ...parts: unknown[]) => t.log(JSON.stringify(parts));
const Where = o.struct('Where', { game: o.string, name: o.string, existing: o.bool });
const shared = {
  settings: o.settings(o.struct('Settings', { size: o.int32 }), { size: 1 }, (m: any, s) => { m.size = s.size; }),
  start(m: any, setup: o.Setup) { m.name = setup.name; },
  join(m: any, _: o.Tick, p: o.Player) { m.bags.set(p.number, Bag({ items: [Item()] })); },
  leave(m: any, _: o.Tick, player: number) { m.bags.delete(player); },
  commands: {
    go: o.command(Where, (_, t, player, to) =>
      Trip.send(t, to.name ? to : { ...to, settings: { size: 3 } }, { kind: 'stone', n: 2 }, player)),
    give: o.command(o.string, (m: any, t, player, to) => {
      const item = m.bags.get(player).items.pop();
      if (!item) return o.refuse('empty');
      Parcel.send(t, to || t.player(player)!.id, item); }),
    prize: o.command(o.string, (_, t, _p, to) => Prize.sendFrom(t, '', to, { kind: 'shield' })),
  },
  handlers: [
    o.playerSave(Bag),
    o.arrival(Trip, (m: any, t, load, a) => {
      ({ wood: [], stone: [] })[load.kind].length; say(t, m.name, m.size, load, a); }),
    o.outcome(Trip, (_, t, load, result) => say(t, load, result)),
    o.grantOutcome(Prize, (_, t, to, item, outcome) => say(t, to, item, outcome)),
    o.receive(Parcel, (m: any, _, player, item) => {
      if (m.bags.get(player).items.push(item) > 2) return o.refuse('full'); }),
  ],
};
const def = { version: 1, saves: true, saveName: 'realm' };
export default [
  o.rules(Match, { ...shared, def: { ...def, name: 'town', worlds: true, worldLine: true },
    named: (name) => name === 'harbor' ? { size: 9 } : name === 'odd' ? false as any : o.refuse('no such town'),
    door: (_, v) => v.name === 'late' ? o.worldFull
      : v.name === 'spy' && v.from ? o.refuse(v.transfer + v.from.game) : undefined }),
  o.rules(Match, { ...shared, def: { ...def, name: 'cave' } }),
];`

func newRealm(t *testing.T, defs []game.Def, ids ...string) (*gametest.Cluster, *gametest.Sim) {
	c := gametest.NewCluster(defs...)
	for _, id := range ids {
		_, _, err := c.Enter(game.Destination{Name: "harbor"}, game.Player{ID: id, Name: id})
		check(t, err)
	}
	c.Step()
	return c, c.Matches[0]
}

func order(c *gametest.Cluster, id, command string) {
	sim, number := c.Where(id)
	sim.Command(number, []byte(command))
	c.Run(4)
}

func itemsOf(c *gametest.Cluster, id string) int {
	return strings.Count(string(c.Saves[gametest.SaveKey{Name: "realm", Player: id}]), "kind")
}

func expectLogged(t *testing.T, sim *gametest.Sim, want string) {
	t.Helper()
	if !slices.Contains(sim.Logged, want) {
		t.Errorf("want %s\nin %s", want, strings.Join(sim.Logged, "\n"))
	}
}

func TestSeveralGames(t *testing.T) {
	t.Parallel()
	p := start(t, realm)
	defs := p.Games()

	t.Run("names and doors", func(t *testing.T) {
		if !defs[0].StableIDs || !defs[1].StableIDs {
			t.Error("the games of a server with a world lack stable ids")
		}
		if _, err := defs[0].Named("atlantis"); err == nil || err.Error() != "no such town" {
			t.Errorf("an unknown name: %v", err)
		}
		_, town := newRealm(t, defs, "ada")
		if err := town.Knock(game.Visitor{Player: game.Player{Name: "late"}}); !errors.Is(err, game.ErrWorldFull) {
			t.Errorf("the door says %v", err)
		}
		defer func() {
			if p := fmt.Sprint(recover()); !strings.Contains(p, "named must return") {
				t.Errorf("false as a result: %s", p)
			}
		}()
		_, _ = defs[0].Named("odd")
	})

	t.Run("transfers", func(t *testing.T) {
		c, town := newRealm(t, defs, "ada", "spy")
		order(c, "ada", `go {"name":"atlantis"}`)
		expectLogged(t, town, `[{"kind":"stone","n":2},{"to":{"game":"","name":"atlantis","existing":false},`+
			`"players":[1],"ok":false,"full":false,"error":"no such town","kind":"refused"}]`)
		order(c, "ada", `go {"game":"cave"}`)
		cave, _ := c.Where("ada")
		expectLogged(t, cave,
			`["",3,{"kind":"stone","n":2},{"from":{"match":"m1","game":"town","name":"harbor"},"players":[1]}]`)
		order(c, "ada", `go {"game":"town","name":"harbor"}`)
		expectLogged(t, town, `["harbor",9,{"kind":"stone","n":2},{"from":{"match":"m2","game":"cave","name":""},`+
			`"players":[3]}]`)
		order(c, "spy", `go {"game":"cave"}`)
		order(c, "spy", `go {"game":"town","name":"harbor"}`)
		if cave, _ = c.Where("spy"); cave == town || !strings.Contains(cave.Logged[1], `"error":"tripcave"`) {
			t.Errorf("the door has not seen the transfer: %q", cave.Logged)
		}
	})

	t.Run("grants", func(t *testing.T) {
		c, town := newRealm(t, defs, "ada", "bob", "cy")
		order(c, "bob", `go {"game":"cave"}`)
		order(c, "ada", `give "nobody"`) // which is refunded
		order(c, "ada", `give "bob"`)
		order(c, "cy", `give "bob"`)
		if itemsOf(c, "ada") != 0 || itemsOf(c, "bob") != 2 || len(c.Grants) != 1 {
			t.Errorf("with a full bag: saves %s, grants %s", c.Saves, c.Grants)
		}
		order(c, "bob", `give "ada"`)
		if itemsOf(c, "ada") != 1 || itemsOf(c, "bob") != 2 || len(c.Grants) != 0 {
			t.Errorf("with room: saves %s, grants %s", c.Saves, c.Grants)
		}
		order(c, "ada", `prize "bob"`)
		expectLogged(t, town, `["bob",{"kind":"shield"},{"ok":false,"kind":"refused",`+
			`"error":"`+game.ErrCallRefused.Error()+`: no game accepts grant prize"}]`)
		town.Command(1, []byte(`give ""`))
		town.Leave(1)
		c.Run(3)
		if len(c.Grants) != 1 || c.Grants[0].To != "ada" {
			t.Errorf("the last command of a leaver has sent %s", c.Grants)
		}
		if kind := defs[0].Grants[0]; len(kind.Choices[".kind"]) < 2 || kind.Check(kind.Example) != nil {
			t.Errorf("operators get the choices %q and the example %s", kind.Choices, kind.Example)
		}
		const unknown = `{"kind":"wand"}`
		if defs[0].Grants[0].Check([]byte(unknown)) == nil || town.Give(3, "parcel", json.RawMessage(unknown)) == nil {
			t.Errorf("%s is accepted", unknown)
		}
	})

	// A cluster that has not confirmed its upgrade guesses the senders of a game in Go.
	t.Run("a grant in the previous format", func(t *testing.T) {
		core, err := loop.NewCore(defs[1], journal.Header{Match: "m", Epoch: 1, Game: "cave", Version: 1, Hz: 30,
			Every: 1, Seats: 4, SeatHold: 1000, Format: journal.Latest()})
		check(t, err)
		x := &table{t: t, commands: map[string]uint32{}}
		x.Manual, err = loop.ContinueManually(loop.Config{ID: "m", Epoch: 2, Game: defs[1], Log: x.log.logger()}, core)
		check(t, err)
		check(t, x.Attach("ann", loop.Attach{Who: journal.Join{ID: "ann", Name: "ann"}}))
		x.step()
		x.send(`give "bob"`)
		x.step()
		if log := x.log.String(); strings.Contains(log, "ERROR") {
			t.Error(log)
		}
	})

	t.Run("random matches", func(t *testing.T) {
		check(t, gametest.Verify(defs[0], gametest.Options{Runs: 1, Ticks: 200, Players: 3, Name: "harbor"}))
	})
}

func TestMistakesInAListOfGames(t *testing.T) {
	const rules = "const g = (def, more) => o.rules(o.struct('M', { n: o.int32.show('all') }), " +
		"{ def: { version: 1, ...def }, ...more }); export default "
	for list, want := range map[string]string{
		"[]":                                   "rules(...), or a list of those",
		"[g({ name: 'a' }), g({ name: 'a' })]": "two games are called a",
		"[g({ name: 'a' }), g({ name: 'b', worlds: true })]": "game 2 of the list: def.worlds needs named",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			if _, err := try(t, rules+list); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v", list, err)
			}
		})
	}
}

func TestPlayersGetNoFileOfAnotherGame(t *testing.T) {
	t.Parallel()
	const head = `import * as o from 'overtime/game'; import { game } from './make';`
	entry := writeGame(t, `import { arena } from './arena'; import quiz from './quiz'; import { town } from './town';
		import { caves } from './all'; export default [quiz, town, arena, ...caves];`,
		"make.ts", `import * as o from 'overtime/game';
			export const game = (name, step) => o.rules(o.struct('Match', {}), { def: { name, version: 1 }, step });`,
		"arena.ts", head+`import { gate } from './town'; export const arena = game('arena', (_, t) => t.log(gate));`,
		"town.ts", head+`export const gate = 'north gate', town = game('town', () => {});`,
		"quiz.ts", head+`import { answer } from './answers'; export default game('quiz', (_, t) => t.log(answer));`,
		"answers.ts", `export const answer = 'swordfish';`,
		"all.ts", `export { caves } from './deep/caves';`,
		"deep/caves.ts", `import { game } from '../make';
			export const caves = ['a', 'b'].map((name) => game(name, (_, t) => t.log('treasure')));`)
	for name, want := range map[string]string{"arena": "north gate", "quiz": "swordfish", "b": "treasure"} {
		code, err := BuildPrediction(t.Context(), entry, name)
		check(t, err)
		for _, text := range []string{"north gate", "swordfish", "treasure"} {
			if strings.Contains(string(code), text) != (text == want) {
				t.Errorf("the script of %s has %q: %v", name, text, text != want)
			}
		}
	}
}

func TestOneGameOfAListIsPredicted(t *testing.T) {
	t.Parallel()
	entry := writeGame(t, `import { hidden } from './hidden.server';
		const Ball = o.struct('Ball', { id: o.uint32.show('id'), x: o.float.show('linear') });
		const game = (name: string, field: string) => o.rules(o.struct('Match', { [field]: o.list(Ball).show('predict') }),
			{ def: { name, version: 1, worlds: true }, named() {}, step() {} });
		export default [hidden, game('a', 'first'), game('b', 'second')];`,
		"hidden.server.ts", `export const hidden = 'swordfish';`)
	code, err := BuildPrediction(t.Context(), entry, "b")
	check(t, err)
	for text, want := range map[string]bool{"Match.second": true, "Match.first": false, "swordfish": false} {
		if strings.Contains(string(code), text) != want {
			t.Errorf("the script has %q: %v", text, !want)
		}
	}
	_, err = BuildPrediction(t.Context(), entry, "hidden")
	if err == nil || !strings.Contains(err.Error(), "do not get") {
		t.Errorf("for a private game: %v", err)
	}
}
