package script

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script/internal/logic"
	"github.com/overtime-server/overtime/game/structs"
)

// traffic counts what the sessions of a game send.
type traffic struct {
	logic.Session
	questions, bytes *int
}

func (c traffic) Request(request []byte, limit time.Duration, last bool) ([]byte, bool, error) {
	*c.bytes += len(request)
	return c.Session.Request(request, limit, last)
}

func (c traffic) Answer(answer []byte) ([]byte, bool, error) {
	*c.questions++
	*c.bytes += len(answer)
	return c.Session.Answer(answer)
}

func (c traffic) gameOf(p *Program) game.Def {
	return logic.Game(p.declared[0], func() logic.Tenant {
		tenant := p.engines.NewTenant()
		return func(party logic.Party) logic.Session { return traffic{tenant.Open(party), c.questions, c.bytes} }
	})
}

func TestATickPaysForWhatItReads(t *testing.T) {
	t.Parallel()
	var questions, sent int
	sim := newSim(t, traffic{questions: &questions, bytes: &sent}.gameOf(start(t, `
		const Match = o.struct('Match', { all: o.collection(o.int32, o.int32), reads: o.int32, sum: o.int32.show('all') });
		export default o.rules(Match, {
			def: { name: 'g', version: 1 },
			start(m) { for (let i = 0; i < 20000; i++) m.all.set(i, 1); },
			step(m, t) {
				m.sum = t.newID() - t.newID();
				for (let i = 0; i < m.reads; i++) m.all.set(500 * i, m.all.get(500 * i) + 1);
			},
			commands: {
				read: o.command(o.int32, (m, _t, _p, n) => void (m.reads = n)),
				sum: o.request(o.nothing, o.list(o.int32), (m, t) => [[...m.all.values()].reduce((a, b) => a + b), t.newID()]),
			},
		});`)), 1)
	measure := func(what string, mostQuestions, mostBytes int, run func()) {
		questions, sent = 0, 0
		run()
		if questions > mostQuestions || sent > mostBytes {
			t.Errorf("%s takes %d questions and %d bytes", what, questions, sent)
		}
	}
	sim.Step()
	measure("a tick at rest", 0, 200, sim.Step)
	measure("a first read", 10, 5000, func() { call(sim, "read", "10") })
	measure("reading it again", 0, 20*5000, func() { sim.Run(20) })
	measure("reading it now and then", 0, 40*5000, func() {
		for range 3 {
			call(sim, "read", "0")
			sim.Run(10)
			call(sim, "read", "10")
		}
	})
	call(sim, "read", "0")
	measure("a loop", 8, 300_000, func() { expect(t, sim, "sum", "{}", "[20240,121]") })
	sim.Run(25)
	measure("a tick at rest again", 0, 200, sim.Step)
	if id := sim.NewID(); id != 2*sim.Tick+2 {
		t.Errorf("the host's next id after %d ticks is %d", sim.Tick, id)
	}
}

// In model, each tick does random things to a collection with the keys KEYS, and to a map that must stay equal.
const model = `
const Inner = o.struct('Inner', { n: o.int32, list: o.list(o.int32), nested: o.collection(o.uint8, o.int32) });
const Match = o.struct('Match', {
  n: o.int32.show('all'), c: o.collection(KEYS, Inner), old: o.collection(KEYS, Inner), want: o.map(KEYS, o.string),
  wasWanted: o.string,
});
const keyOf = KEY_OF, order = ORDER;
const text = (e) => e && JSON.stringify(e);
const all = (entries) => JSON.stringify([...entries].map(([k, e]) => [k, typeof e === 'string' ? e : text(e)]));
function same(a, b) { if (a !== b) throw new Error(a + ' is not ' + b); }
export default o.rules(Match, {
  def: { name: 'g', version: 1, lineup: true },
  scores: (m) => [{ player: 1, points: [...m.c.keys()].length - m.want.size }],
  bots: (m) => (m.c.has(keyOf(1)) === m.want.has(keyOf(1)) ? 0 : 9),
  step(m, t) {
    const sorted = () => [...m.want].sort(([a], [b]) => order(a, b));
    for (let i = t.rand.intN(40); i > 0; i--) {
      const key = keyOf(t.rand.intN(300)), action = t.rand.intN(200);
      same(text(m.c.get(key)), m.want.get(key));
      if (action < 90) {
        const e = Inner({ n: ++m.n, list: [m.n] });
        m.c.set(key, e);
        m.want.set(key, text(e));
        const lists = [e.list, m.c.get(key).list];
        for (const list of lists) list.push(0);
        same(text(m.c.get(key)), m.want.get(key));
        for (const list of lists) list.pop(); // or the handler would fail for a lost write
      } else if (action < 140) {
        same(m.c.update(key, (e) => (e.nested.set(t.rand.intN(4), m.n), m.want.set(key, text(e)))), m.want.has(key));
      } else if (action < 185) {
        same(m.c.delete(key), m.want.delete(key));
      } else if (action < 198) {
        const want = all(sorted().filter(([k]) => order(k, key) >= 0)), seen = m.c.from(key);
        m.c.delete(key);
        m.want.delete(key);
        same(all(seen), want);
      } else {
        same(all(m.old), m.wasWanted || '[]');
        t.lineup();
        [m.old, m.wasWanted] = [m.c.clone(), all(sorted())];
      }
      same(m.c.size, m.want.size);
    }
    if (t.n % 20 === 0) same(all(m.c), all(sorted()));
    if (t.n === 100) (m.c.clear(), m.want.clear());
  },
});`

