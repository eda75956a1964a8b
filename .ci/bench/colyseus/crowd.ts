// The crowd of ../subject/world.go on Colyseus. Each player's StateView has the 5 × 5 cells around them, and is updated
// only when somebody enters another cell.
//
//   bun crowd.ts PLAYERS MONSTERS
//
// It prints its port when it is ready, and runs until its standard input is closed.
import type { AddressInfo } from 'node:net';
import { type Client, Room, Server } from '@colyseus/core';
import { Encoder, schema, StateView, t } from '@colyseus/schema';
import { WebSocketTransport } from '@colyseus/ws-transport';

const hz = 30;
const side = 1 << 16;
const cellBits = 12;
const reach = 2; // cells
const [players = 0, monsters = 0] = process.argv.slice(2).map(Number);

const Hero = schema({ x: t.uint16(), y: t.uint16(), angle: t.uint8(), hp: t.uint8() }, 'Hero');
const Monster = schema({ x: t.uint16(), y: t.uint16(), hp: t.uint8() }, 'Monster');
const World = schema({ players: t.map(Hero).view(), monsters: t.map(Monster).view() }, 'World');
Encoder.BUFFER_SIZE = 1 << 20; // the views of all players fit

/** A part of the state, with the velocity and the cell that players do not get. */
interface Mover<T = InstanceType<typeof Hero> | InstanceType<typeof Monster>> {
  shown: T;
  dx: number;
  dy: number;
  column: number;
  row: number;
}

interface Viewer extends Mover<InstanceType<typeof Hero>> {
  view: StateView;
  seen: Set<Mover>;
}

const random = (n: number) => (Math.random() * n) | 0;
const anywhere = () => ({ x: random(side), y: random(side), hp: 100 });

function moverOf<T extends { x: number; y: number }>(shown: T, dx: number, dy: number): Mover<T> {
  return { shown, dx, dy, column: shown.x >> cellBits, row: shown.y >> cellBits };
}

/** Returns whether it has entered another cell. */
function move(it: Mover): boolean {
  const x = (it.shown.x + it.dx) & (side - 1);
  const y = (it.shown.y + it.dy) & (side - 1);
  it.shown.x = x;
  it.shown.y = y;
  if (x >> cellBits === it.column && y >> cellBits === it.row) return false;
  it.column = x >> cellBits;
  it.row = y >> cellBits;
  return true;
}

function look(hero: Viewer, it: Mover) {
  const near = Math.abs(hero.column - it.column) <= reach && Math.abs(hero.row - it.row) <= reach;
  if (near === hero.seen.has(it)) return;
  if (near) {
    hero.seen.add(it);
    hero.view.add(it.shown);
  } else {
    hero.seen.delete(it);
    hero.view.remove(it.shown);
  }
}

class Match extends Room {
  override state = new World();
  override maxClients = players;
  override patchRate = 1000 / hz;
  heroes = new Map<string, Viewer>();
  monsters: Mover[] = [];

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
    for (let i = 0; i < monsters; i++) {
      const shown = new Monster(anywhere());
      this.state.monsters.set(String(i), shown);
      this.monsters.push(moverOf(shown, 20, 20));
    }
    this.setFixedTimestep(() => this.step(), hz);
  }

  step() {
    for (const monster of this.monsters) {
      if (random(hz) === 0) {
        monster.dx = random(101) - 50;
        monster.dy = random(101) - 50;
      }
      if (move(monster)) this.show(monster);
    }
    for (const hero of this.heroes.values()) if (move(hero)) this.place(hero);
  }

  show(it: Mover) {
    for (const hero of this.heroes.values()) look(hero, it);
  }

  place(hero: Viewer) {
    this.show(hero);
    for (const monster of this.monsters) look(hero, monster);
    for (const other of this.heroes.values()) look(hero, other);
  }

  override onJoin(client: Client) {
    const shown = new Hero({ ...anywhere(), angle: 0 });
    client.view = new StateView();
    const hero = { ...moverOf(shown, 100, 60), view: client.view, seen: new Set<Mover>() };
    this.state.players.set(client.sessionId, shown);
    this.heroes.set(client.sessionId, hero);
    this.place(hero);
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
