package script

import (
	"os/exec"
	"strings"
	"testing"
)

// In den, a command runs the function with its name, and replies with what that returns. TARGET is a field.
const den = `
class Entity extends o.struct('Entity', { id: o.uint32.show('id'), hp: o.int32.show('all') }) {}
class Hero extends Entity.extend('Hero', { friend: o.ref(() => Hero, 'heroes').show('all') }) {}
class Rat extends Entity.extend('Rat', { target: TARGET }) {}
class Guard extends o.struct('Guard', { of: o.ref(() => Entity, 'heroes') }) { of = null; }
class Chest extends o.struct('Chest', { gold: o.int32 }) {}
const Thing = o.union('Thing', { id: o.uint32.show('id') },
  { chest: Chest, key: { opens: o.ref(() => Chest, 'things') } });
const Room = o.struct('Room', { size: o.int32 });
const room = o.ref(() => Room, 'rooms');
const Door = o.struct('Door', { from: room, to: room });
const Match = o.struct('Match', {
  heroes: o.list(Hero).show('all'), rats: o.list(Rat).show('all'), guard: Guard, things: o.list(Thing),
  rooms: o.map(o.string, Room), doors: o.list(Door),
});
const shared = new Rat();
const acts = {
  make(m) {
    const [ann, bob] = [new Hero({ hp: 1 }), new Hero({ hp: 2 })];
    m.rats.push(new Rat({ id: 9, target: bob }));
    const early = m.rats[0].target;
    ann.friend = bob; bob.friend = ann; bob.id = 2;
    m.heroes.push(ann, bob);
    return [early === bob, m.rats[0].target === bob];
  },
  look: (m) => [m.rats[0].target?.hp, m.heroes.map((h) => h.friend?.hp), m.rats[0].target === m.heroes.at(-1)],
  remove(m) { const before = m.rats[0].target.hp; m.heroes.pop(); return [before, m.rats[0].target]; },
  restore: (m) => m.heroes.push(new Hero({ id: 2, hp: 5 })),
  copy: (m) => (m.rats[0] = new Rat({ ...m.rats[0] })).target.hp,
  guard(m) { m.guard = new Guard(); m.guard.of = m.heroes[1]; },
  guarded: (m) => m.guard.of.hp,
  build(m) {
    m.rooms.set('', Room({ size: 3 })).set('hall', Room({ size: 4 }));
    m.doors.push({ from: m.rooms.get(''), to: m.rooms.get('hall') }, Door({ to: m.rooms.get('') }));
    m.things.push(Thing({ id: 1, kind: 'chest', gold: 6 }));
    m.things.push(Thing({ id: 2, kind: 'key', opens: m.things[0] }));
  },
  walk: (m) => [m.doors.map((door) => ({ ...door })), m.things[1].opens?.gold],
  melt(m) { m.things[0] = Thing({ id: 1, kind: 'key' }); return [m.things[1].opens]; },
  churn(m, t) {
    for (let id = 10; id < 2000; id++) {
      m.heroes.splice(t.rand.intN(m.heroes.length + 1), 0, new Hero({ id }));
      const pick = () => m.heroes[t.rand.intN(m.heroes.length)];
      m.rats.push(new Rat({ id, hp: id, target: m.heroes.find((h) => h.id === id) }));
      if (t.rand.chance(1, 2)) m.heroes.splice(m.heroes.indexOf(pick()), 1);
      if (t.rand.chance(1, 50)) m.heroes.reverse();
      for (let i = 0; i < 20; i++) {
        const rat = m.rats[1 + t.rand.intN(m.rats.length - 1)];
        if (rat.target !== (m.heroes.find((h) => h.id === rat.hp) ?? null)) return 'wrong';
      }
    }
    return 'right';
  },
  revive(m) {
    const rat = m.rats[1] = new Rat({ id: 5000, target: m.heroes[1] }), hero = rat.target, { id } = hero;
    const missing = () => Array.from({ length: 99 }, () => rat.target).every((target) => target === null);
    m.heroes[1] = new Hero({ id: 5001 });
    const replaced = [missing(), (m.heroes[1] = hero) === rat.target];
    hero.id = 5001;
    return [...replaced, missing(), (hero.id = id) === rat.target?.id];
  },
  forget: (m) => [(m.rats[0].target = null)],
  wrongClass: (m) => (m.rats[0].target = m.rats[0]),
  wrongType: (m) => (m.rats[0].target = 2),
  share: (m) => (shared.target = m.heroes[0]),
};
const act = (f) => o.request(o.nothing, o.string, (m, t) => (JSON.stringify(f(m, t)) ?? '').replaceAll('"', ''));
export default o.rules(Match, { def: { name: 'den', version: VERSION },
  commands: Object.fromEntries(Object.entries(acts).map(([name, f]) => [name, act(f)])) });`

