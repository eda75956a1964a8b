package script

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// mistakes has one mistake on each line that has a name.
const mistakes = `
import { each, scratch } from 'library'; import { deep } from './helper';
let counter = 0; const table = { cells: [1, 2] }, seen = new Set<number>();
const Match = o.struct('Match', { ticks: o.int32.show('all'), done: o.int32, hp: o.uint8, x: o.float, y: o.float,
  mood: o.oneOf('calm', 'angry'), names: o.list(o.string) });
const of = (run: (m: any, t: o.Tick) => unknown) =>
  o.command(o.nothing, (m: any, t) => { m.done++; return run(m, t) as any; });
export default o.rules(Match, { def: { name: 'mistakes', version: 1 },
  input: o.input(o.struct('Input', { fail: o.bool, loop: o.bool }), (m, t, player, input) => {
    if (input.fail) throw new Error('bad input of ' + player); // input
    while (input.loop) m.x++; }),
  step(m) { m.ticks++; },
  commands: {
    throws: of((m) => m.nobody.home), // throws
    deep: of(() => deep()),
    package: of(() => each(deep)), // package
    text: o.command(o.nothing, (m) => { m.done++; throw 'oops'; }), // text
    async: o.command(o.nothing, async (m) => { m.done++; await 1; }), // async
    timeout: of(() => setTimeout(() => {}, 1)), // timeout
    date: of(() => new Date()), // date
    temporal: of(() => Temporal.Now.plainDateISO()), // temporal
    variable: of(() => counter++), // variable
    table: of(() => table.cells.push(3)), // table
    set: of(() => seen.add(1)), // set
    message: of((_, t) => t.send(o.all, Match, Match())), // message
    overflow: of((m) => { m.hp = 256; }),
    nan: of((m) => { m.y = m.nothing + 1; }),
    mood: of((m) => { m.mood = 'sad'; }),
    names: of((m) => { m.names.push(7); }),
    loop: o.command(o.nothing, (m) => { for (;;) m.x++; }), // loop
    memory: o.command(o.nothing, () => { for (const a = []; ; ) a.push(new Uint8Array(1 << 22).fill(1)); }), // memory
    fine: of((m) => { console.log('moved', { to: scratch(performance.now()) }); m.x = Math.random(); }),
    feel: o.command(o.oneOf('calm', 'angry'), (m, _t, _p, mood) => { m.mood = mood; }),
  } });`

func startMistakes(t *testing.T) *Program {
	return start(t, mistakes, "helper.ts", "export function deep() {\n  throw new RangeError('too deep');\n}",
		"node_modules/library/index.js",
		"const pool = []; export function scratch(n) { pool[0] = n; return 'there'; }\n"+
			"const a = (f) => { f(); };\nconst b = (f) => { a(f); };\nexport const each = (f) => { b(f); };")
}

// lineOf returns the position of the line of mistakes that has a name.
func lineOf(name string) string {
	before, _, _ := strings.Cut(mistakes, "// "+name+"\n")
	return fmt.Sprint("game.ts:", 1+strings.Count(before, "\n"))
}

// table is a match with two players, as a server runs it.
type table struct {
	loop.Manual
	core     *loop.Core
	t        *testing.T
	log      logBuffer
	commands map[string]uint32 // by player
	samples  uint32
}

func newTable(t *testing.T, def game.Def) *table { return newTableOf(t, def, nil, "ann", "bob") }

// newTableOf seats the players with some ids. The tables of one governor are those of one node.
func newTableOf(t *testing.T, def game.Def, governor *loop.Governor, ids ...string) *table {
	x := &table{t: t, commands: map[string]uint32{}}
	core, err := loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30, Every: 1,
		Seats: 4, SeatHold: 1000, Format: journal.Latest()})
	check(t, err)
	x.core = core
	cfg := loop.Config{ID: "m", Epoch: 2, Game: def, Log: x.log.logger(), Governor: governor}
	x.Manual, err = loop.ContinueManually(cfg, core)
	check(t, err)
	for _, id := range ids {
		check(t, x.Attach(id, loop.Attach{Who: journal.Join{ID: id, Name: id}}))
	}
	x.step()
	return x
}

func (x *table) step() {
	x.t.Helper()
	if failure := x.Step(); failure != "" {
		x.t.Fatalf("the match has failed: %s", failure)
	}
}

// send has Ann send commands for the next tick.
func (x *table) send(commands ...string) { x.sendAs("ann", commands...) }

func (x *table) sendAs(id string, commands ...string) {
	for _, command := range commands {
		x.commands[id]++
		check(x.t, x.Command(id, x.commands[id], []byte(command)))
	}
}

