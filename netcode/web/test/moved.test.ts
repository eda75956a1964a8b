// A player whom the game transfers to another match.
import assert from 'node:assert/strict';
import test from 'node:test';
import { rowHash } from '../src/client/channel.js';
import { bye, frame, type KindSpec, messages, tables, welcome } from './frames.js';
import { Rig } from './rig.js';
import { bind } from './subject.js';

function transfer(r: Rig, match: string, game: string): void {
  r.socket.say(bye(4014, 'transferred', match, game, `token of ${match}`));
  r.socket.lose(4014);
  r.pass(50);
}

/** Lets the client into a match whose state has the list things with one number, and whose input has a button. */
function enter(r: Rig, match: string, game: string, n: number): void {
  const kinds: KindSpec[] = [
    { name: 'state', fields: [{ name: `$input ${game}:b`, bits: 1 }] },
    { name: 'state/things[]', fields: [{ name: '$end', bits: 8 }, { name: '0', bits: 8 }] },
  ];
  const [root, things] = tables(kinds);
  const none = new Int32Array();
  const hash = (rowHash(1, root!, Int32Array.of(0), none) + rowHash(2, things!, Int32Array.of(1, n), none)) >>> 0;
  r.socket.open();
  r.socket.say(welcome({ match, game, kinds, tick: 100 }));
  r.socket.say(frame({ tick: 100, keyframe: true, epoch: 1, hash, rows: [1, 1, 1, 7], small: [0, 1, 1, n] }));
}

test('each typed match is active only while the player is in its game', async (t) => {
  const r = new Rig(t);
  const log: string[] = [];
  const [town, dungeon] = ['town', 'dungeon'].map((game) => {
    const match = bind(r.client, game);
    match.onAdd('things', (n) => log.push(`${game} +${n}`));
    match.onRemove('things', (n) => log.push(`${game} -${n}`));
    match.on('hint', (text) => log.push(`${game} hears ${text}`));
    match.input(() => ({ [game]: log.includes(`${game} steers`) || log.push(`${game} steers`) > 0 }));
    return match;
  });
  r.client.on('moved', ({ matchId, game }) => log.push(`moved to ${game} ${matchId}`));
  const play = (match: string, game: string, n: number) => {
    enter(r, match, game, n);
    r.socket.say(messages([{ number: 1, text: `{"type":"hint","value":"${match}"}` }]));
    r.pongs();
    r.pass(100);
    return log.splice(0).join(', ');
  };

  assert.equal(play('t', 'town', 1), 'town +1, town hears t, town steers');
  assert.deepEqual([town!.state, dungeon!.state, dungeon!.send('dig')], [{ things: [1] }, undefined, false]);
  const unanswered = town!.call('buy');
  transfer(r, 'd1', 'dungeon');
  await assert.rejects(unanswered, { code: 'ended' });
  assert.deepEqual([town!.state, r.client.player, r.client.phase], [undefined, 0, 'connecting']);
  assert.equal(play('d1', 'dungeon', 2), 'town -1, moved to dungeon d1, dungeon +2, dungeon hears d1, dungeon steers');
  assert.deepEqual([town!.state, dungeon!.state], [undefined, { things: [2] }]);
  await assert.rejects(town!.call('buy'), /another game/);
  transfer(r, 'd2', 'dungeon');
  assert.match(play('d2', 'dungeon', 2), /^dungeon -2, moved to dungeon d2, dungeon \+2, dungeon hears d2/);
  transfer(r, 't', 'town');
  assert.equal(play('t', 'town', 3), 'dungeon -2, moved to town t, town +3, town hears t, town steers');
});

test('a typed match without a name does not read another game', (t) => {
  const r = new Rig(t);
  const match = bind(r.client);
  enter(r, 't1', 'town', 1);
  transfer(r, 't2', 'town');
  enter(r, 't2', 'town', 2);
  assert.deepEqual(match.state, { things: [2] });
  transfer(r, 'd', 'dungeon');
  enter(r, 'd', 'dungeon', 3);
  assert.deepEqual([match.state, match.frame(), r.client.phase], [undefined, undefined, 'playing']);
});

test('a player who leaves during a transfer gives up the new seat', (t) => {
  const r = new Rig(t).join();
  r.client.on('moved', () => r.client.leave());
  transfer(r, 'd', 'dungeon');
  assert.equal(r.client.status.phase, 'ended');
  r.socket.open();
  assert.equal(r.socket.hello()?.token(), 'token of d');
  r.socket.say(welcome({ match: 'd' }));
  assert.ok(r.socket.sent.some((m) => m.leave()));
});

test('a loop of transfers ends the client', (t) => {
  const r = new Rig(t).join();
  for (let i = 0; i < 20 && r.client.phase !== 'ended'; i++) transfer(r, `m${i % 2}`, 'town');
  assert.deepEqual([r.client.phase, r.client.status.code, r.sockets.length], ['ended', 4014, 9]);
});