func startDen(t *testing.T, version, target string) *Program {
	return start(t, strings.NewReplacer("VERSION", version, "TARGET", target).Replace(den))
}

func TestAReferenceReadsAsItsElement(t *testing.T) {
	t.Parallel()
	def := startDen(t, "1", "o.ref(() => Hero, 'heroes').show('all')").Game()
	sim := newSim(t, def, 1)
	for _, step := range [][2]string{
		{"make", "[true,true]"}, {"look", "[2,[2,1],true]"}, {"copy", `"2"`}, {"look", "[2,[2,1],true]"},
		{"guard", `""`}, {"guarded", `"2"`},
		{"remove", "[2,null]"}, {"look", "[null,[null],false]"}, {"restore", "2"}, {"look", "[5,[5,null],true]"},
		{"build", `""`}, {"walk", "[[{from:{size:3},to:{size:4}},{from:null,to:{size:3}}],6]"}, {"melt", "[null]"},
		{"churn", "right"}, {"revive", "[true,true,true,true]"},
	} {
		expect(t, sim, step[0], "{}", step[1])
		migrate(t, sim, def)
	}
	for command, want := range map[string]string{
		"wrongClass": "target takes a Hero of heroes or null, and not an instance of Rat",
		"wrongType":  "and not a number", "share": "keep it in the state",
	} {
		sim := newSim(t, def, 1)
		call(sim, "make", "{}")
		expect(t, sim, command, "{}", want)
	}
	if types := string(def.TypeScript()); !strings.Contains(types, "readonly target: number | null;") {
		t.Errorf("clients do not get the key:\n%s", types)
	}
}

func TestAReferenceReadsAsANewElementWithinItsHandler(t *testing.T) {
	t.Parallel()
	def := start(t, `
		class Part extends o.struct('Part', { ship: o.ref(() => Ship, 'ships'), dock: o.ref(() => Dock, 'docks') }) {
			constructor(ship) { super({ ship }); this.ship.fuel += 5; }
		}
		class Ship extends o.struct('Ship', { id: o.uint32.show('id'), fuel: o.int32, part: Part }) {
			constructor(id) { super({ id }); this.part = new Part(this); }
		}
		const Dock = o.struct('Dock', { size: o.int32 });
		const Match = o.struct('Match', { ships: o.list(Ship).show('all'), docks: o.map(o.string, Dock), spare: Part });
		const act = (f) => o.request(o.nothing, o.string, (m) => String(f(m)));
		export default o.rules(Match, { def: { name: 'g', version: 1 }, commands: {
			launch: act((m) => {
				const ship = new Ship(1);
				ship.part.dock = { size: 1 };
				ship.part.dock.size++;
				m.docks.set('a', ship.part.dock);
				return m.ships.push(ship);
			}),
			look: act((m) => [m.ships[0].part.ship.fuel, m.ships[0].part.dock.size]),
			sink: act((m) => {
				m.ships.push((m.spare.ship = new Ship(2)));
				m.ships.splice(m.ships.indexOf(m.spare.ship), 1);
				return m.spare.ship;
			}),
			draft: act((m) => (m.spare = new Part(new Ship(3))).ship.fuel),
			spare: act((m) => m.spare.ship),
		} });`).Game()
	sim := newSim(t, def, 1)
	for _, step := range [][2]string{{"launch", `"1"`}, {"look", `"5,2"`}, {"sink", `"null"`}, {"draft", `"10"`}} {
		expect(t, sim, step[0], "{}", step[1])
		migrate(t, sim, def)
	}
	expect(t, sim, "spare", "{}", `"null"`)
	sim.Command(1, []byte("draft {}")) // in the tick of the next one, which must not depend on a copy between them
	expect(t, sim, "spare", "{}", `"null"`)
}

func TestAReferenceToAnOwnerIsStoredAsANumber(t *testing.T) {
	t.Parallel()
	old := start(t, `const Hero = o.struct('Hero', { id: o.uint32.show('id'), hp: o.int32.show('all') });
		const Rat = o.struct('Rat', { id: o.uint32.show('id'), target: o.uint32.show('all') });
		const Match = o.struct('Match', { heroes: o.list(Hero).show('all'), rats: o.list(Rat).show('all') });
		export default o.rules(Match, { def: { name: 'den', version: 1 }, commands: {
			make: o.command(o.nothing, (m) => { m.heroes.push({ id: 2, hp: 7 }); m.rats.push({ id: 9, target: 2 }); }),
			look: o.request(o.nothing, o.uint32, (m) => m.rats[0].target) } });`).Game()
	sim := newSim(t, old, 1)
	call(sim, "make", "{}")
	next := startDen(t, "2, loads: [1]", "o.ref(() => Hero, 'heroes').show('owner')").Game()
	migrate(t, sim, next)
	expect(t, sim, "look", "{}", "[7,[null],true]")
	migrate(t, sim, old)
	expect(t, sim, "look", "{}", `"value":2`)
	migrate(t, sim, next)
	expect(t, sim, "forget", "{}", "[null]")
	migrate(t, sim, old)
	expect(t, sim, "look", "{}", `"value":0`)
}

