// Plays server.ts with the client of Colyseus and the bot of ../../wilds, which answers each frame with an input. It
// takes the arguments of ../../subject, and prints what that would.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@colyseus/sdk';
import type { Bot } from 'overtime/game';
import { bot } from '../../wilds/players.ts';
import type { Input, Match, Point } from '../../wilds/state.ts';
import { rand } from './rand.ts';
import * as shown from './state.ts';

const load = JSON.parse(process.argv[3]!) as { Target: string; Matches: number; Players: number; Warmup: number };
const count = load.Matches * load.Players;
let frames = 0;

function fail(problem: string): never {
  console.error(problem);
  process.exit(1);
}

const inTiles = ({ x, y }: Point): Point => ({ x: x / 100, y: y / 100 });

/** Returns the id of the room. */
async function join(): Promise<string> {
  const room = await new Client(`ws://${load.Target}`).joinOrCreate('world', {}, shown.World);
  const input = room.input({ type: shown.Input });
  const b = { player: 0, tick: 0, rand, input: (next: Input) => void Object.assign(input.data, next) };
  room.onMessage('number', (number: number) => (b.player = number));
  room.onMessage('rail', () => {});
  room.onDrop(() => fail('a player was disconnected'));
  room.onLeave(() => fail('a player was disconnected'));
  room.onStateChange((state: InstanceType<typeof shown.World>) => {
    const players = Array.from(state.players?.values() ?? [], (p) => ({ number: p.number, ...inTiles(p) }));
    if (b.tick > 30 && !players.some((p) => p.number === b.player)) fail('a player is not in their own view');
    bot({ players, monsters: Array.from(state.monsters?.values() ?? [], inTiles) } as Match, b as unknown as Bot);
    input.send();
    b.tick++;
    frames++;
  });
  return room.roomId;
}

/** Reads the kernel's counters that ../../subject/traffic.go reads. */
function read(): Record<'at' | 'frames' | 'packets' | 'received', number> {
  const sockets = execFileSync('ss', ['-tinH', 'dst', load.Target], { encoding: 'utf8' });
  const sum = (counter: RegExp): number => sockets.matchAll(counter).reduce((total, [, n]) => total + Number(n), 0);
  return { at: performance.now(), frames, packets: sum(/ segs_in:(\d+)/g), received: sum(/ bytes_received:(\d+)/g) };
}

const rooms = new Set<string>();
for (let i = 0; i < count; i++) rooms.add(await join());
if (rooms.size !== load.Matches) fail(`the players are in ${rooms.size} rooms, not in ${load.Matches}`);
await sleep(load.Warmup / 1e6);
const first = read();
console.log('ready');
await once(process.stdin.resume(), 'end');
const last = read();
const rate = (name: keyof typeof last): number => (1000 * (last[name] - first[name])) / (last.at - first.at) / count;
console.log(JSON.stringify({ frames: rate('frames'), packets: rate('packets'), received: rate('received') }));
process.exit();
