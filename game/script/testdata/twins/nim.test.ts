import assert from 'node:assert/strict';
import { test } from 'node:test';
import { day } from 'overtime/game';
import { simulate } from 'overtime/test';
import nim from './nim.ts';

test('a player who does not move for three days loses', () => {
  const sim = simulate(nim);
  const ada = sim.join();
  const bob = sim.join();
  sim.sleep(2 * day);
  sim.call(bob, 'take', 3);
  sim.sleep(2 * day);
  assert.equal(sim.state.turn, ada);
  sim.sleep(2 * day);
  assert.deepEqual(sim.result, { winner: bob });
});
