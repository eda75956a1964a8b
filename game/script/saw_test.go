package script

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// gallery has targets that move by 1 in each tick. A player who fires logs where they have seen them.
const gallery = `
const Target = o.struct('Target', { id: o.uint32.show('id'), x: o.float.show('linear'), secret: o.int32 });
const Match = o.struct('Match', { targets: o.list(Target).show('past'), dead: o.uint32 });
export default o.rules(Match, { def: { name: 'gallery', version: 1, rewind: 500, overview: true },
  start(m) { m.targets = [Target({ id: 1, secret: 5 }), Target({ id: 2, x: 100 })]; },
  input: o.input(o.struct('Input', { fire: o.bool }), (m, t, player, input) => {
    if (!input.fire) return;
    const seen = t.saw(player, Target, m.targets[0]!), all = t.saw(player, Target, m.targets);
    t.log([m.targets[0]!.x, seen.x, seen.secret, ...all.map((target) => target.x)].join()); }),
  step(m) { for (const target of m.targets) target.x++; },
  commands: {
    die: o.command(o.nothing, (m, _, player) => { m.dead = player; }),
    wrong: o.command(o.nothing, (m, t, player) => void t.saw(player, Match, m)),
  },
  viewpoint(m, p, granted) {
    if (p.number === 3) throw new Error('nobody asks about this player');
    return p.number === m.dead ? { player: 2 } : granted; },
});`

func TestLagCompensationAndViewpoints(t *testing.T) {
	t.Parallel()
	def := start(t, gallery).Game()
	sim := newSim(t, def, 3)
	sim.Run(20)
	sim.Input(1, game.Input{Buttons: 1, Seen: 7})
	sim.Step()
	expectLogged(t, sim, "20,7,5,7,107")

	viewpoints := func(granted game.Viewpoint) [2]game.Viewpoint {
		first := def.Viewpoint(sim.Match, sim.Players[0], game.Viewpoint{})
		return [2]game.Viewpoint{first, def.Viewpoint(sim.Match, sim.Players[1], granted)}
	}
	if got := viewpoints(game.Viewpoint{}); got != [2]game.Viewpoint{} {
		t.Errorf("at first: %v", got)
	}
	call(sim, "die", "{}")
	if got := viewpoints(game.Viewpoint{Overview: true}); got != [2]game.Viewpoint{{Player: 2}, {Overview: true}} {
		t.Errorf("after a death: %v", got)
	}

	x := newTable(t, def)
	x.send("wrong")
	x.step()
	const want = "t.saw needs the element of a list or struct that has .show('past'), not a Match"
	if log := x.log.String(); !strings.Contains(log, want) || !strings.Contains(log, "game.ts:") {
		t.Errorf("for a type without a past:\n%s", log)
	}
}

func TestLagIsAskedOnceForEachPlayer(t *testing.T) {
	t.Parallel()
	var questions, sent int
	sim := newSim(t, traffic{questions: &questions, bytes: &sent}.gameOf(start(t, `
const Target = o.struct('Target', { id: o.uint32.show('id') });
const Match = o.struct('Match', { targets: o.list(Target).show('past') });
export default o.rules(Match, { def: { name: 'g', version: 1, hz: 10 },
  input: o.input(o.struct('Input', { fire: o.bool }), () => {}),
  step(m, t) { t.log([1, 2, 1, 2].map((p) => t.lag(p)) + ' of ' + t.saw(1, Target, m.targets).length); },
});`)), 2)
	sim.Run(20)
	sim.Input(1, game.Input{Seen: 20})
	sim.Input(2, game.Input{Seen: 19})
	questions = 0
	sim.Step()
	expectLogged(t, sim, "0.1,0.2,0.1,0.2 of 0")
	if questions != 2 {
		t.Errorf("%d questions", questions)
	}
}

func TestAShotAfterAMoveIsFound(t *testing.T) {
	t.Parallel()
	entry, built := writeGame(t, `
const Player = o.struct('Player', { number: o.uint32.show('player'), x: o.int32.show('all'), y: o.int32.show('all') });
export default o.rules(o.struct('Match', { players: o.list(Player).show('past') }), { def: { name: 'g', version: 1 },
  join(m, _, p) { m.players.push(Player({ number: p.number })); },
  leave(m, _, player) { m.players = m.players.filter((p) => p.number !== player); },
  input: o.input(o.struct('Input', { fire: o.bool }), (m, t, player, input) => {
    m.players.find((p) => p.number === player)!.x++;
    if (input.fire) t.saw(player, Player, m.players); }),
});`), t.TempDir()
	check(t, Build(t.Context(), entry, built))
	var out logBuffer
	p, err := Start(built, Options{Log: out.logger(), Single: true})
	check(t, err)
	defer p.Close()
	o := CheckOptions{Options: gametest.Options{Runs: 1, Ticks: 40, Players: 3, Strict: true}}
	passed, err := p.Check(strings.TrimSuffix(entry, "game.ts"), built, t.TempDir(), o, &out)
	if passed || err != nil || !strings.Contains(out.String(), "game.ts:8: a shot is tested after the shooter") {
		t.Errorf("passed: %v, %v\n%s", passed, err, out.String())
	}
}

func TestViewpointOfTheManual(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/squad.ts")
	check(t, err)
	sim := newSim(t, p.Game(), 2)
	sim.Step()
	if v := sim.Def.Viewpoint(sim.Match, sim.Players[1], game.Viewpoint{}); v.Player != 1 {
		t.Errorf("a player without a soldier has %+v", v)
	}
}
