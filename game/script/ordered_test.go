package script

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// club has ordered maps of each sort of value. SEATS is the type of a field.
const club = `
const { string, int32, uint32, orderedMap } = o;
class Guest extends o.struct('Guest', { chips: int32.show('all'), tags: orderedMap(int32, o.bool).show('all') }) {
  get rich() { return this.chips > 1; }
}
const Save = o.struct('Save', { visits: orderedMap(string, int32) });
const Player = o.struct('Player', { number: uint32.show('player'), save: Save });
const Club = o.struct('Club', {
  seats: SEATS.show('all'), wins: orderedMap(int32, o.float).show('all'), host: o.ref(() => Guest, 'seats').show('all'),
  hands: orderedMap(o.oneOf('left', 'right'), o.list(int32)).show('all'),
  players: orderedMap(string, Player), notes: orderedMap(string, o.json),
});
const act = (f) => o.request(string, string, (m, _t, _p, name) => JSON.stringify(f(m, name) ?? '').replaceAll('"', ''));
export default o.rules(Club, { def: { name: 'club', saves: true, VERSION },
  join: (m, _, { id, number }) => void m.players.set(id, Player({ number })),
  commands: {
    sit: act((m, name) => {
      const n = m.seats.size;
      m.seats.set(name, m.host = new Guest({ chips: n, tags: new Map([[9, true], [-n, false]]) }));
      m.wins.set(-n, n / 2);
      m.notes.set(name, [n]);
      m.hands.set(n ? 'left' : 'right', [n]);
      for (const { save } of m.players.values()) save.visits.set(name, n);
    }),
    rise: act((m, name) => m.seats.delete(name)),
    cut: act((m) => void m.notes.set('\ud83d', 1)),
    seats: act((m) => [...m.seats].map(([name, g]) => [name, g.rich, g === m.host, ...g.tags.keys()])),
    others: act((m) => [m.wins, m.hands, m.notes, m.players.get('ann').save.visits].map((map) => [...map].flat())),
    echo: o.request(orderedMap(string, int32), orderedMap(string, int32), (_m, _t, _p, map) => map.set('a', 0)),
  },
  handlers: [o.playerSave(Save)],
});`

func clubOf(t *testing.T, seats, version string) game.Def {
	return start(t, strings.NewReplacer("SEATS", seats, "VERSION", version).Replace(club)).Game()
}

func TestAnOrderedMapKeepsItsOrder(t *testing.T) {
	t.Parallel()
	def := clubOf(t, "orderedMap(string, Guest)", "version: 1")
	sim := newSim(t, def, 0)
	sim.Saves = map[uint32][]byte{1: []byte(`{"visits":[{"mapKey":"y","value":7},{"mapKey":"x","value":8}]}`)}
	sim.Join(game.Player{ID: "ann"})
	for _, name := range []string{`"zoe"`, `"max"`, `"10"`} {
		call(sim, "sit", name)
		migrate(t, sim, def)
	}
	expect(t, sim, "seats", `""`, "[[zoe,false,false,9,0],[max,false,false,9,-1],[10,true,true,9,-2]]")
	expect(t, sim, "others", `""`,
		"[[0,0,-1,0.5,-2,1],[right,[0],left,[2]],[zoe,[0],max,[1],10,[2]],[y,7,x,8,zoe,0,max,1,10,2]]")
	if save := string(sim.Saves[1]); !strings.HasSuffix(save, `{"mapKey":"max","value":1},{"mapKey":"10","value":2}]}`) {
		t.Errorf("the save is %s", save)
	}
	call(sim, "rise", `"zoe"`)
	call(sim, "sit", `"zoe"`)
	expect(t, sim, "seats", `""`, "[[max,false,false,9,-1],[10,true,false,9,-2],[zoe,true,true,9,-2]]")
	expect(t, sim, "echo", `[{"mapKey":"b","value":1}]`, `[{"mapKey":"b","value":1},{"mapKey":"a","value":0}]`)
	expect(t, sim, "cut", `""`, "a key of Club.notes is")

	all := string(def.TypeScript()) + def.TypeInfo
	for _, want := range []string{
		"seats: ReadonlyMap<string, Guest>;", "hands: ReadonlyMap<string, readonly number[]>;",
		"Guest {\n  readonly chips: number;\n  readonly tags: ReadonlyMap<number, boolean>;\n}",
		`"state/seats[]":"mapKey"`, `"state/seats[]":false`, `"state/wins[]":true`,
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no %s in\n%s", want, all)
		}
	}
}

