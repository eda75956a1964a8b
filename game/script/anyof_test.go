package script

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// zone is a game with one container of entities. The words in capitals are replaced; see zoneOf.
const zone = `
const { uint32, int32, float } = o;
const Save = o.struct('Save', { gold: int32.show('all') });
class Entity extends o.struct('Entity', { id: uint32.show('id'), owner: uint32.show('owner'), x: float.show('linear'),
  y: float.show('linear'), marks: o.list(o.struct('Mark', { id: uint32.show('id') })).show('all'), BASE }) {}
class Hero extends Entity.extend('Hero', { save: Save.show('own'), plan: int32.show('team') }) {}
class Mage extends Entity.extend('Mage', { save: Save }) {}
class Monster extends Entity.extend('Monster', { MONSTER }) {}
class Rat extends Monster.extend('Rat', { secret: int32 }) {}
class Ghost extends Monster.extend('Ghost', { chill: int32.show('all') }) {}
const classes = { Entity, Hero, Mage, Rat, Ghost };
const Any = o.anyOf(Hero.player(), Mage.player(), Rat, MORE);
const all = (m) => [...m.entities.values()];
const add = (m, e) => (m.entities.push ? m.entities.push(e) : m.entities.set(e.id, e));
const Put = o.struct('Put', { of: o.string, fields: o.string });
export default o.rules(o.struct('Zone', { entities: CONTAINER.show('WORDS') }), {
  def: { name: 'zone', saves: SAVES, teamViews: true, overview: true, VERSION },
  join(m, _, { number }) {
    add(m, new Rat({ id: 10 * number, owner: number, x: 5000 }));
    add(m, new (number === 2 ? Mage : Hero)({ id: 10 * number + 1, owner: number, x: 1000 * number }));
  },
  commands: {
    put: o.command(Put, (m, _t, _p, { of, fields }) => void add(m, new classes[of](JSON.parse(fields)))),
    earn: o.command(int32, (m, _t, _p, gold) => {
      for (const e of all(m)) if (e instanceof Hero || e instanceof Mage) e.save.gold += gold * e.owner;
    }),
    look: o.request(o.list(o.string), o.string, (m, _t, _p, names) =>
      all(m).map((e) => [e.constructor.name, ...names.map((name) => e[name] ?? '-')].join(' ')).join()),
    tell: o.request(uint32, Any, (m, _t, _p, id) => all(m).find((e) => e.id === id)),
  },
  handlers: [HANDLERS], RULES
});`

// zoneOf starts zone with some words replaced. The others have their defaults.
func zoneOf(t *testing.T, words ...string) game.Def {
	t.Helper()
	words = append(words, "BASE", "", "MONSTER", "hp: int32.show('all')", "MORE", "Ghost", "WORDS", "all",
		"CONTAINER", "o.map(uint32, Any)", "SAVES", "true", "VERSION", "version: 1", "HANDLERS", "o.playerSave(Save)",
		"RULES", "")
	return start(t, strings.NewReplacer(words...).Replace(zone)).Game()
}

// containers returns the types that can hold the entities. The quick tests have only the first.
func containers() []string {
	all := []string{"o.map(uint32, Any)", "o.orderedMap(uint32, Any)", "o.list(Any)", "o.collection(uint32, Any)"}
	if testing.Short() {
		return all[:1]
	}
	return all
}

func put(t *testing.T, sim *gametest.Sim, class, fields string) {
	t.Helper()
	if reply := call(sim, "put", fmt.Sprintf(`{"of":%q,"fields":%q}`, class, fields)); strings.Contains(reply, "error") {
		t.Fatal(reply)
	}
}

// column returns a field of all rows of a kind in a view, in ascending order. It fails if two rows have one id.
func column(t *testing.T, sim *gametest.Sim, view *gametest.View, kind, field string) string {
	t.Helper()
	var values []int32
	found, taken := false, map[uint32]bool{}
	for k, declared := range sim.Def.Kinds {
		i := slices.IndexFunc(declared.Fields, func(f game.Field) bool { return strings.Split(f.Name, ":")[0] == field })
		if i < 0 || !strings.HasPrefix(path.Base(declared.Name), kind) {
			continue
		}
		found = true
		view.Each(uint8(k), func(id uint32, row []int32) {
			if taken[id] {
				t.Errorf("two rows of %s have the id %d", declared.Name, id)
			}
			taken[id], values = true, append(values, row[i])
		})
	}
	if !found {
		t.Fatalf("no kind %s has the field %s", kind, field)
	}
	slices.Sort(values)
	return fmt.Sprint(values)
}

