package script

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

func TestRoom(t *testing.T) {
	t.Parallel()
	def := start(t, `
		const Settings = o.struct('Settings', { goal: o.int32.show('all'), map: o.string });
		export default o.rules(o.struct('Match', { goal: o.int32.show('all'), map: o.string }), {
			def: { name: 'g', version: 1 },
			settings: o.settings(Settings, { goal: 10, map: 'mill' }, (m, s) => void Object.assign(m, s)),
			room: o.room(o.struct('Wish', { length: o.oneOf('usual', 'long', 'endless') }), ({ length }) => {
				if (length === 'endless') return o.refuse('rooms must end');
				return length === 'long' ? { goal: 50 } : {};
			}),
			commands: { get: o.request(o.nothing, o.string, (m) => m.goal + ' in ' + m.map) },
		});`).Game()
	for request, want := range map[string]string{
		``:                     `"10 in mill"`,
		`{"length":"long"}`:    `"50 in mill"`,
		`{"length":"endless"}`: "rooms must end",
		`{"length":"short"}`:   `"short" is none of`,
		`{"goal":1}`:           "unknown field",
		`[`:                    "not valid JSON",
	} {
		var got string
		if settings, err := def.Room([]byte(request)); err != nil {
			got = err.Error()
		} else {
			sim, err := gametest.New(def, game.Setup{Settings: settings})
			check(t, err)
			sim.Join(game.Player{})
			got = call(sim, "get", "{}")
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", request, got, want)
		}
	}
}

func TestARoomKeepsTheDefaultsThatItsHostLeavesOut(t *testing.T) {
	t.Parallel()
	def := start(t, `
		const Size = o.struct('Size', { w: o.int32, h: o.int32 });
		const Settings = o.struct('Settings', { goal: o.int32.show('all'), fog: o.bool, map: o.oneOf('dust', 'mill'),
			size: Size, bans: o.list(o.string), motto: o.optional(o.string) });
		const usual = { goal: 10, fog: true, map: 'mill', size: { w: 4, h: 3 }, bans: ['axe'], motto: 'go' };
		export default o.rules(o.struct('Match', { text: o.string.show('all') }), {
			def: { name: 'g', version: 1 },
			settings: o.settings(Settings, usual, (m, s) => {
				m.text = [s.goal, s.fog, s.map, s.size.w, s.size.h, s.bans, s.motto].join();
			}),
			room: o.room(Settings, (wish) => wish),
			commands: { get: o.request(o.nothing, o.string, (m) => m.text) },
		});`).Game()
	for request, want := range map[string]string{
		``:                                 "10,true,mill,4,3,axe,go",
		`{"size":{"h":0},"motto":"run"}`:   "10,true,mill,4,0,axe,run",
		`{"goal":0,"fog":false,"bans":[]}`: "0,false,mill,4,3,,go",
		`{"map":"dust","goal":null}`:       "10,true,dust,4,3,axe,go",
	} {
		settings, err := def.Room([]byte(request))
		check(t, err)
		sim, err := gametest.New(def, game.Setup{Settings: settings})
		check(t, err)
		sim.Join(game.Player{})
		if got := call(sim, "get", "{}"); got != `"value":"`+want+`"` {
			t.Errorf("%s: got %s, want %s", request, got, want)
		}
	}
}

func TestRenamed(t *testing.T) {
	t.Parallel()
	def := start(t, `export default o.rules(o.struct('Match', { n: o.int32.show('all'), notes: o.list(o.string) }), {
		def: { name: 'g', version: 1, renames: true },
		renamed(m, t, p) { m.notes.push(p.name, ...t.events.map((e) => e.kind + ' ' + e.player)); },
		commands: { get: o.request(o.nothing, o.string, (m) => m.notes.join()) },
	});`).Game()
	sim, err := gametest.New(def, game.Setup{})
	check(t, err)
	player := sim.Join(game.Player{Name: "Guest"})
	sim.Step()
	sim.Rename(player, "Ada")
	sim.Step()
	if got := call(sim, "get", "{}"); !strings.Contains(got, `"Ada,rename 1"`) {
		t.Errorf("got %s", got)
	}
}

