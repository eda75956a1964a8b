// Rows as a game sees them: typed, complete, and with word of what came, changed and went.
import assert from 'node:assert/strict';
import test from 'node:test';
import { decode, viewHash } from '../src/client/channel.js';
import type { Client } from '../src/client/client.js';
import { open } from '../src/client/messages.js';
import { frame, type FrameSpec, type KindSpec, tables, texts, welcome } from './frames.js';
import { Rig } from './rig.js';

const kinds: KindSpec[] = [
  { name: 'ship', fields: [{ name: 'x', bits: 16, linear: true }, { name: 'color', bits: 32 }] },
  { name: 'card', fields: [{ name: 'id', bits: 8 }] },
  { name: 'line', fields: [{ name: 'says', bits: 32 }] },
];

/** What overtime types would write for these kinds. */
type TextRef = number & { readonly textRef?: never };
interface Game {
  ship: { x: number; color: number };
  card: { id: number };
  line: { says: TextRef };
}

/** A player who knows the types, and a way to give them states: whole ones, whose rows keep their birth. */
function play(t: ConstructorParameters<typeof Rig>[0]) {
  const r = new Rig(t);
  let rows: ReturnType<typeof decode> = new Map();
  return {
    r,
    client: r.client as unknown as Client<Game>,
    let: () => {
      r.socket.open();
      r.socket.say(welcome({ kinds }));
    },
    state(f: Omit<FrameSpec, 'keyframe'>) {
      const spec = { ...f, keyframe: true, epoch: 1 };
      rows = decode(rows, open(frame(spec)), 1, f.tick, tables(kinds));
      r.socket.say(frame({ ...spec, hash: viewHash(rows) }));
    },
  };
}

// Masks of a keyframe: new, a bit per field, a bit per linear field.
const ship = (x: number, color: number) => [0, x, color];

test('unsigned values of 32 bits arrive as they are, and so does a field named id', (t) => {
  const g = play(t);
  g.let();
  g.state({ tick: 100, rows: [3, 0b0111, 4, 0b011], small: [...ship(7, -2), 1, 42] });
  assert.deepEqual(g.client.rows('ship', 100), [{ id: 3, x: 7, color: 4294967294 }]);
  assert.deepEqual(g.client.state.each('ship'), [{ id: 3, x: 7, color: 4294967294 }]);
  assert.deepEqual([g.client.rows('card', 100)[0]!.id, g.client.state.one('card', 7)?.id], [42, 42]);
});

test('a field with a text holds what text() takes', (t) => {
  const g = play(t);
  g.let();
  g.r.socket.say(texts({ 5: 'Who was it?' }));
  g.state({ tick: 100, rows: [3, 0b011], small: [2, 5] });
  const [line] = g.client.rows('line', 100);
  assert.equal(g.client.text(line!.says), 'Who was it?');
  const made: Game['line'] = { says: 5 }; // as a page's own tests would
  assert.equal(g.client.text(made.says), 'Who was it?');
});

test('tells what came, changed and went, also what was there before', (t) => {
  const g = play(t);
  const log: string[] = [];
  g.client.onRemove('ship', (s, id) => log.push(`-${id} at ${s.x}`));
  g.let();
  g.state({ tick: 100, rows: [3, 0b0111], small: ship(7, 1) });
  const stop = g.client.onAdd('ship', (s, id) => log.push(`+${id} at ${s.x}`));
  g.client.onChange('ship', (s, was, id) => log.push(`${id} from ${was.x} to ${s.x}`));
  g.state({ tick: 101, rows: [3, 0b0111], small: ship(7, 1) });
  g.state({ tick: 102, rows: [3, 0b0111, 1, 0b0111], small: [...ship(9, 1), ...ship(5, 1)] });
  stop();
  g.state({ tick: 103, rows: [4, 0b0111, 1, 0b0111], small: [...ship(5, 1), ...ship(6, 1)] });
  assert.deepEqual(log, ['+3 at 7', '+4 at 5', '3 from 7 to 9', '-3 at 9']);
});

test('a kind that does not exist is an error in new calls, and one warning in each', async (t) => {
  const g = play(t);
  const errors: string[] = [];
  const before = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException').on('uncaughtException', (err) => errors.push(err.message));
  t.after(() => {
    process.removeAllListeners('uncaughtException');
    for (const f of before) process.on('uncaughtException', f);
  });
  const wrong = 'shpi' as 'ship';
  g.client.onAdd(wrong, () => {}); // nobody can know yet
  assert.deepEqual(g.client.rows(wrong), []);
  g.let();
  await new Promise((done) => setImmediate(done));
  const text = 'the match has no rows of kind shpi; its kinds are ship, card, line';
  assert.deepEqual(errors, [text]);
  for (const f of [() => g.client.rows(wrong), () => g.client.onChange(wrong, () => {})]) assert.throws(f, { message: text });
  const warn = t.mock.method(console, 'warn', () => {});
  for (let i = 0; i < 3; i++) assert.deepEqual(g.client.each('shpi', 100), []);
  assert.deepEqual(warn.mock.calls.map((c) => c.arguments), [[`overtime: ${text}`]]);
});