func TestSavesAreFoundAmongEntities(t *testing.T) {
	t.Parallel()
	for _, container := range []string{"o.map(uint32, Any)", "o.orderedMap(uint32, Any)", "o.list(Any)"} {
		def := zoneOf(t, "CONTAINER", container)
		sim := newSim(t, def, 0)
		sim.Saves = map[uint32][]byte{1: []byte(`{"gold":7}`), 2: []byte(`{"gold":20}`)}
		sim.Join(game.Player{ID: "ann"})
		sim.Join(game.Player{ID: "bob"})
		call(sim, "earn", "1")
		migrate(t, sim, def)
		call(sim, "earn", "10")
		if got := string(sim.Saves[1]) + string(sim.Saves[2]); got != `{"gold":18}{"gold":42}` {
			t.Errorf("%s: the saves are %s", container, got)
		}
	}
}

func TestSeesHidesAWholeVariant(t *testing.T) {
	t.Parallel()
	const handlers = `o.sees(Ghost, (_, player, g) => g.chill === player), o.sees(Monster, (_, _p, e) => e.hp >= 0)`
	for _, container := range containers() {
		t.Run(container, func(t *testing.T) {
			t.Parallel()
			sim := newSim(t, zoneOf(t, "CONTAINER", container, "SAVES", "false", "HANDLERS", handlers), 0)
			sim.Rows.AcceptBlocks()
			for _, team := range []uint32{1, 2, 1} {
				sim.Join(game.Player{Team: team})
			}
			watcher := sim.Join(game.Player{Spectator: true})
			// The key of a mark is its id plus 1,031 times that of its entity, so these two ask for the same.
			put(t, sim, "Ghost", `{"id":40,"chill":1,"marks":[{"id":1032}]}`)
			put(t, sim, "Hero", `{"id":41,"owner":3,"plan":9,"save":{"gold":4},"marks":[{"id":1}]}`)
			put(t, sim, "Ghost", `{"id":42,"chill":1,"hp":-1}`)
			put(t, sim, "Ghost", `{"id":43,"owner":2}`)
			for name, c := range map[string]struct {
				view                    *gametest.View
				ids, marks, plans, gold string
			}{
				"player 1":  {sim.ViewOf(1), "[10 11 20 21 30 31 40 41]", "[1 1032]", "[0 0 9]", "[0]"},
				"player 2":  {sim.ViewOf(2), "[10 11 20 21 30 31 41 43]", "[1]", "[]", "[]"},
				"player 3":  {sim.ViewOf(3), "[10 11 20 21 30 31 41]", "[1]", "[0 0 9]", "[0 4]"},
				"spectator": {sim.ViewOf(watcher), "[11 21 31 41]", "[1]", "[]", "[]"},
				"team 1": {sim.ViewFrom(game.Viewpoint{Team: 1}), "[10 11 20 21 30 31 40 41]", "[1 1032]",
					"[0 0 9]", "[]"},
				"overview": {sim.ViewFrom(game.Viewpoint{Overview: true}), "[10 11 20 21 30 31 40 41 42 43]",
					"[1 1032]", "[]", "[]"},
			} {
				got := []string{
					column(t, sim, c.view, "entities", "id"), column(t, sim, c.view, "marks", "id"),
					column(t, sim, c.view, "asHero", "plan"), column(t, sim, c.view, "asHero", "save.gold"),
				}
				if want := []string{c.ids, c.marks, c.plans, c.gold}; !slices.Equal(got, want) {
					t.Errorf("%s gets %q, want %q", name, got, want)
				}
			}
		})
	}
}