func TestMistakesInReferences(t *testing.T) {
	const game = `
class Hero extends o.struct('Hero', { id: o.uint32.show('id') }) {}
const Stone = o.struct('Stone', { weight: o.int32 }), Link = o.struct('Link', { to: o.ref(() => Hero, 'heroes') });
export default o.rules(o.struct('Match', { heroes: o.list(Hero).show('all'), stones: o.list(Stone),
  kept: o.collection(o.uint32, Hero), n: o.int32, f: FIELD }), { def: { name: 'g', version: 1 }, RULES });`
	const leaves = "game.ts:3: Link.to is a ref, which only the state and timers can have"
	for _, c := range []struct{ field, rules, want string }{
		{"o.ref(Hero, 'heroes')", "", "as in ref(() => Hero, 'heroes')"},
		{"o.ref(() => Hero, 'heros')", "", "game.ts:5: Match.f is a ref, but the state Match has no field heros"},
		{"o.ref(() => undefined, 'heroes')", "", "its target is undefined"},
		{"o.ref(() => o.int32, 'heroes')", "", "its target is int32"},
		{"o.ref(() => Hero, 'kept')", "", "Match.kept is a collection"},
		{"o.ref(() => Hero, 'n')", "", "Match.n must be a map or a list"},
		{"o.ref(() => Hero, 'stones')", "", "Match.stones holds Stone, and no Hero"},
		{"o.ref(() => Stone, 'stones')", "", "need a field that is shown as 'id'"},
		{"o.list(o.ref(() => Hero, 'heroes'))", "", "the element of a list cannot be a ref"},
		{"o.collection(o.int32, Link)", "", "the elements of a collection cannot have"},
		{"Link", "messages: [Link]", leaves},
		{"Link", "commands: { go: o.command(o.list(Link), () => {}) }", leaves},
		{"Link", "handlers: [o.playerSave(Link), o.sees(Link, () => true)]", leaves},
		{"Link", "transfers: [o.transfer('go', Link)]", leaves},
		{"Link", "grants: [o.grant('go', Link)]", leaves},
		{"o.set(Hero)", "", "the elements of a set are integers or strings"},
	} {
		t.Run(c.field+c.rules, func(t *testing.T) {
			t.Parallel()
			_, err := try(t, strings.NewReplacer("FIELD", c.field, "RULES", c.rules).Replace(game))
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got: %v", err)
			}
		})
	}
}

func TestSetsAndJSON(t *testing.T) {
	t.Parallel()
	def := start(t, `
		const Box = o.struct('Box', { tags: o.set(o.string), data: o.json });
		const Match = o.struct('Match', { ids: o.set(o.int16).show('all'), box: Box, notes: o.json.show('all'),
			kept: o.collection(o.uint8, Box) });
		const act = (f) => o.request(o.nothing, o.string, (m) => String(f(m)));
		export default o.rules(Match, { def: { name: 'g', version: 1 }, commands: {
			put: o.request(Box, Box, (m, _t, _p, box) => (m.kept.set(1, box), (m.box = box))),
			note: o.command(o.json, () => {}),
			add: act((m) => m.ids.add(10).add(-3).add(9).size),
			look: act((m) => [[...m.ids], [...m.box.tags], m.box.data?.a[1], m.kept.get(1)?.data.a[1], m.notes === null]),
			fraction: act((m) => m.ids.add(0.5)),
			array: act((m) => (m.ids = [1])),
			nan: act((m) => (m.notes = { a: [1, NaN], b: undefined })),
			map: act((m) => (m.notes = { a: new Map() })),
			cycle: act((m) => { m.notes = []; m.notes.push(m.notes); }),
			lostTag: act((m) => m.kept.get(1).tags.add('x')),
			lostData: act((m) => m.kept.get(1).data.a.push(3)),
		} });`).Game()
	const box = `{"tags":["b","😀","a","\uffff","b"],"data":"{\"a\": [1, 2]}"}`
	sim := newSim(t, def, 1)
	expect(t, sim, "put", box, `{"tags":["a","b","`+"\uffff"+`","😀"],"data":"{\"a\":[1,2]}"}`)
	expect(t, sim, "add", "{}", `"3"`)
	migrate(t, sim, def)
	expect(t, sim, "look", "{}", "-3,9,10,a,b,\uffff,😀,2,2,true")
	expect(t, sim, "put", `{"data":"{a"}`, "is not the text of a JSON value")
	expect(t, sim, "put", `{"data":{"a":1}}`, "data has the type json, so send its text, as from JSON.stringify(value)")
	expect(t, sim, "note", `{"a":1}`, "the value has the type json, so send its text")
	expect(t, sim, "put", `{"tags":[1]}`, "tags must be of type string")
	expect(t, sim, "put", `{"data":"1e999"}`, "is not the text of a JSON value")
	expect(t, sim, "put", `{"data":"`+strings.Repeat("[", 65)+strings.Repeat("]", 65)+`"}`, "more than 64 levels")
	expect(t, sim, "put", `{"data":"`+strings.Repeat("[", 64)+strings.Repeat("]", 64)+`"}`, `"value"`)
	for command, want := range map[string]string{
		"fraction": "an element of Match.ids is 0.5", "array": "Match.ids is an array of 1",
		"nan": "Match.notes.a[1] is NaN", "map": "Match.notes.a is an instance of Map", "cycle": "contains itself",
		"lostTag": "Box is lost", "lostData": "Box is lost",
	} {
		sim := newSim(t, def, 1)
		call(sim, "put", box)
		expect(t, sim, command, "{}", want)
	}
}

