package script

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// libraries uses each package as its own manual does.
const libraries = `
import RAPIER from '@dimforge/rapier2d-compat';
import { Chess } from 'chess.js';
import { produce } from 'immer';
import _, { sortBy } from 'lodash';
import Matter from 'matter-js';
import { Circle, World } from 'planck';
import * as z from 'zod';
await RAPIER.init();
const { Bodies, Common, Composite, Engine } = Matter;
const Move = z.object({ to: z.string().length(2) }), base = { items: [1] };
const uses = {
  planck() {
    const world = new World({ gravity: { x: 0, y: -10 } }), ball = world.createBody({ type: 'dynamic' });
    ball.createFixture({ shape: new Circle(1), density: 1 });
    for (let i = 0; i < 60; i++) world.step(1 / 60);
    return Math.round(ball.getLinearVelocity().y);
  },
  matter() {
    const engine = Engine.create(), ball = Bodies.circle(0, 0, 10);
    Composite.add(engine.world, [ball, Bodies.rectangle(0, 60, 100, 20, { isStatic: true })]);
    for (let i = 0; i < 120; i++) Engine.update(engine, 1000 / 60);
    return Math.round(Common.clamp(ball.position.y, 0, 100));
  },
  rapier() {
    const world = new RAPIER.World({ x: 0, y: -10 }), ball = world.createRigidBody(RAPIER.RigidBodyDesc.dynamic());
    world.createCollider(RAPIER.ColliderDesc.ball(1), ball);
    for (let i = 0; i < 60; i++) world.step();
    const speed = ball.linvel().y;
    world.free();
    return Math.round(speed);
  },
  lodash: () => sortBy(_.shuffle(_.cloneDeep([3, 1, 2]))).join(''),
  immer: () => produce(base, (draft) => void draft.items.push(2)).items.join(''),
  zod: () => Move.parse({ to: 'e4' }).to + Move.safeParse({ to: 4 }).success,
  chess() {
    const chess = new Chess();
    for (const move of ['f3', 'e5', 'g4', 'Qh4']) chess.move(move);
    return chess.isCheckmate();
  },
};
const all = () => Object.entries(uses).map(([name, use]) => name + ' ' + use()).join(', ');
Object.report?.(all);
const Ball = o.struct('Ball', { id: o.uint32.show('id'), x: o.float.show('linear') });
export default o.rules(o.struct('Match', { balls: o.list(Ball).show('predict') }), {
  def: { name: 'g', version: 1 }, step() {}, commands: { use: o.request(o.nothing, o.string, all) } });`

func TestLibrariesLoadUnpatched(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	const want = "planck -10, matter 40, rapier -10, lodash 123, immer 12, zod e4false, chess true"
	entry := writeGame(t, libraries)
	dir := filepath.Dir(entry)
	for _, name := range strings.Fields("@dimforge chess.js immer lodash matter-js planck zod") {
		installed, _ := filepath.Abs("node_modules/" + name)
		check(t, os.Symlink(installed, filepath.Join(dir, "node_modules", name)))
	}
	p, err := tryFile(t, entry)
	check(t, err)
	sim := newSim(t, p.Game(), 1)
	for range 2 {
		if got := call(sim, "use", "{}"); got != `"value":"`+want+`"` {
			t.Errorf("in a handler: %s", got)
		}
	}

	code, err := buildPrediction(t, entry)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(dir, "game.mjs"), code, 0o600))
	cmd := exec.Command("node", "--disallow-code-generation-from-strings", "--input-type=module", "-e",
		`let all; Object.report = (f) => { all = f; }; (await import('./game.mjs')).default(); console.log(all());`)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != want+"\n" {
		t.Errorf("in the script for browsers: %v\n%.2000s", err, out[max(0, len(out)-2000):])
	}
}
