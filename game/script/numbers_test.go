package script

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// sloppy runs each action in a command of that name, and in step after the command with "Later" appended.
const sloppy = `
const Purse = o.struct('Purse', { gold: o.uint32 }), Hit = o.struct('Hit', { damage: o.uint8 });
const Player = o.struct('Player', { number: o.uint32.show('player'), purse: Purse });
class Tree extends o.struct('Tree', { wood: o.uint8, rings: o.list(o.int8) }) {}
const Match = o.struct('Match', { hp: o.int32, left: o.uint32, x: o.float, big: o.int64, later: o.string,
  players: o.list(Player).show('all'), trees: o.collection(o.int32, Tree), byKey: o.map(o.int32, o.int8) });
const gift = o.grant('gift', Purse);
const actions = {
  half: (m) => { m.hp -= 7.5; m.players[0].purse.gold += 2.9; },
  below: (m) => { m.left--; },
  above: (m) => { m.hp = Infinity; m.big = -1e300; m.byKey.set(1, 200); m.trees.update(1, (e) => e.rings.push(-999)); },
  nan: (m) => { m.x = m.hp = 0 / 0; },
  message: (m, t) => t.send(o.all, Hit, { damage: 300 }),
  debt: (m) => { m.players[0].purse.gold--; },
  grant: (m, t) => gift.sendFrom(t, 'ann', 'bob', { gold: -1 }),
  key: (m) => { m.byKey.set(0.5, 1); },
  copy: (m) => { m.trees.get(1).rings.push(1); },
  stored: (m) => { const tree = m.trees.get(1); tree.rings.push(1); m.trees.set(1, tree); },
  instance: (m) => m.trees.set(2, new Tree({ wod: 1 })),
  plain: (m, t) => t.send(o.all, Hit, Hit({ damag: 1 })),
};
const commands = { fine: o.command(o.nothing, (m) => console.log('state', m.hp, m.left, m.x, m.big,
  m.players[0].purse.gold, [...m.byKey.values(), ...m.trees.get(1).rings].join() + '.')) };
for (const [name, run] of Object.entries(actions)) {
  commands[name] = o.command(o.nothing, (m, t) => { run(m, t); });
  commands[name + 'Later'] = o.command(o.nothing, (m) => { m.later = name; });
}
export default o.rules(Match, { def: { name: 'g', version: 1, saves: true }, commands, messages: [Hit], grants: [gift],
  handlers: [o.playerSave(Purse)],
  start(m) { m.hp = 100.9; m.x = 1; m.trees.set(1, new Tree()); },
  join(m, t, p) { m.players.push(Player({ number: p.number })); },
  input: o.input(o.struct('Input', { fire: o.bool }), (m, t, player, input) => { if (input.fire) m.left--; }),
  scores: (m) => [{ player: 1, points: m.hp / 7 }],
  step(m, t) { actions[m.later]?.(m, t); m.later = ''; } });`

func TestValuesThatDoNotFit(t *testing.T) {
	t.Parallel()
	def := start(t, sloppy).Game()
	const unchanged = "state 100 0 1 0 0 ."
	for _, c := range []struct {
		commands, state string
		logged          string // "" if nothing is
		fails           bool
	}{
		{"half", "state 92 0 1 0 2 .", "", false},
		{"halfLater", "state 92 0 1 0 2 .", "", false},
		{"belowLater", unchanged, "Match.left is -1 in step, which does not fit its type uint32, and becomes 0", false},
		{"aboveLater", "state 2147483647 0 1 -9007199254740991 0 127,-128.", "Match.hp is Infinity in step", false},
		{"nanLater", "state 0 0 0 0 0 .", "Match.hp is NaN in step", false},
		{"messageLater", unchanged, "Hit.damage is 300 in step", false},
		{"below", unchanged, "Match.left is -1, which does not fit", true},
		{"above", unchanged, "does not fit", true},
		{"nan", unchanged, "Match.hp is NaN, which does not fit", true},
		{"below nanLater", "state 0 0 0 0 0 .", "event dropped", true},
		{"debtLater", unchanged, "Purse.gold is -1, which does not fit", true},
		{"grantLater", unchanged, "Purse.gold is -1, which does not fit", true},
		{"key", unchanged, "a key of Match.byKey is 0.5", true},
		{"copy", unchanged, "a write to a collection's Tree is lost", true},
		{"stored", "state 100 0 1 0 0 1.", "", false},
		{"instance", unchanged, "Tree.wod is not declared", true},
		{"plain", unchanged, "Hit.damag is not declared", false},
	} {
		x := newTable(t, def)
		x.send(strings.Fields(c.commands)...)
		x.step()
		log := x.state()
		if !strings.Contains(log, c.state) || !strings.Contains(log, c.logged) ||
			c.logged == "" && strings.Contains(log, "not fit") || strings.Contains(log, "level=ERROR") != c.fails {
			t.Errorf("%s: want %q and %q:\n%s", c.commands, c.state, c.logged, log)
		}
	}

	x := newTable(t, def)
	x.press(1)
	if log := x.state(); !strings.Contains(log, "event=input player=2") {
		t.Errorf("an input was clamped:\n%s", log)
	}
}

func TestAnEarlierFormatKeepsItsRulesForValues(t *testing.T) {
	t.Parallel()
	def := start(t, sloppy).Game()
	for command, fails := range map[string]bool{"half": true, "belowLater": true, "copy": false, "instance": false} {
		core, err := loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30, Every: 1,
			Seats: 4, SeatHold: 1000, Format: journal.Format11})
		check(t, err)
		events := []journal.Event{
			{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "ann"}},
			{Kind: game.EventCommand, Player: 1, Number: 1, Data: []byte(command)},
		}
		panicked := func() (p any) {
			defer func() { p = recover() }()
			check(t, core.Apply(&journal.Record{Tick: 1, Events: events}))
			return nil
		}()
		if (panicked != nil) != fails {
			t.Errorf("%s: %v", command, panicked)
		}
	}
}