func TestPlayersLookFromTheirClass(t *testing.T) {
	t.Parallel()
	sim := newSim(t, zoneOf(t, "WORDS", "near", "VERSION", "version: 1, near: { cell: 100, reach: 100 }",
		"HANDLERS", "o.playerSave(Save), o.sees(Ghost, (_, player) => player === 2)", "RULES", "reveal: [Hero]"), 2)
	put(t, sim, "Rat", `{"id":30,"x":1010}`)
	put(t, sim, "Ghost", `{"id":31,"x":1010}`)
	call(sim, "earn", "3")
	for player, want := range map[uint32]string{1: "[11 30]", 2: "[21 31]"} {
		x, _, _ := sim.Rows.Eye(player)
		if got := column(t, sim, sim.ViewOf(player), "entities", "id"); got != want || x != 1000*int32(player) {
			t.Errorf("player %d looks from %d, and gets %s, want %s", player, x, got, want)
		}
	}
	if got := column(t, sim, sim.ViewFrom(game.Viewpoint{Overview: true}), "asHero", "save.gold"); got != "[3]" {
		t.Errorf("the overview has the gold %s", got)
	}
}

func TestClassesAndFieldsSurviveARollback(t *testing.T) {
	t.Parallel()
	for _, container := range containers() {
		t.Run(container, func(t *testing.T) {
			t.Parallel()
			// Version 2 moves hp up and speed down, and adds a field and a hidden class.
			old := zoneOf(t, "CONTAINER", container, "SAVES", "false", "HANDLERS", "", "MORE", "",
				"BASE", "speed: int32")
			next := zoneOf(t, "CONTAINER", container, "SAVES", "false", "HANDLERS", "o.sees(Ghost, () => false)",
				"BASE", "hp: int32.show('all')", "MONSTER", "speed: float, mood: o.string",
				"VERSION", "version: 2, loads: [1]")
			const fields = `["hp","speed","mood"]`
			sim := newSim(t, old, 1)
			put(t, sim, "Rat", `{"id":20,"hp":3,"speed":4}`)
			stored := sim.Match.Save(nil)
			migrate(t, sim, next)
			if lost := sim.Match.(interface{ Losses([]byte) []string }).Losses(stored); len(lost) > 0 {
				t.Errorf("the new version is said to lose %q", lost)
			}
			put(t, sim, "Hero", `{"id":21,"hp":5}`)
			put(t, sim, "Rat", `{"id":22,"hp":6,"speed":7,"mood":"sly"}`)
			put(t, sim, "Ghost", `{"id":23,"hp":8,"speed":9,"mood":"sad"}`)
			const whole = `"Rat 0 0 ,Hero 0 - -,Rat 3 4 ,Hero 5 - -,Rat 6 7 sly,Ghost 8 9 sad"`
			expect(t, sim, "look", fields, whole)
			for range 2 {
				migrate(t, sim, old)
				expect(t, sim, "look", fields, `"Rat 0 0 -,Hero - 0 -,Rat 3 4 -,Hero - 0 -,Rat 6 7 -,Entity - 0 -"`)
			}
			migrate(t, sim, next)
			expect(t, sim, "look", fields, whole)
		})
	}
}

func TestAnUnknownClassStaysHiddenWhereClassesAre(t *testing.T) {
	t.Parallel()
	sim := newSim(t, zoneOf(t, "VERSION", "version: 2, loads: [1]"), 1)
	put(t, sim, "Ghost", `{"id":20}`)
	migrate(t, sim, zoneOf(t, "MORE", "", "HANDLERS", "o.playerSave(Save), o.sees(Rat, () => true)"))
	expect(t, sim, "look", `["id"]`, "Entity 20")
	if got := column(t, sim, sim.ViewOf(1), "entities", "id"); got != "[10 11]" {
		t.Errorf("the player gets %s", got)
	}
}