func TestMigration(t *testing.T) {
	t.Parallel()
	old := start(t, `export default o.rules(o.struct('Match', { coins: o.int32.show('all') }), {
		def: { name: 'g', version: 1, hz: 20 },
		start(m) { m.coins = 3; },
		step(m) { m.coins = 7; },
	});`).Game()
	def := start(t, `
		const Bell = o.struct('Bell', {});
		const Match = o.struct('Match', { gold: o.int32.show('all').savedAs('coins'), notes: o.list(o.string) });
		export default o.rules(Match, {
			def: { name: 'g', version: 3, loads: [1] },
			commands: { get: o.request(o.nothing, o.string, (m) => [m.gold, ...m.notes].join()) },
			handlers: [
				o.migration(3, (m, t) => { m.gold++; t.after(0.1, Bell, {}); m.notes.push('id ' + t.newID()); }),
				o.migration(2, (m, t, { from, to, hz }) => { m.gold *= 10; m.notes.push([from, to, hz].join()); }),
				o.timer(Bell, (m) => void m.notes.push('rung')),
			],
		});`).Game()
	before := newSim(t, old, 1)
	before.Step()
	sim, err := gametest.New(def, game.Setup{Saved: 1})
	check(t, err)
	check(t, sim.Match.Load(before.Match.Save(nil)))
	migrator, _ := hosting.Find[game.Migrator](sim.Match)
	migrator.Migrate(&game.Tick{Rand: game.NewRand(1), Host: sim}, game.Migration{From: 1, To: 3, Hz: 20})
	sim.Join(game.Player{})
	sim.Run(10)
	if got := call(sim, "get", "{}"); !strings.HasPrefix(got, `"value":"71,1,3,20,id `) ||
		!strings.HasSuffix(got, `,rung"`) {
		t.Errorf("after the migrations: %s", got)
	}
	if got := call(newSim(t, def, 1), "get", "{}"); got != `"value":"0"` {
		t.Errorf("a new match: %s", got)
	}
	saved, err := gametest.Snapshot(old, gametest.Options{Ticks: 5})
	check(t, err)
	check(t, gametest.Rehearse(def, saved, 10))
}

func TestASaveIsConverted(t *testing.T) {
	t.Parallel()
	def := start(t, `
		const Save = o.struct('Save', { sword: o.bool, items: o.list(o.string), gold: o.int32 });
		const Hero = o.struct('Hero', { number: o.uint32.show('player'), save: Save });
		export default o.rules(o.struct('Match', { heroes: o.list(Hero).show('all') }), {
			def: { name: 'g', version: 1, saves: true },
			join: (m, _, p) => void m.heroes.push({ number: p.number, save: Save({ gold: 5 }) }),
			commands: { earn: o.request(o.nothing, Save, (m) => (m.heroes[0].save.gold++, m.heroes[0].save)) },
			handlers: [o.playerSave(Save, (save) => {
				if (save.gold < 0) throw new Error('debts');
				if (save.sword) save.items.push('sword');
				save.sword = false;
			})],
		});`).Game()
	for stored, want := range map[string]string{
		``:                           `{"sword":false,"items":[],"gold":6}`,
		`{"sword":true}`:             `{"sword":false,"items":["sword"],"gold":6}`,
		`{"items":["axe"],"gold":1}`: `{"sword":false,"items":["axe"],"gold":2}`,
		`{"sword":true,"gold":-1}`:   `{"sword":true,"gold":-1}`, // it does not fit, and stays
	} {
		sim := newSim(t, def, 0)
		if stored != "" {
			sim.Saves, sim.EarlierSaves = map[uint32][]byte{1: []byte(stored)}, map[uint32]bool{1: true}
		}
		sim.Join(game.Player{ID: "ann"})
		sim.Step()
		reply := call(sim, "earn", "{}")
		if got := sim.Saves[1]; !json.Valid(got) || string(got) != want {
			t.Errorf("%s has become %s, want %s; reply %s, log %q", stored, got, want, reply, sim.Logged)
		}
	}
}

func TestDeadlines(t *testing.T) {
	t.Parallel()
	def := start(t, `export default o.rules(o.struct('Match', { due: o.uint32, rung: o.uint32.show('all') }), {
		def: { name: 'g', version: 1 },
		commands: {
			set: o.command(o.uint8, (m, t, _, ticks) => void (m.due = t.n + ticks)),
			get: o.request(o.nothing, o.uint32, (m) => m.rung),
		},
		step(m, t) { if (m.due !== 0 && t.n >= m.due) Object.assign(m, { due: 0, rung: t.n }); },
		nextDeadline: (m) => m.due,
		postpone(m, ticks) { if (m.due !== 0) m.due += ticks; },
	});`).Game()
	sim := newSim(t, def, 1)
	sleeper, sleeps := game.AsSleeper(sim.Match)
	postponer, postpones := hosting.Find[game.Postponer](sim.Match)
	if !sleeps || !postpones {
		t.Fatalf("sleeps: %v, postpones: %v", sleeps, postpones)
	}
	expect := func(want uint32) {
		t.Helper()
		if got := sleeper.NextDeadline(); got != want {
			t.Errorf("the deadline in tick %d is %d, want %d", sim.Tick, got, want)
		}
	}
	expect(0)
	call(sim, "set", "5")
	expect(6)
	saved := sim.Match.Save(nil)
	postponer.Postpone(3)
	expect(9)
	sim.Run(20)
	expect(0)
	if got := call(sim, "get", "{}"); got != `"value":9` {
		t.Errorf("it has rung in %s", got)
	}
	check(t, sim.Match.Load(saved))
	expect(6)
	gametest.Check(t, def, gametest.Options{Ticks: 100})
}
