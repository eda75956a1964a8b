// The examples of the manual.

import {
  bind, type Client, CommandError, connect, describeWait, invitation, type Place, Server, type TypedMatch,
} from './index.js';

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

export async function playInRoom(server: Server, askName: () => Promise<string>): Promise<Client> {
  const invited = invitation();
  const seat = await server.resume(); // after a reload
  if (seat && (!invited || invited === seat.matchId)) return connect(seat);
  const name = await askName();
  return connect(await (invited ? server.join({ match: invited, name }) : server.createRoom({ name })));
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

/** The types of game/structs/internal/sketch. */
interface Sketch {
  state: { players: { number: number; word?: string }[] };
  input: Record<string, never>;
  commands: {
    draw: { argument: { new: boolean; points: number[] }; reply: void };
    guess: { argument: { text: string }; reply: boolean };
  };
  messages: { solved: { name: string; word: string } };
  result: { winner: number };
}

export async function playSketch(toast: (text: string) => void): Promise<void> {
  type Game = Sketch;
  const match = bind<Game>(connect(await new Server(location.origin).enter()));
  match.subscribe((state) => console.log(state.players.find((p) => p.number === match.player)?.word));

  match.on('solved', ({ name, word }) => toast(`${name} guessed ${word}`));
  match.onResult(({ winner }) => toast(winner === match.player ? 'You win!' : 'You lose.'));
}

export async function enterSketch(url: string): Promise<TypedMatch<Sketch>> {
  type Game = Sketch;
  const server = new Server(url);
  const place = await server.enter({ game: 'sketch' });
  const match = bind<Game>(connect(place)); // Game is from the generated types
  return match;
}

export async function guess(match: TypedMatch<Sketch>, text: string): Promise<void> {
  try {
    const correct = await match.call('guess', { text });
    console.log(correct ? 'Correct!' : 'Try again.');
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    console.log(`${error.code}: ${error.message}`); // refused: you cannot guess now
  }
}

/** The commands of the tavern in cluster/example_services_test.go. */
interface Tavern extends Omit<Game, 'commands'> {
  commands: { buy: { argument: string; reply: { gemsLeft: number } } };
}

export async function buySword(match: TypedMatch<Tavern>): Promise<number> {
  const { gemsLeft } = await match.call('buy', 'sword');
  return gemsLeft;
}

/** The types of the islands in game/gametest/example_travel_test.go. */
interface Island {
  state: { name: string };
  input: Record<string, never>;
  commands: { sail: { argument: string; reply: void } };
  messages: { stranded: { reason: string } };
  result: unknown;
}

export async function playIslands(
  server: Server,
  button: HTMLButtonElement,
  showIsland: (name: string) => void,
  toast: (text: string) => void,
): Promise<void> {
  const place = await server.enter({ game: 'island', matchName: 'north' });
  const match = bind<Island>(connect(place)); // in JavaScript, omit <Island>
  match.subscribe((state) => showIsland(state.name));
  match.on('stranded', ({ reason }) => toast(reason));
  button.onclick = () => match.send('sail', 'south');
}

export async function waitForRoom(server: Server, show: (text: string) => void, signal: AbortSignal): Promise<Place> {
  const place = await server.enter({ onStatus: (s) => show(describeWait(s)), signal });
  return place;
}

export async function queueRanked(
  server: Server,
  askPlayer: (ms: number, over: AbortSignal) => Promise<boolean>,
  show: (text?: string) => void,
): Promise<void> {
  const place = await server.queue('ranked', {
    roles: ['healer', 'tank'],
    choices: { map: ['dust', 'mill'] },
    accept: (check, over) => askPlayer(check.leftMs, over),
  });
  await new Promise((ended) => connect(place).on('end', ended));
  const rating = await server.rating(place.matchId);
  show(rating.state === 'rated' ? `${rating.before} → ${rating.after}` : rating.text);
}

export async function buyPotion(server: Server): Promise<unknown> {
  const hero = await server.fetch('shop/potion', {});
  return hero;
}
