package script

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// In crypt, each handler does to player 1 what a list of words says.
const crypt = `
class Save extends o.struct('Save', { gold: o.uint32, note: o.string }) {}
class Entity extends o.struct('Entity', { owner: o.uint32.show('OWNER') }) {}
class Hero extends Entity.extend('Hero', { save: Save }) {}
class Rat extends Entity.extend('Rat', {}) {}
const Later = o.struct('Later', { words: o.string });
const Match = o.struct('Match', {
  all: CONTAINER, pile: o.uint32.show('all'), inStep: o.string, inInput: o.string, inLeave: o.string });
const find = (m) => [...m.all.values()].find((e) => e instanceof Hero && e.owner === 1);
const add = (m, e) => void (m.all.push ? m.all.push(e) : m.all.set(e.owner, e));
function act(m, t, words) {
  let h = find(m);
  for (const word of words.split(' ')) {
    switch (word) {
      case 'drop': m.pile += h.save.gold; h.save.gold = 0; break;
      case 'earn': find(m).save.gold += 2; break;
      case 'owe': h.save.gold = -1; break;
      case 'bloat': h.save.note = 'x'.repeat(16380); break;
      case 'remove': m.all.push ? (m.all = m.all.filter((e) => e !== h)) : m.all.delete(1); break;
      case 'add': add(m, new Hero({ owner: 1 })); break;
      case 'addRich': add(m, new Hero({ owner: 1, save: new Save({ gold: 99 }) })); break;
      case 'replace': m.all.push ? (m.all[0] = new Hero({ owner: 1 })) : add(m, new Hero({ owner: 1 })); break;
      case 'spread': m.all = m.all.map((e) => ({ ...e, save: { ...e.save, gold: 0 } })); break;
      case 'reset': h.save = new Save(); break;
      case 'disown': h.owner = 0; break;
      case 'vacate': h.owner = 0; h.save.gold = 0; break;
      case 'refuse': return o.refuse('no');
      case 'throw': throw new Error('oops');
    }
  }
}
function once(m, t, field) {
  const words = m[field];
  m[field] = '';
  act(m, t, words);
}
export default o.rules(Match, {
  def: { name: 'crypt', version: 1, saves: true },
  join(m, _, { number }) { add(m, new Hero({ owner: number })); },
  leave(m, t) { once(m, t, 'inLeave'); m.inStep = ''; }, // a step that bloats the save has its player removed first
  input: o.input(o.struct('Keys', { fire: o.bool }), (m, t) => once(m, t, 'inInput')),
  STEP
  nextDeadline: () => 0,
  commands: {
    do: o.command(o.string, (m, t, _, words) => act(m, t, words)),
    timer: o.command(o.string, (m, t, _, words) => void t.after(0, Later, { words })),
    step: o.command(o.string, (m, t, _, words) => void (m.inStep = words)),
    input: o.command(o.string, (m, t, _, words) => void (m.inInput = words)),
    leave: o.command(o.string, (m, t, _, words) => void (m.inLeave = words)),
  },
  handlers: [o.playerSave(Save), o.timer(Later, (m, t, { words }) => void act(m, t, words))],
});`

const (
	heroList  = "o.list(Hero).show('all')"
	heroMap   = "o.map(o.uint32, Hero).show('player')"
	anyOfList = "o.list(o.anyOf(Rat, Hero.player())).show('all')"
	anyOfMap  = "o.map(o.uint32, o.anyOf(Rat, Hero.player())).show('all')"
)

func cryptOf(t *testing.T, container string, words ...string) game.Def {
	owner := map[string]string{heroList: "player", heroMap: "all", anyOfList: "owner", anyOfMap: "owner"}[container]
	words = append(words, "CONTAINER", container, "OWNER", owner, "STEP", "step(m, t) { once(m, t, 'inStep'); },")
	return start(t, strings.NewReplacer(words...).Replace(crypt)).Game()
}

// enterCrypt seats two players, of whom the first has 10 gold.
func enterCrypt(t *testing.T, def game.Def) *gametest.Sim {
	sim := newSim(t, def, 2)
	sim.Saves = map[uint32][]byte{1: []byte(`{"gold":10,"note":""}`)}
	sim.Step()
	return sim
}

// playCrypt has player 2 send commands like "do:drop remove" in one tick. It returns the pile and the stored gold.
func playCrypt(t *testing.T, sim *gametest.Sim, commands string) string {
	for command := range strings.SplitSeq(commands, ", ") {
		name, words, _ := strings.Cut(command, ":")
		sim.Command(2, fmt.Appendf(nil, "%s %q", name, words))
		if name == "leave" {
			sim.Leave(1)
		}
	}
	sim.Run(3)
	return goldInCrypt(t, sim)
}

func goldInCrypt(t *testing.T, sim *gametest.Sim) string {
	var all struct{ Pile, Gold int }
	state, err := structs.JSON(sim.Match.Save(nil))
	check(t, err)
	check(t, json.Unmarshal(state, &all))
	check(t, json.Unmarshal(sim.Saves[1], &all))
	return fmt.Sprint(all.Pile, all.Gold)
}

