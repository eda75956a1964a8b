import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cluster, Refused, simulate } from 'overtime/test';
import camp from './characters.ts';
import plaza, { Line, Mute } from './chat.ts';
import hunt, { Yelp } from './hunt.ts';

test('each character keeps its level, and others see only the selected name', () => {
  const c = cluster(camp);
  const first = c.enter(camp, { id: 'ada' });
  c.step();
  for (const name of ['Mage', 'Thief']) first.sim.call(first.player, 'create', name);
  first.sim.call(first.player, 'select', 'Thief');
  first.sim.call(first.player, 'train');
  first.sim.leave(first.player);
  c.step(2);
  const { sim, player } = c.enter(camp, { id: 'ada' });
  const bob = sim.join({ id: 'bob' });
  c.step();
  const characters = [{ name: 'Mage', level: 1 }, { name: 'Thief', level: 2 }];
  assert.deepEqual(sim.view(player).campers[0]!.account, { characters, selected: 'Thief' });
  assert.deepEqual(sim.view(bob).campers[0]!.account, { characters: [], selected: 'Thief' });
});

test('an account has five characters with different names', () => {
  const sim = simulate(camp);
  const ada = sim.join();
  assert.throws(() => sim.call(ada, 'train'), new Refused('select a character first'));
  assert.throws(() => sim.call(ada, 'select', 'Mage'), new Refused('you have no such character'));
  assert.throws(() => sim.call(ada, 'create', ''), new Refused('a name has 2 to 16 letters'));
  for (const name of ['Aa', 'Bb', 'Cc', 'Dd', 'Ee']) sim.call(ada, 'create', name);
  assert.throws(() => sim.call(ada, 'create', 'Aa'), new Refused('you already have a character with this name'));
  assert.throws(() => sim.call(ada, 'create', 'Ff'), new Refused('you have no free slot'));
});

function plazas() {
  const c = cluster(plaza);
  const enter = (id: string, name: string) => c.enter(plaza, { id, name: id }, { name });
  const [ada, bob, eve] = [enter('ada', 'north'), enter('bob', 'north'), enter('eve', 'south')];
  c.step();
  const say = (text: string, global: boolean) => {
    ada.sim.call(ada.player, 'say', { text, global });
    c.step(ada.sim.hz + 1);
  };
  const heard = () => [ada, bob, eve].map(({ sim, player }) => sim.messages(player, Line).map((l) => l.text).join());
  return { c, enter, ada, eve, say, heard };
}

test('a line reaches its match, and a global one every match, once', () => {
  const { ada, say, heard } = plazas();
  say('here', false);
  say('everywhere', true);
  assert.deepEqual(heard(), ['here,everywhere', 'here,everywhere', 'everywhere']);
  ada.sim.call(ada.player, 'say', { text: 'one' });
  assert.throws(() => ada.sim.call(ada.player, 'say', { text: 'two' }), new Refused('you are writing too fast'));
});

test('a player is not sent the lines of somebody whom they ignore', () => {
  const { eve, say, heard } = plazas();
  eve.sim.call(eve.player, 'ignore', { id: 'ada', on: true });
  say('spam', true);
  eve.sim.call(eve.player, 'ignore', { id: 'ada', on: false });
  say('sorry', true);
  assert.deepEqual(heard(), ['spam,sorry', 'spam,sorry', 'sorry']);
  const long = { id: 'x'.repeat(65), on: true };
  assert.throws(() => eve.sim.call(eve.player, 'ignore', long), new Refused('that is no id'));
});

test('a mute follows the player to another match, and ends', () => {
  const { c, enter, ada } = plazas();
  c.give(Mute, 'ada', 10);
  c.step(5);
  ada.sim.leave(ada.player);
  c.step(2);
  const { sim, player } = enter('ada', 'south');
  c.step();
  assert.throws(() => sim.call(player, 'say', { text: 'hello' }), new Refused('you are muted'));
  c.sleep(10 * 60_000);
  sim.call(player, 'say', { text: 'hello' });
  assert.equal(sim.messages(player, Line).length, 1);
});

test('a wolf chases, flees, and calms down after a failover', () => {
  const sim = simulate(hunt);
  const [ada, bob] = [sim.join(), sim.join()];
  assert.throws(() => sim.call(ada, 'scare', 1), new Refused('no wolf is in reach'));
  sim.step(2 * sim.hz);
  sim.call(ada, 'scare', 1);
  assert.equal(sim.messages(bob, Yelp).length, 1);
  assert.deepEqual([sim.view(ada).heroes[0]!.gold, sim.view(bob).heroes[0]!.gold], [1, 0]);
  sim.failover();
  sim.drop(bob);
  sim.step(sim.hz);
  assert.deepEqual([sim.state.wolves[0]!.mood, sim.state.heroes.map((h) => h.away)], ['flee', [false, true]]);
  sim.leave(ada);
  sim.step(sim.hz + 1);
  assert.deepEqual([sim.state.wolves[0]!.mood, sim.state.wolves[0]!.prey?.number], ['chase', bob]);
});