func TestAFieldMovesWithinASave(t *testing.T) {
	t.Parallel()
	version := func(def, item, sword string) game.Def {
		return start(t, `
			class Item extends o.struct('Item', { `+item+` }) {}
			class Sword extends Item.extend('Sword', { `+sword+` }) {}
			class Gem extends Item.extend('Gem', {}) {}
			const Save = o.struct('Save', { bag: o.list(o.anyOf(Gem, Sword)) });
			const Hero = o.struct('Hero', { number: o.uint32.show('player'), save: Save });
			export default o.rules(o.struct('Match', { heroes: o.list(Hero).show('all') }), {
				def: { name: 'g', saves: true, `+def+` }, handlers: [o.playerSave(Save)],
				join(m, _, { number }) { m.heroes.push(Hero({ number })); },
				commands: { wear: o.command(o.nothing, (m) => void m.heroes[0].save.bag[0].edge--) } });`).Game()
	}
	old := version("version: 1", "edge: o.int32", "weight: o.int32")
	next := version("version: 2, loads: [1]", "weight: o.int32", "edge: o.int32, rune: o.int32")
	wear := func(def game.Def, save, want string) {
		t.Helper()
		sim := newSim(t, def, 0)
		sim.Saves, sim.LaterSaves = map[uint32][]byte{1: []byte(save)}, map[uint32]bool{1: def.Version == 1}
		sim.Join(game.Player{ID: "ann"})
		call(sim, "wear", "{}")
		if got := string(sim.Saves[1]); got != `{"bag":[`+want+`]}` {
			t.Errorf("version %d writes %s, want %s", def.Version, got, want)
		}
	}
	wear(next, `{"bag":[{"edge":9,"kind":"Sword","asSword":{"weight":2}}]}`,
		`{"weight":2,"kind":"Sword","asSword":{"edge":8,"rune":0}}`)
	wear(old, `{"bag":[{"weight":2,"kind":"Sword","asSword":{"edge":8,"rune":5}}]}`,
		`{"edge":7,"kind":"Sword","asSword":{"weight":2,"rune":5}}`)
}

func TestClientsGetTheClassesOfAnyOf(t *testing.T) {
	t.Parallel()
	def := zoneOf(t)
	all := string(def.TypeScript()) + def.TypeInfo
	for _, want := range []string{
		"export type Entity = EntityHero | EntityMage | EntityRat | EntityGhost | EntityUnknown;",
		"readonly kind: 'Rat';", "readonly save?: Save;", `"state/entities{}/asMage?":"Mage"`,
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no %s in\n%s", want, all)
		}
	}
	sim := newSim(t, def, 2)
	put(t, sim, "Rat", `{"id":30,"hp":2,"secret":77}`)
	expect(t, sim, "tell", "30", `"marks":[],"kind":"Rat","asRat":{"hp":2}}`)
	expect(t, sim, "tell", "21", `"marks":[],"kind":"Mage"}`)
	expect(t, sim, "put", `{"of":"Entity","fields":"{}"}`,
		"Zone.entities is an instance of Entity, which does not fit anyOf(Hero, Mage, Rat, Ghost)")
}

func TestMistakesInAnyOf(t *testing.T) {
	const classes = `class E extends o.struct('E', { id: o.uint32.show('id') }) {} class A extends E.extend('A', {}) {}
		class F extends o.struct('F', {}) {}`
	for arguments, want := range map[string]string{
		"":                                 "anyOf takes classes",
		"A, o.struct('S', {})":             "argument 2 of anyOf is no class",
		"A.savedAs('Wolf')":                "as in class A extends Base.extend('Wolf', { ... })",
		"A, F":                             "A and F extend no common base",
		"A, class extends A {}":            "two classes of anyOf are called A",
		"A.player()":                       "A.player() needs a field like owner: uint32.show('owner') in E",
		"E.extend('K', { kind: o.int32 })": "K.kind: clients get the name of the class under that name",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			_, err := try(t, classes+`export default o.rules(o.struct('Match', {
				all: o.list(o.anyOf(`+arguments+`)).show('all') }), { def: { name: 'g', version: 1 } });`)
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got: %v", err)
			}
		})
	}
}

