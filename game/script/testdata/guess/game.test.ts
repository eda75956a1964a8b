import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'overtime/test';
import game from './game.ts';

test('the secret stays on the server, and survives a failover', () => {
  const sim = simulate(game, { seed: 1 });
  const ann = sim.join({ name: 'Ann' });
  sim.step();
  const { secret } = sim.state;
  assert.deepEqual(sim.view(ann), { low: 1, high: 100, secret: 0 });
  assert.throws(() => sim.call(ann, 'guess', 101), /ruled out/);

  sim.failover();
  sim.call(ann, 'guess', secret);
  assert.deepEqual(sim.result, { winner: ann });
});