func TestACollectionEqualsAMap(t *testing.T) {
	for name, keys := range map[string][3]string{
		"numbers": {"o.int16", "(i) => 7 * i - 1000", "(a, b) => a - b"},
		"strings": {"o.string", `(i) => ['', '\uffff', '😀'][i % 3] + (i >> 1)`, `(a, b) => {
			const points = (s) => Array.from(s, (c) => String(1e7 + c.codePointAt(0))).join('');
			return points(a) < points(b) ? -1 : a === b ? 0 : 1; }`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, strings.NewReplacer("KEYS", keys[0], "KEY_OF", keys[1], "ORDER", keys[2]).Replace(model))
			sim, twin := newSim(t, p.Game(), 1), newSim(t, p.Game(), 1)
			for tick := range 150 {
				sim.Step()
				twin.Step()
				if tick%7 == 0 { // which has other pages afterwards
					migrate(t, twin, p.Game())
				}
				if sim.Scores()[0].Points != 0 || sim.Def.Bots(sim.Match) != 0 {
					t.Fatal("a handler that only reads has another collection")
				}
			}
			if !bytes.Equal(sim.Match.Save(nil), twin.Match.Save(nil)) {
				t.Error("failovers have changed the state")
			}
		})
	}
}

type grove struct {
	Trees structs.Collection[uint32, tree] `show:"all"`
}

type tree struct {
	Id   uint32 `show:"id"`
	X, Y int32  `show:"all"`
	Wood int32  `show:"all"`
}

func TestTheForestIsACollectionInGo(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/forest.ts")
	check(t, err)
	sim := newSim(t, p.Game(), 1)
	for _, id := range []string{"7", "7", "300", "7"} {
		expect(t, sim, "chop", id, `"value":null`)
	}
	expect(t, sim, "chop", "7", "there is no such tree")
	own := newSim(t, structs.Rules[grove]{Def: game.Def{Name: "forest", Version: 1}}.Game(), 1)
	check(t, own.Match.Load(sim.Match.Save(nil)))
	own.Step()
	trees := structs.State[grove](own.Match).Trees
	if chopped, _ := trees.Get(300); trees.Len() != 499 || chopped.Wood != 2 || !sim.Def.Collections {
		t.Errorf("%d trees, among them %+v", trees.Len(), chopped)
	}
	rows := func(sim *gametest.Sim) (all []string) {
		for _, row := range sim.Rows.All() {
			all = append(all, fmt.Sprint(row.ID, sim.Rows.Values(row)))
		}
		return all
	}
	if !reflect.DeepEqual(own.Def.Kinds, sim.Def.Kinds) || !reflect.DeepEqual(rows(own), rows(sim)) {
		t.Error("the rows differ")
	}
}