func TestTheSaveOfARemovedElement(t *testing.T) {
	t.Parallel()
	containers := []string{anyOfMap, heroList, heroMap, anyOfList}
	if testing.Short() {
		containers = containers[:1]
	}
	for _, container := range containers {
		t.Run(container, func(t *testing.T) {
			t.Parallel()
			def := cryptOf(t, container)
			cases := map[string]string{
				"do:drop remove":                    "10 0",
				"do:remove drop":                    "10 0",
				"timer:drop remove":                 "10 0",
				"input:drop remove":                 "10 0",
				"step:drop remove":                  "10 0",
				"leave:drop remove":                 "10 0",
				"do:drop, do:remove":                "10 0",
				"input:drop, step:remove":           "10 0",
				"do:reset remove":                   "0 0",
				"do:remove add":                     "0 10",
				"step:earn remove add":              "0 12",
				"do:remove, do:addRich":             "0 10",
				"input:remove, step:addRich":        "0 10",
				"do:remove add, do:earn":            "0 12",
				"do:remove, do:add, step:earn":      "0 12",
				"do:remove, input:add, step:remove": "0 10",
				"do:remove addRich":                 "0 99",
				"do:remove addRich, do:drop remove": "99 0",
				"do:reset":                          "0 0",
				"do:replace":                        "0 10",
				"do:earn replace":                   "0 12",
				"do:drop remove refuse":             "0 10",
				"do:owe remove refuse, do:earn":     "0 12",
				"do:drop bloat remove":              "0 10",
				"do:drop bloat remove add":          "0 10",
				"step:drop bloat remove":            "0 10",
			}
			if container != heroMap {
				cases["do:vacate remove"] = "0 10"
				cases["do:earn disown add"] = "0 12"
				cases["do:drop disown add, do:earn"] = "10 2"
			}
			if container == heroList {
				cases["do:spread"] = "0 0"
			}
			for commands, want := range cases {
				if got := playCrypt(t, enterCrypt(t, def), commands); got != want {
					t.Errorf("after %s, the pile and the save have %s, want %s", commands, got, want)
				}
			}
		})
	}
}

func TestInputRemovesASaveInAGameWithoutAStep(t *testing.T) {
	t.Parallel()
	def := cryptOf(t, heroList, "STEP", "")
	for commands, want := range map[string]string{"input:drop remove": "10 0", "input:earn remove add": "0 12"} {
		if got := playCrypt(t, enterCrypt(t, def), commands); got != want {
			t.Errorf("after %s, the pile and the save have %s, want %s", commands, got, want)
		}
	}
}

func TestARemovalWaitsForAYieldedSave(t *testing.T) {
	t.Parallel()
	def := cryptOf(t, anyOfMap)
	for commands, want := range map[string]string{"timer:drop remove": "12 0", "timer:earn remove add": "0 14"} {
		c, to := gametest.NewCluster(def), game.Destination{Game: "crypt"}
		key := gametest.SaveKey{Name: "crypt", Player: "ann"}
		c.Saves[key] = []byte(`{"gold":10,"note":""}`)
		first, _, err := c.Enter(to, game.Player{ID: "ann"})
		check(t, err)
		first.Join(game.Player{ID: "bob"})
		c.Step()
		second, _, err := c.Enter(to, game.Player{ID: "ann"})
		check(t, err)
		call(second, "do", `"earn"`)
		if got := playCrypt(t, first, commands); got != "0 10" {
			t.Errorf("while %s waits, the pile and the save have %s", commands, got)
		}
		second.Leave(1)
		c.Run(5)
		if got := goldInCrypt(t, first); got != want || string(c.Saves[key]) != string(first.Saves[1]) {
			t.Errorf("after %s, the pile and the save have %s, want %s; stored: %s", commands, got, want, c.Saves[key])
		}
	}
}

func TestRemovedSavesOnAServer(t *testing.T) {
	t.Parallel()
	def := cryptOf(t, heroList)
	for _, c := range []struct {
		format        journal.Format
		command, want string
	}{
		{journal.Format13, `do "replace"`, "10"},
		{journal.Format12, `do "replace"`, "0"},
		{journal.Format12, `step "earn remove add"`, "12"},
		{journal.Format12, `step "drop remove add throw"`, "10"},
		{journal.Format12, `do "owe remove add"`, "10"},
		{journal.Format11, `step "earn remove add"`, "0"},
	} {
		x := &table{t: t, commands: map[string]uint32{}}
		var err error
		x.core, err = loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30,
			Every: 1, Seats: 4, SeatHold: 1000, Format: c.format, Store: true})
		check(t, err)
		x.Manual, err = loop.ContinueManually(loop.Config{ID: "m", Epoch: 2, Game: def, Log: x.log.logger()}, x.core)
		check(t, err)
		check(t, x.Attach("ann", loop.Attach{Who: journal.Join{ID: "ann", Lease: 1, Save: `{"gold":10}`}}))
		x.step()
		x.send(c.command)
		x.step()
		if state := stateOf(x); !strings.Contains(state, `"gold":`+c.want+",") || !strings.Contains(state, `"pile":0`) {
			t.Errorf("format %d, %s: want %s gold in %s\n%s", c.format, c.command, c.want, state, x.log.String())
		}
	}
}