func TestClassesAreRewoundSentAndGranted(t *testing.T) {
	t.Parallel()
	sim := newSim(t, start(t, `
		class Entity extends o.struct('Entity', { id: o.uint32.show('id'), x: o.float.show('linear') }) {}
		class Rat extends Entity.extend('Rat', { hp: o.int32.show('all') }) {}
		class Bat extends Entity.extend('Bat', { wings: o.int32 }) {}
		const Any = o.anyOf(Bat, Rat), Pet = o.grant('pet', Any);
		const text = (e) => [e.constructor.name, e.x, e.hp ?? e.wings].join(' ');
		export default o.rules(o.struct('Match', { all: o.list(Any).show('past') }), {
			def: { name: 'g', version: 1, rewind: 500, saves: true },
			start(m) { m.all = [new Rat({ id: 1, hp: 3 }), new Bat({ id: 2, x: 100, wings: 2 })]; },
			step(m) { for (const e of m.all) e.x++; },
			input: o.input(o.struct('Input', { fire: o.bool }), (m, t, player, { fire }) => {
				if (fire) t.log([t.saw(player, Rat, m.all[0]), ...t.saw(player, Entity, m.all)].map(text).join());
			}),
			commands: { put: o.request(Any, o.string, (_m, _t, _p, e) => text(e)) },
			handlers: [o.receive(Pet, (_m, t, _p, e) => t.log(text(e)))],
		});`).Game(), 0)
	sim.Join(game.Player{ID: "ann"})
	sim.Run(20)
	sim.Input(1, game.Input{Buttons: 1, Seen: 7})
	sim.Step()
	expectLogged(t, sim, "Rat 7 3,Rat 7 3,Bat 107 2")
	expect(t, sim, "put", `{"kind":"Rat","x":1,"hp":4}`, `"Rat 1 4"`)
	expect(t, sim, "put", `{"kind":"Bat","asBat":{"wings":6}}`, `"Bat 0 6"`)
	expect(t, sim, "put", `{"kind":"Cat"}`, `there is no kind \"Cat\"`)
	check(t, sim.Give(1, "pet", map[string]any{"kind": "Rat", "asRat": map[string]int{"hp": 8}}))
	expectLogged(t, sim, "Rat 0 8")
}

func TestCheckFindsMistakesWithClasses(t *testing.T) {
	takesSeconds(t)
	t.Parallel()
	const source = `
class Entity extends o.struct('Entity', { id: o.uint32.show('id'), owner: o.uint32.show('owner') }) {}
class Hero extends Entity.extend('Hero', {}) {}
class Hound extends Entity.extend('NAME', { hp: o.int32 }) {}
const Item = o.union('Item', {}, { gem: {}, KIND: { edge: o.int32 } });
export default o.rules(o.struct('Match', { all: o.list(o.anyOf(Hero.player(), Hound)).show('all'), item: Item }), {
  def: { name: 'g', VERSION },
  join(m, t, { number: owner }) { m.all.push(new Hero({ id: t.newID(), owner }), new PET({ id: t.newID(), owner })); },
  leave(m, _, number) { m.all = m.all.filter((e) => e.owner !== number); },
});`
	versions := t.TempDir()
	run := func(words ...string) (passed bool, report string) {
		words = append(words, "NAME", "Wolf", "KIND", "'long-sword'", "PET", "Hound",
			"VERSION", "version: 2, loads: [1]")
		entry, built := writeGame(t, strings.NewReplacer(words...).Replace(source)), t.TempDir()
		check(t, Build(t.Context(), entry, built))
		var log, out logBuffer
		p, err := Start(built, Options{Log: log.logger(), Single: true})
		check(t, err)
		defer p.Close()
		o := CheckOptions{Options: gametest.Options{Runs: 1, Ticks: 20, Strict: true}}
		passed, err = p.Check(filepath.Dir(entry), built, versions, o, &out)
		check(t, err)
		return passed, out.String()
	}
	if passed, report := run("VERSION", "version: 1"); !passed {
		t.Fatal(report)
	}
	passed, report := run("NAME", "Hound", "KIND", "blade", "PET", "Hero")
	for _, want := range []string{
		"game.ts:4: since version 1, the class Wolf is renamed", "extends Entity.extend('Wolf', { ... })",
		"stored values of that kind become 'unknown'", "game.ts:6: Match.all has two own elements of player",
	} {
		if passed || !strings.Contains(report, want) {
			t.Errorf("no %q in\n%s", want, report)
		}
	}
	if strings.Contains(report, "savedAs") || strings.Contains(report, "oneOf") {
		t.Errorf("the advice cannot be followed:\n%s", report)
	}
}