// press has Bob press buttons for some ticks.
func (x *table) press(buttons uint16) {
	for range 3 {
		x.samples++
		input := game.Input{Seq: x.samples, Buttons: buttons}
		check(x.t, x.Sample("bob", loop.Sample{Input: input, Tick: x.Tick() + 1}))
		x.step()
		buttons = 0
	}
}

func (x *table) state() string {
	x.send("fine")
	x.step()
	return x.log.String()
}

func TestMistakeCostsItsEventAndNamesItsPlace(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	def := startMistakes(t).Game()
	for command, want := range map[string][]string{
		"throws": {"TypeError: Cannot read properties of undefined", lineOf("throws")},
		"deep":   {"RangeError: too deep", "helper.ts:2 < game.ts:"},
		"package": {"helper.ts:2 < node_modules/library/index.js:2 < node_modules/library/index.js:3 < " +
			"node_modules/library/index.js:4 < " + lineOf("package")},
		"text":     {"oops, in the handler command text", lineOf("text")},
		"async":    {"async code is not for game logic", lineOf("async")},
		"timeout":  {"setTimeout is not for game logic: use t.after", lineOf("timeout")},
		"date":     {"the present date is not for game logic", lineOf("date")},
		"temporal": {"the present date is not for game logic", lineOf("temporal")},
		"variable": {"'counter'", "keep it in the state", lineOf("variable")},
		"table":    {"keep it in the state", lineOf("table")},
		"set":      {"keep it in the state", lineOf("set")},
		"message":  {"Match is not a message of this game", lineOf("message")},
		"overflow": {"Match.hp is 256, which does not fit its type uint8"},
		"nan":      {"Match.y is NaN", `after the handler command fine or command nan or input"`},
		"mood":     {"Match.mood is", "sad", "which does not fit oneOf("},
		"names":    {"an element of Match.names is 7"},
		"loop":     {"the handler command loop does not return", lineOf("loop")},
		"memory":   {"the handler command memory has used too much memory", lineOf("memory")},
	} {
		t.Run(command, func(t *testing.T) {
			x := newTable(t, def)
			x.send("fine", command, "fine")
			x.step()
			log := x.log.String()
			for _, text := range append(want, "event dropped", "event=command", "player_id=ann") {
				if !strings.Contains(log, text) {
					t.Errorf("the log lacks %q:\n%s", text, log)
				}
			}
			if n := strings.Count(log, "moved { to: 'there' }"); n != 2 || strings.Count(log, "level=ERROR") != 1 {
				t.Errorf("%d other commands have run:\n%s", n, log)
			}
		})
	}
}

func TestMistakeInInputCostsThatInput(t *testing.T) {
	t.Parallel()
	p := startMistakes(t)
	for buttons, want := range map[uint16]string{
		1: `err="Error: bad input of 2" at=` + lineOf("input"),
		2: "the handler input does not return",
	} {
		x := newTable(t, p.Game())
		x.press(buttons)
		if log := x.state(); !strings.Contains(log, want) || !strings.Contains(log, "event=input player=2") {
			t.Errorf("buttons %d:\n%s", buttons, log)
		}
	}
	if n := p.engines.Stats.Runaways.Load(); n != 1 {
		t.Errorf("the loop has run %d times", n)
	}
}

func TestArgumentOutsideItsEnumIsRefused(t *testing.T) {
	t.Parallel()
	sim := newSim(t, startMistakes(t).Game(), 1)
	if reply := call(sim, "feel", `"sad"`); !strings.Contains(reply, "malformed command") {
		t.Errorf("reply: %s", reply)
	}
	reply := call(sim, "feel", `"angry"`)
	state, _ := structs.JSON(sim.Match.Save(nil))
	if reply != `"value":null` || !bytes.Contains(state, []byte("angry")) {
		t.Errorf("reply %s, state %s", reply, state)
	}
}

// Engines die at any moment: between ticks, between the handlers of one, and during a question.
func TestKilledEnginesCostNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	p := startVault(t)
	r, ticks := game.NewRand(3), 0
	var killers sync.WaitGroup
	playTwins(t, p.Game(), 1, 400, func() {
		if ticks++; ticks%25 != 0 {
			return
		}
		delay := time.Duration(r.IntN(1000)) * time.Microsecond
		killers.Go(func() {
			time.Sleep(delay)
			for _, pid := range p.engines.PIDs() {
				if process, err := os.FindProcess(pid); err == nil {
					_ = process.Kill() // it may have been killed before
				}
			}
		})
	})
	killers.Wait()
	if died := p.engines.Stats.Died.Load(); died < 8 {
		t.Errorf("only %d engines have died", died)
	}
}
