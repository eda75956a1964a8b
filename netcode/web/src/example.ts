// The examples of the README.

import { bind, connect, Server } from './index.js';

/** The keys or the touch stick of a page; x and y go from -1 to 1. */
export interface Stick {
  x: number;
  y: number;
}

/** What a page draws on. */
export interface Screen {
  clear(): void;
  drawPlayer(x: number, y: number): void;
  showStatus(text: string): void;
}

/** The part of the starter game's types that is used here. "overtime types" generates them. */
interface Game {
  state: { players: { x: number; y: number }[] };
  input: Stick;
  commands: Record<string, never>;
  messages: Record<string, never>;
  result: { winner: number };
}

export async function playStarter(stick: Stick, screen: Screen): Promise<void> {
  const server = new Server(location.origin);
  const place = await server.enter(); // after a reload, this returns the same seat
  const match = bind<Game>(connect(place));

  match.client.on('status', (status) => screen.showStatus(status.text));
  match.input(() => ({ x: stick.x, y: stick.y }));

  requestAnimationFrame(function draw() {
    screen.clear();
    for (const player of match.frame()?.players ?? []) {
      screen.drawPlayer(player.x, player.y);
    }
    requestAnimationFrame(draw);
  });
}

export async function playTag(stick: Stick, screen: Screen): Promise<void> {
  const server = new Server(location.origin);
  const client = connect(await server.enter({ game: 'tag' }));

  client.controls(() => ({ axes: [stick.x * 32767, stick.y * 32767] }));

  requestAnimationFrame(function draw() {
    screen.clear();
    for (const player of client.each('player', client.moment())) {
      screen.drawPlayer(player.x ?? 0, player.y ?? 0);
    }
    requestAnimationFrame(draw);
  });
}

type Town = Game;

interface Dungeon extends Omit<Game, 'state' | 'input'> {
  state: { heroes: { x: number }[] };
  input: { run: number };
}

export async function playTownAndDungeon(stick: Stick, screen: Screen): Promise<void> {
  const server = new Server(location.origin);
  const client = connect(await server.enter({ game: 'town', matchName: 'harbor', rejoin: ['dungeon'] }));
  const town = bind<Town>(client, 'town');
  const dungeon = bind<Dungeon>(client, 'dungeon');

  client.on('moved', ({ game }) => screen.showStatus(`Entering the ${game}`));
  town.input(() => ({ x: stick.x, y: stick.y }));
  dungeon.input(() => ({ run: stick.x }));

  requestAnimationFrame(function draw() {
    screen.clear();
    for (const player of town.frame()?.players ?? []) screen.drawPlayer(player.x, player.y);
    for (const hero of dungeon.frame()?.heroes ?? []) screen.drawPlayer(hero.x, 0);
    requestAnimationFrame(draw);
  });
}
