// Measures a client's CPU time per frame, without a server: node frames.js BUNDLE [SHAPE...]. BUNDLE is the overtime.js
// of any version from 0.3 on. It prints one line of JSON for each shape, with means in microseconds.
import { pathToFileURL } from 'node:url';
import type * as overtime from '../src/index.js';
import { Viewer } from '../test/world.js';
import { KINDS, record, SHAPES } from './shapes.js';

const TICK_MS = 1000 / 30;
/** Each measurement follows a warm-up of the same length. Both end after so many ticks, or so much CPU time. */
const MAX_TICKS = 3000;
const MAX_TICKS_OF_MANY_ROWS = 150;
const MAX_MICROS = 1e6;

const [bundle, ...names] = process.argv.slice(2);
const unknown = names.find((name) => !Object.hasOwn(SHAPES, name));
if (bundle === undefined || unknown !== undefined) {
  console.error(`usage: node frames.js BUNDLE [SHAPE...], with the shapes ${Object.keys(SHAPES).join(', ')}`);
  process.exit(2);
}
const { bind, connect } = (await import(pathToFileURL(bundle).href)) as typeof overtime;

function cpuMicros(f: () => unknown): number {
  const before = process.cpuUsage();
  f();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

function measure(name: string): object {
  const shape = SHAPES[name]!;
  const length = shape.props || shape.tiles ? MAX_TICKS_OF_MANY_ROWS : MAX_TICKS;
  const [welcome, [keyframe, ...ticks]] = record(shape, 2 * length + 1);
  const viewer = new Viewer(connect);
  const { client } = viewer;
  const match = bind(client);
  viewer.socket.open();
  viewer.socket.say(welcome);
  const join = cpuMicros(() => (viewer.socket.say(...keyframe!), match.frame()));
  const play = () => {
    const sum = { receive: 0, state: 0, frame: 0, rows: 0 };
    let count = 0;
    for (; count < length && sum.receive + sum.state + sum.frame + sum.rows < MAX_MICROS; count++) {
      const messages = ticks.shift()!;
      sum.receive += cpuMicros(() => viewer.socket.say(...messages));
      sum.state += cpuMicros(() => match.state);
      for (let drawn = 0; drawn < 2; drawn++) {
        viewer.now += TICK_MS / 2;
        sum.frame += cpuMicros(() => match.frame()) / 2;
      }
      if (count % 10 === 0) sum.rows += cpuMicros(() => KINDS.map((kind) => client.rows(kind)));
      viewer.socket.sent.length = 0;
    }
    const mean = (micros: number, n = count) => Math.round((10 * micros) / n) / 10;
    const [receive_us, state_us, frame_us] = [sum.receive, sum.state, sum.frame].map((micros) => mean(micros));
    return { receive_us, state_us, frame_us, rows_us: mean(sum.rows, Math.ceil(count / 10)) };
  };
  play();
  const result = play();
  const { hashMismatches, decodeErrors } = client.stats();
  if (hashMismatches + decodeErrors > 0 || !match.state) throw new Error(`${name}: the client has refused a frame`);
  client.close();
  return { shape: name, ...result, join_us: join };
}

for (const name of names.length > 0 ? names : Object.keys(SHAPES)) console.log(JSON.stringify(measure(name)));
