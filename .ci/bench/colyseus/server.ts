// The game of ../subject/world.go on Colyseus.
//
//   bun server.ts PLAYERS MONSTERS OBJECTS
//
// It prints its port when it is ready, and runs until its standard input is closed.
import type { AddressInfo } from 'node:net';
import { type Client, Room, Server } from '@colyseus/core';
import { Encoder, schema, t } from '@colyseus/schema';
import { WebSocketTransport } from '@colyseus/ws-transport';

const hz = 30;
const side = 1 << 16;
const [players = 0, monsters = 0, objects = 0] = process.argv.slice(2).map(Number);

const Hero = schema({ x: t.uint16(), y: t.uint16(), angle: t.uint8(), hp: t.uint8() }, 'Hero');
const Monster = schema({ x: t.uint16(), y: t.uint16(), hp: t.uint8() }, 'Monster');
const Thing = schema({ x: t.uint16(), y: t.uint16(), kind: t.uint8(), hp: t.uint8() }, 'Thing');
const World = schema({ players: t.map(Hero), monsters: t.array(Monster), objects: t.array(Thing) }, 'World');
Encoder.BUFFER_SIZE = 8192 + 40 * (monsters + objects); // a whole state fits

/** A part of the state, with the velocity that players do not get. */
interface Mover<T> {
  shown: T;
  dx: number;
  dy: number;
}

const random = (n: number) => (Math.random() * n) | 0;
const anywhere = () => ({ x: random(side), y: random(side), hp: 100 });

function move({ shown, dx, dy }: Mover<{ x: number; y: number }>) {
  shown.x = (shown.x + dx) & (side - 1);
  shown.y = (shown.y + dy) & (side - 1);
}

class Match extends Room {
  override state = new World();
  override maxClients = players;
  override patchRate = 1000 / hz;
  heroes = new Map<string, Mover<InstanceType<typeof Hero>>>();
  monsters: Mover<InstanceType<typeof Monster>>[] = [];

  override messages = {
    i: (client: Client, [x, y]: [number, number]) => {
      const hero = this.heroes.get(client.sessionId);
      if (!hero || (x === 0 && y === 0)) return;
      hero.dx = x;
      hero.dy = y;
      hero.shown.angle = x & 0xff;
    },
  };

  override onCreate() {
    for (let i = 0; i < objects; i++) this.state.objects.push(new Thing({ ...anywhere(), kind: random(8) }));
    for (let i = 0; i < monsters; i++) {
      const shown = new Monster(anywhere());
      this.state.monsters.push(shown);
      this.monsters.push({ shown, dx: 20, dy: 20 });
    }
    this.setFixedTimestep(({ tick }) => this.step(tick), hz);
  }

  step(tick: number) {
    if (objects > 0 && tick % hz === 0) this.state.objects[random(objects)]!.hp--;
    for (const hero of this.heroes.values()) move(hero);
    for (const monster of this.monsters) {
      if (random(hz) === 0) {
        monster.dx = random(101) - 50;
        monster.dy = random(101) - 50;
      }
      move(monster);
    }
  }

  override onJoin(client: Client) {
    const shown = new Hero({ ...anywhere(), angle: 0 });
    this.state.players.set(client.sessionId, shown);
    this.heroes.set(client.sessionId, { shown, dx: 100, dy: 60 });
  }

  override onLeave(client: Client) {
    this.state.players.delete(client.sessionId);
    this.heroes.delete(client.sessionId);
  }
}

const transport = new WebSocketTransport();
const server = new Server({ greet: false, transport });
server.define('world', Match);
await server.listen(0, '127.0.0.1');
console.log(String((transport.server!.address() as AddressInfo).port));
process.stdin.on('end', () => process.exit()).resume();
