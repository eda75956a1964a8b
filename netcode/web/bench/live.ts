// Measures what live objects add to a client's CPU time, without a server: node live.js DIST [CONTAINER:SIZE...].
// DIST is the folder of the bundles. In each tick, four elements change, and the page draws twice. Two clients take
// turns, of which one has live objects with two callbacks on each element. It prints medians of three, in µs per tick.
import { pathToFileURL } from 'node:url';
import type * as overtime from '../src/index.js';
import type * as entry from '../src/live.js';
import { kindSpec, random, Viewer, World } from '../test/world.js';

const TICK_MS = 1000 / 30;
const CHANGES = 4;
/** Each run follows a warm-up of the same length. */
const TICKS = 800;
const TICKS_OF_MANY_ROWS = 100;

const FIELDS = ['id:', '~x', '~y', 'hp'];
/** The kind of the elements, and the values that place one. A collection with ids is a list without ranks. */
const CONTAINERS: Record<string, [name: string, meta: string[], place: (key: number) => number[]]> = {
  list: ['state/all[]', ['$at'], () => [0]],
  collection: ['state/all[]', [], () => []],
  map: ['state/all{}', ['$key'], (key) => [key]],
  orderedMap: ['state/all[]', ['$at', 'mapKey'], (key) => [0, key]],
  /** Half of its changes are an element that is replaced by a new one. */
  churn: ['state/all[]', ['$at'], () => [0]],
};

const [dist, ...given] = process.argv.slice(2);
const cases = (given.length > 0 ? given : Object.keys(CONTAINERS).map((c) => `${c}:2000`)).map((c) => c.split(':'));
if (dist === undefined || cases.some(([name = '', size]) => !Object.hasOwn(CONTAINERS, name) || !(Number(size) >= 1))) {
  console.error(`usage: node live.js DIST [CONTAINER:SIZE...], with ${Object.keys(CONTAINERS).join(', ')}`);
  process.exit(2);
}
const { bind, connect } = (await import(pathToFileURL(`${dist}/overtime.js`).href)) as typeof overtime;
const { liveState } = (await import(pathToFileURL(`${dist}/overtime-live.js`).href)) as typeof entry;

interface Game extends overtime.GameTypes {
  state: { all: readonly { x: number; hp: number }[] };
}

/** Returns the welcome, and the messages of each tick. The first tick is a keyframe. */
function record(container: string, size: number, ticks: number): [ArrayBuffer, ArrayBuffer[][]] {
  const [name, meta, place] = CONTAINERS[container]!;
  const world = new World([
    kindSpec('state', '$input'), kindSpec(name, ...meta, ...FIELDS), kindSpec('overtime.match', 'state', 'round'),
  ]);
  world.description = { ids: { [name]: 'id' }, entries: container === 'orderedMap' ? { [name]: false } : {} };
  const roll = random(1);
  const rows = world.channels.get(0)!;
  const put = (key: number) =>
    rows.set(2 ** 26 + key, { kind: 1, values: [...place(key), key, roll(99), 0, roll(99)] });
  rows.set(1, { kind: 0, values: [0] }).set(2 ** 27, { kind: 2, values: [1, 1] });
  const keys = Array.from({ length: size }, (_, i) => i + 1);
  keys.forEach(put);
  let last = size;
  return [world.welcome(), Array.from({ length: ticks }, (_, tick) => {
    for (let n = 0; n < CHANGES; n++) {
      const at = roll(size);
      if (container === 'churn' && n % 2 === 0) {
        rows.delete(2 ** 26 + keys[at]!);
        keys[at] = ++last;
      }
      put(keys[at]!);
    }
    world.step();
    return world.messages(tick === 0);
  })];
}

/** Returns a function that plays a tick and returns its µs. */
async function player(welcome: ArrayBuffer, keyframe: ArrayBuffer[], isLive: boolean) {
  const viewer = new Viewer(connect);
  const match = bind<Game>(viewer.client);
  viewer.socket.open();
  viewer.socket.say(welcome, ...keyframe);
  match.frame();
  let calls = 0;
  const live = isLive ? await liveState(match) : undefined;
  live?.onAdd(live.state.all, (element) => {
    live.onField(element, 'hp', () => calls++, { immediate: false });
    live.onChange(element, () => calls++);
  });
  const play = (messages: ArrayBuffer[]) => {
    const began = performance.now();
    viewer.socket.say(...messages);
    for (let drawn = 0; drawn < 2; drawn++) {
      viewer.now += TICK_MS / 2;
      match.frame();
    }
    viewer.socket.sent.length = 0;
    return 1000 * (performance.now() - began);
  };
  const close = () => {
    const { hashMismatches, decodeErrors } = viewer.client.stats();
    if (hashMismatches + decodeErrors > 0 || (isLive && calls === 0)) throw new Error('the client has not followed');
    viewer.client.close();
  };
  return { play, close };
}

async function run(welcome: ArrayBuffer, [keyframe, ...ticks]: ArrayBuffer[][]): Promise<[number, number]> {
  const players = [await player(welcome, keyframe!, false), await player(welcome, keyframe!, true)];
  const means: [number, number] = [0, 0];
  ticks.forEach((messages, tick) => {
    for (const i of tick % 2 ? [0, 1] : [1, 0]) {
      const micros = players[i]!.play(messages);
      if (2 * tick >= ticks.length) means[i]! += (2 * micros) / ticks.length;
    }
  });
  for (const each of players) each.close();
  return means;
}

const median = (three: number[]) => Math.round(10 * three.sort((a, b) => a - b)[1]!) / 10;

for (const [container, size] of cases) {
  const recorded = record(container!, Number(size), 2 * (Number(size) > 5000 ? TICKS_OF_MANY_ROWS : TICKS) + 1);
  const runs = [await run(...recorded), await run(...recorded), await run(...recorded)];
  const [plain_us, live_us] = [0, 1].map((i) => median(runs.map((means) => means[i]!)));
  const added_percent = median(runs.map(([plain, live]) => 100 * (live / plain - 1)));
  console.log(JSON.stringify({ container, size: Number(size), plain_us, live_us, added_percent }));
}
