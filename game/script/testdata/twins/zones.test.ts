// Uses topics with overtime/test. The manual quotes it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cluster, simulate } from 'overtime/test';
import { Chat, Line, zones } from './zones.ts';

test('a line reaches a guild in another zone', () => {
  const c = cluster(zones);
  const ada = c.enter(zones, { id: 'ada', name: 'Ada' }, { name: 'north' });
  const bob = c.enter(zones, { id: 'bob', name: 'Bob' }, { name: 'south' });
  ada.sim.send(ada.player, 'say', { to: 'foxes', text: 'psst' });
  c.step(2);
  assert.deepEqual(bob.sim.messages(bob.player, Line), [{ from: 'Ada', to: 'foxes', text: 'psst' }]);
  assert.deepEqual(ada.sim.messages(ada.player), []);
});

test('the server reaches all zones', () => {
  const c = cluster(zones);
  const seats = ['north', 'south'].map((name) => c.enter(zones, { id: name }, { name }));
  c.step();
  const line = { from: '', to: '', text: 'welcome' };
  c.publish(Chat.of(''), line);
  assert.throws(() => c.publish(Chat.of(''), { ...line, text: 'x'.repeat(5000) }), /the maximum is 4096/);
  c.step();
  for (const { sim, player } of seats) assert.deepEqual(sim.messages(player, Line), [line]);
});

test('one match shows what it hears and publishes', () => {
  const sim = simulate(zones);
  const ada = sim.join({ id: 'ada', name: 'Ada' });
  sim.call(ada, 'say', { text: 'hello' });
  const line = { from: 'Ada', to: '', text: 'hello' };
  assert.deepEqual(sim.published(Chat), [{ key: '', value: line }]);
  sim.failover();
  assert.deepEqual(sim.hears(Chat), ['', 'owls']);
  assert.throws(() => sim.deliver(Chat.of('foxes'), line), /does not hear/);
  // @ts-expect-error
  assert.throws(() => sim.deliver(Chat, line), /a topic with a key/);
  sim.deliver(Chat.of('owls'), line);
  sim.step();
  assert.deepEqual(sim.messages(ada, Line), [line]);
  const replies = Array.from({ length: 101 }, () => sim.send(ada, 'say', line));
  sim.step();
  assert.match(replies.at(-1)!.refused!, /too fast/);
});