func TestAListDoesNotLoadAsAnOrderedMap(t *testing.T) {
	t.Parallel()
	const source = `const Guest = o.struct('Guest', { chips: o.int32.show('all') });
		export default o.rules(o.struct('Club', { seats: SEATS.show('all') }), { def: { name: 'g', version: 1 } });`
	sim := newSim(t, start(t, strings.Replace(source, "SEATS", "o.list(Guest)", 1)).Game(), 1)
	sim.Step()
	next := newSim(t, start(t, strings.Replace(source, "SEATS", "o.orderedMap(o.string, Guest)", 1)).Game(), 1)
	err := next.Match.Load(sim.Match.Save(nil))
	if err == nil || !strings.Contains(err.Error(), "it was saved without a key") {
		t.Errorf("got: %v", err)
	}
}

func TestValuesOfAnOrderedMapAreHiddenAndRewound(t *testing.T) {
	t.Parallel()
	def := start(t, `
		const Trap = o.struct('Trap', { owner: o.uint32.show('owner'), x: o.int32.show('all'), n: o.int32.show('own') });
		const Target = o.struct('Target', { id: o.uint32.show('id'), x: o.float.show('linear') });
		const traps = o.orderedMap(o.string, Trap);
		const Match = o.struct('Match', { traps: traps.show('all'), mine: traps.show('own'),
			spare: o.list(Trap).show('all'),
			targets: o.orderedMap(o.string, Target).show('past'), first: o.list(Target).show('all') });
		export default o.rules(Match, { def: { name: 'g', version: 1, rewind: 500 },
			start(m) {
				m.traps.set('b', Trap({ owner: 1, x: 5, n: 3 })).set('a', Trap({ x: 2 })).set('c', Trap({ x: 9 }));
				m.mine = new Map(m.traps);
				m.spare = [Trap({ x: 1 }), Trap({ x: 2 })];
				m.targets.set('t', Target({ id: 4 }));
			},
			step: (m) => void m.targets.get('t').x++,
			input: o.input(o.struct('Input', { fire: o.bool }), (m, t, player, { fire }) => {
				if (fire) t.log('saw ' + t.saw(player, Target, m.targets.get('t')).x);
			}),
			handlers: [o.sees(Trap, (_, player, trap) => trap.x === player)],
		});`).Game()
	sim := newSim(t, def, 2)
	sim.Run(20)
	sim.Input(1, game.Input{Buttons: 1, Seen: 7})
	sim.Step()
	expectLogged(t, sim, "saw 7")
	for view, want := range map[*gametest.View]string{sim.ViewOf(1): "[5][3][5][1]", sim.ViewOf(2): "[2][][][2]"} {
		got := column(t, sim, view, "traps", "x") + column(t, sim, view, "traps", "n") +
			column(t, sim, view, "mine", "x") + column(t, sim, view, "spare", "x")
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestMistakesInOrderedMaps(t *testing.T) {
	const types = `const { orderedMap, string, struct } = o, A = struct('A', { id: o.uint32.show('id') });`
	for fields, want := range map[string]string{
		"a: orderedMap(o.float, A)":                                        "are integers or strings",
		"a: orderedMap(string, struct('B', { mapKey: string }))":           "B.mapKey: an orderedMap stores",
		"a: orderedMap(string, o.int32).show('past')":                      "Match.a: past needs values with",
		"a: orderedMap(o.uint32, A).show('player')":                        "move it to that field of the elements",
		"a: o.list(A).show('past'), b: orderedMap(string, A).show('past')": "Match.b: t.saw cannot tell it from another",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			_, err := try(t, types+`export default o.rules(struct('Match', { `+fields+` }),
				{ def: { name: 'g', version: 1 } });`)
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got: %v", err)
			}
		})
	}
}