func TestCollectionsTakeTheUsualTags(t *testing.T) {
	t.Parallel()
	const source = `
		const Hero = o.struct('Hero', { number: o.uint32.show('player'), x: o.int32.show('all'), y: o.int32.show('all') });
		const Rock = o.struct('Rock', { id: o.uint32.show('id'), x: o.float.show('scale=10'), y: o.int32.show('all') });
		const Trap = o.struct('Trap', { id: o.uint32.show('id') });
		const Note = o.struct('Note', { id: o.uint32.show('id'), to: o.uint32.show('owner') });
		const Match = o.struct('Match', { heroes: o.list(Hero).show('all'), rocks: ROCKS.show('near'),
			traps: o.collection(o.uint32, Trap).show('all'), notes: o.collection(o.uint32, Note).show('own') });
		const level = o.collection(o.uint32, Trap)();
		for (let id = 1; id <= 100; id++) level.set(id, { id });
		const act = (f) => o.command(o.nothing, (m) => void f(m));
		export default o.rules(Match, {
			def: { name: 'g', version: 1, near: { cell: 100, reach: 100 } },
			start(m) {
				m.traps = level.clone();
				for (let id = 1; id <= 100; id++) m.notes.set(id, { id, to: id % 10 });
			},
			join(m, _, { number }) { m.heroes.push(Hero({ number })); },
			handlers: [o.sees(Trap, (m, player, trap) => m.notes.get(trap.id).to === player + 1 && trap.id < 50)],
			commands: {
				fill: act((m) => { for (let id = 1; id <= 100; id++) m.rocks.set(id, { id, x: id < 8 ? 0.26 : 9000, y: 0 }); }),
				first: o.request(o.nothing, o.float, (m) => [...m.rocks.values()][0].x),
				misplace: act((m) => m.traps.set(1, { id: 2 })),
				text: act((m) => m.traps.get('1')),
				overflow: act((m) => m.traps.set(-1, { id: -1 })),
				misfit: act((m) => m.notes.set(1, { id: 1, to: 'x' })),
				nest: act((m) => m.traps.update(1, (trap) => m.traps.set(1, trap))),
				share: act(() => level.delete(1)),
				outside: o.request(o.nothing, o.list(o.uint32), (m) =>
					[m.traps.has(-1), m.traps.has(1.5), ...[-5, 98.5, 2 ** 40].map((k) => [...m.traps.from(k)].length)].map(Number)),
			},
		});`
	def := start(t, strings.Replace(source, "ROCKS", "o.collection(o.uint32, Rock)", 1)).Game()
	sim := newSim(t, def, 1)
	call(sim, "fill", "{}")
	for kind, want := range map[string]int{"state/rocks[]": 7, "state/traps[]": 5, "state/notes[]": 10} {
		got := 0
		for i, k := range def.Kinds {
			if k.Name == kind {
				sim.ViewOf(1).Each(uint8(i), func(uint32, []int32) { got++ })
			}
		}
		if got != want {
			t.Errorf("the player has %d rows of %s, not %d", got, kind, want)
		}
	}
	expect(t, sim, "outside", "{}", "[0,0,100,2,0]")
	for _, def := range []game.Def{start(t, strings.Replace(source, "ROCKS", "o.list(Rock)", 1)).Game(), def} {
		migrate(t, sim, def)
		expect(t, sim, "first", "{}", `"value":0.3`)
	}
	for command, want := range map[string]string{
		"misplace": "the key 1 of a collection differs from Trap.id, which is 2", "overflow": "is -1, which does not fit",
		"misfit": `Note.to is "x"`, "nest": "during its own update", "share": "a module's collection is read-only",
		"text": `a key of a collection is "1"`,
	} {
		expect(t, newSim(t, def, 1), command, "{}", want)
	}
}

// A deep copy of the state follows every property.
func TestACollectionDoesNotLeadIntoItsEngine(t *testing.T) {
	t.Parallel()
	sim := newSim(t, start(t, `
		const count = (value, seen) => {
			if (typeof value !== 'object' || !value || seen.has(value)) return seen.size;
			seen.add(value);
			for (const inner of ArrayBuffer.isView(value) ? [] : Object.values(value)) count(inner, seen);
			return seen.size;
		};
		export default o.rules(o.struct('Match', { all: o.collection(o.int32, o.int32), n: o.int32.show('all') }), {
			def: { name: 'g', version: 1 },
			start(m) { m.all.set(1, 1); },
			commands: { count: o.request(o.nothing, o.bool, (m) => m.all.get(1) === 1 && count(m, new Set()) <= 3) },
		});`).Game(), 1)
	sim.Step()
	if got := call(sim, "count", ""); got != `"value":true` {
		t.Errorf("the state leads to more objects than its collection and that one's handle: %s", got)
	}
}