func TestCurrentHasTheHandlersArguments(t *testing.T) {
	t.Parallel()
	def := start(t, `
		const has = (f) => { try { return f(); } catch (e) { return e.message; } };
		const atLoad = has(() => o.current.state);
		export default o.rules(o.struct('Match', { n: o.int32.show('all'), seen: o.list(o.string) }), {
			def: { name: 'g', version: 1, lineup: true },
			start(m) { m.seen.push(atLoad, String(o.current.state === m), has(() => o.current.tick)); },
			scores(m) { console.log('scores ' + (o.current.state === m)); return []; },
			commands: { look: o.request(o.nothing, o.string, (m, t) => {
				t.lineup();
				return [...m.seen, o.current.state === m, o.current.tick === t].join('|'); }) } });`).Game()
	sim := newSim(t, def, 1)
	expect(t, sim, "look", "{}", "current.state is only valid within a handler that gets the state|true|"+
		"current.tick is only valid within a handler that gets a tick, such as step or a command|true|true")
	if log := strings.Join(sim.Logged, "\n"); !strings.Contains(log, "scores true") {
		t.Errorf("scores has another state: %s", log)
	}
}

// Each has a project of its own, because it declares the type of current.state.
func TestTheCompilerAcceptsClassesAndReferences(t *testing.T) {
	needTools(t)
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	for _, project := range []string{"testdata/zone", "testdata/crawler"} {
		if out, err := exec.Command("node_modules/.bin/tsc", "-p", project).CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	}
}

func TestATimerRefersToWhatItsHandlerAddsLater(t *testing.T) {
	t.Parallel()
	def := start(t, `
		class Rat extends o.struct('Rat', { id: o.uint32.show('id') }) {}
		const Bite = o.struct('Bite', { n: o.int32, by: o.ref(() => Rat, 'rats'), at: o.ref(() => Rat, 'holes') });
		const Match = o.struct('Match', { rats: o.list(Rat).show('all'), holes: o.map(o.uint32, Rat).show('all'),
			bites: o.list(o.string) });
		export default o.rules(Match, { def: { name: 'g', version: 1 }, commands: {
			spawn: o.command(o.nothing, (m, t) => {
				const [by, at] = [new Rat(), new Rat({ id: 1 })], event = { n: 1, by, at };
				t.after(0.1, Bite, event);
				event.n = 2;
				t.after(0.1, Bite, Bite(event));
				t.cancel(t.after(0.1, Bite, event));
				t.after(0.1, Bite, { n: 3, by: new Rat({ id: 8 }), at: null });
				by.id = 7;
				m.rats.push(by);
				m.holes.set(1, new Rat({ id: 2 })).set(2, at); // the keys are not the ids
			}),
			look: o.request(o.nothing, o.string, (m) => m.bites.join()),
		}, handlers: [
			o.timer(Bite, (m, _, { n, by, at }) => void m.bites.push([n, by?.id, at?.id].join(' '))),
		] });`).Game()
	sim := newSim(t, def, 1)
	call(sim, "spawn", "{}")
	migrate(t, sim, def)
	sim.Run(5)
	expect(t, sim, "look", "{}", `"1 7 1,2 7 1,3  "`)
}
