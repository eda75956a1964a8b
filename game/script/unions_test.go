package script

import (
	"fmt"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// migrate continues a match in a game's version, which may be its own.
func migrate(t *testing.T, sim *gametest.Sim, def game.Def) {
	t.Helper()
	m, err := def.New(sim.Setup)
	check(t, err)
	check(t, m.Load(sim.Match.Save(nil)))
	change := game.Migration{From: sim.Def.Version, To: def.Version, Hz: sim.Setup.Hz}
	sim.Def, sim.Match = def.WithDefaults(), m
	sim.Rows = game.NewRows(def.Kinds)
	if change.From != change.To {
		m.(game.Migrator).Migrate(&game.Tick{N: sim.Tick, Rand: game.NewRand(1), Players: sim.Players, Host: sim}, change)
	}
}

// expect fails unless the reply to a command, or its panic, has some text.
func expect(t *testing.T, sim *gametest.Sim, command, argument, want string) {
	t.Helper()
	got := func() (reply string) {
		defer func() {
			if p := recover(); p != nil {
				reply = fmt.Sprint(p)
			}
		}()
		return call(sim, command, argument)
	}()
	if !strings.Contains(got, want) {
		t.Errorf("%s %s: got %s, want %s", command, argument, got, want)
	}
}

func TestClassesKeepTheirMethods(t *testing.T) {
	t.Parallel()
	def := start(t, `
		class Purse extends o.struct('Purse', { gold: o.int32.show('all') }) {
			constructor(gold) { super({ gold: gold + 100 }); }
			get rich() { return this.gold > 100; }
		}
		class Wallet extends Purse {}
		class Leaky extends o.struct('Leaky', {}) { cache = 1; }
		const Thing = o.union('Thing', {}, { purse: Purse, stone: {} });
		const shared = new Purse(0);
		class Match extends o.struct('Match', { purse: Purse.show('all'), all: o.map(o.string, Purse), thing: Thing,
			kept: o.collection(o.uint8, Purse), leaky: o.optional(Leaky) }) {
			report() { return [this.purse, ...this.all.values(), this.thing, ...this.kept.values()].map((p) => p.rich); }
		}
		const act = (f) => o.request(o.nothing, o.list(o.bool), (m) => (f(m), m.report()));
		export default o.rules(Match, { def: { name: 'g', version: 1 }, commands: {
			look: act(() => {}),
			earn: act((m) => {
				m.all.set('a', new Purse(1));
				m.kept.set(1, new Purse(0));
				m.thing = Thing({ kind: 'purse', gold: 101 });
			}),
			invent: act((m) => (m.purse.silver = 1)),
			inventInUnion: act((m) => (m.thing.silver = 1)),
			inventInCollection: act((m) => m.kept.set(1, Object.assign(new Purse(0), { silver: 1 }))),
			leak: act((m) => (m.leaky = new Leaky())),
			extend: act((m) => (m.purse = new Wallet(0))),
			share: act(() => shared.gold++),
		} });`).Game()
	sim := newSim(t, def, 1)
	expect(t, sim, "look", "{}", "[false,false]")
	expect(t, sim, "earn", "{}", "[false,true,true,false]")
	migrate(t, sim, def)
	expect(t, sim, "look", "{}", "[false,true,true,false]")
	for command, want := range map[string]string{
		"invent": "Purse.silver is not declared", "inventInUnion": "Thing.silver is not declared",
		"inventInCollection": "Purse.silver is not declared", "leak": "Leaky.cache is not declared",
		"extend": "an instance of Wallet would come back as a plain Purse", "share": "read only",
	} {
		expect(t, newSim(t, def, 1), command, "{}", want)
	}
}

// In depot, items move between a chest without ids, a collection and the player's save. MORE has further variants.
const depot = `
const Item = o.union('Item', {}, { sword: { damage: o.int32.show('all'), curse: o.int32 }, MORE });
const Save = o.struct('Save', { bag: o.list(Item).show('all') });
const Hero = o.struct('Hero', { number: o.uint32.show('player'), save: Save.show('own') });
const Match = o.struct('Match', {
  heroes: o.list(Hero).show('all'), chest: o.list(Item).show('all'), floor: o.collection(o.int32, Item), hand: Item,
});
const act = (f) => o.request(o.nothing, o.string, (m) => {
  const { save } = m.heroes[0];
  f(m, save);
  const text = (items) => items.map(({ $variant, ...item }) => Object.values(item).join(' ')).join();
  return [m.chest, save.bag, [...m.floor.values()]].map(text).join('|');
});
export default o.rules(Match, {
  def: { name: 'depot', version: VERSION, saves: true },
  join(m, _, { number }) { m.heroes.push(Hero({ number })); },
  commands: {
    put: o.request(Item, Item, (m, _t, _p, item) => (m.chest.push(item), item)),
    look: act(() => {}),
    take: act((m, save) => save.bag.push({ ...m.chest.shift() })),
    drop: act((m) => m.floor.set(m.floor.size, m.chest.shift())),
    unpack: act((m, save) => m.chest.push(...save.bag.splice(0).reverse())),
    forge: act((m) => (m.hand = { kind: 'unknown' })),
  },
  handlers: [o.playerSave(Save)],
});`

func TestAVariantSurvivesARollback(t *testing.T) {
	t.Parallel()
	old := start(t, strings.NewReplacer("VERSION", "1", "MORE", "").Replace(depot)).Game()
	next := start(t, strings.NewReplacer("VERSION", "2, loads: [1]", "MORE",
		`'long-bow': { range: o.float.show('all'), runes: o.list(o.string) }, ghost: {}`).Replace(depot)).Game()
	sim := newSim(t, old, 0)
	sim.Saves, sim.LaterSaves = map[uint32][]byte{}, map[uint32]bool{}
	sim.Join(game.Player{ID: "ann"})
	expect(t, sim, "put", `{"kind":"sword","damage":3,"curse":1}`, `{"kind":"sword","asSword":{"damage":3}}`)
	expect(t, sim, "put", `{"kind":"ghost"}`, `there is no kind \"ghost\"`)
	for _, kind := range []string{`"kind":"unknown"`, `"Kind":"sword","KIND":"\u0075nknown"`} {
		expect(t, sim, "put", `{`+kind+`,"$variant":"ghost "}`, `there is no kind \"unknown\"`)
	}
	expect(t, sim, "put", `{"kind":"sword","range":1}`, `unknown field \"range\"`)

	migrate(t, sim, next)
	expect(t, sim, "take", "{}", `"|sword 3 1|"`)
	for i := range 4 {
		expect(t, sim, "put", fmt.Sprintf(`{"kind":"long-bow","asLongBow":{"range":%d.5,"runes":["é"]}}`, i), "range")
	}
	expect(t, sim, "put", `{"kind":"ghost"}`, `{"kind":"ghost"}`)
	expect(t, sim, "take", "{}", `|sword 3 1,long-bow 0.5 é|`)
	written := sim.Saves[1]

	sim.LaterSaves[1] = true
	migrate(t, sim, old)
	expect(t, sim, "drop", "{}", `"unknown,unknown,unknown|sword 3 1,unknown|unknown"`)
	expect(t, sim, "unpack", "{}", `"unknown,unknown,unknown,unknown,sword 3 1||unknown"`)
	migrate(t, sim, old)
	expect(t, sim, "take", "{}", `"unknown,unknown,unknown,sword 3 1|unknown|unknown"`)
	rewritten := sim.Saves[1]
	for _, row := range sim.Rows.All() {
		for i, v := range sim.Rows.Values(row) {
			if sim.Def.Kinds[row.Kind].Fields[i].Text && !strings.Contains("sword unknown", sim.Rows.TextOf(v)) {
				t.Errorf("players are sent %q", sim.Rows.TextOf(v))
			}
		}
	}

	migrate(t, sim, next)
	expect(t, sim, "look", "{}", `"long-bow 3.5 é,ghost,long-bow 0.5 é,sword 3 1|long-bow 2.5 é|long-bow 1.5 é"`)

	join := func(def game.Def, save []byte) *gametest.Sim {
		sim := newSim(t, def, 0)
		sim.Saves, sim.LaterSaves = map[uint32][]byte{1: save}, map[uint32]bool{1: def.Version == 1}
		sim.Join(game.Player{ID: "ann"})
		return sim
	}
	expect(t, join(next, rewritten), "look", "{}", `"|long-bow 2.5 é|"`)
	sim = join(old, written)
	expect(t, sim, "unpack", "{}", `"unknown,sword 3 1||"`)
	expect(t, sim, "take", "{}", `"sword 3 1|unknown|"`)
	expect(t, join(next, sim.Saves[1]), "look", "{}", `"|long-bow 0.5 é|"`)
	expect(t, sim, "forge", "{}", "Item.$variant is undefined")
}

func TestClientsGetTheTypesOfUnions(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/armory.ts")
	check(t, err)
	def := p.Game()
	all := string(def.TypeScript()) + def.TypeInfo
	for _, want := range []string{
		"export interface ItemPotion {\n  readonly kind: 'potion';\n  readonly id: number;\n  readonly heals: number;\n}",
		"export type Item = ItemSword | ItemPotion | ItemUnknown;",
		"readonly bag: readonly Item[];", "reply: Item }",
		`"variants":{"state/players[]/bag[]/asPotion?":"potion","state/players[]/bag[]/asSword?":"sword"}`,
		`"replies":{"search":{"$union":true}}`,
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no %s in\n%s", want, all)
		}
	}
}

func TestMistakesInTypes(t *testing.T) {
	for field, want := range map[string]string{
		"o.union('U', {}, { unknown: {} })":                      "stands for those of other versions",
		"o.union('U', {}, { 'a b': {} })":                        `the kind "a b"`,
		"o.union('U', { x: o.int32 }, { a: { x: o.int32 } })":    "has the field x twice",
		"o.union('U', {}, { a: { asOf: o.time } })":              "U.asOf",
		"o.union('U', {}, { a: o.int32 })":                       "must be a struct",
		"class extends o.struct('C', { x: o.int32 }) { x() {} }": "C.x is a field, and also a method",
		"o.nothing.extend({ x: o.int32 })":                       "as in Nothing.extend('Player', { ... })",
		"o.struct('A', {x: o.bool}).extend('B', {x: o.bool})":    "B.x is a field of A already",
		"o.collection(o.float, o.int32)":                         "integers or strings",
		"o.collection(o.int8, o.int8)":                           "M.f: collection can only be part of a match's state",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			_, err := try(t, `export default o.rules(o.struct('Match', { n: o.int32.show('all') }), {
				def: { name: 'g', version: 1 }, messages: [o.struct('M', { f: `+field+` })] });`)
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got: %v", err)
			}
		})
	}
}
