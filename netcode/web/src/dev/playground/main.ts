// The playground of overtime dev: one person plays all seats of a match, and sees what each of them knows.

import { call, type Refusal } from './api.js';
import { type Description, Game } from './game.js';
import { Setup } from './setup.js';
import { byId, text } from './shared.js';
import { type Sitting, STORED, Table } from './table.js';

const POLL_MS = 200;
const DRAW_MS = 100;
/** Drawing takes at most one part in so many of the time, which leaves the rest to the clients. */
const DRAW_SHARE = 4;
const RETRY_MS = 1000;

const setup = new Setup();
let table: Table | undefined;
/** The build whose types the page has. */
let build: number | undefined;

const sleep = (ms: number) => new Promise((done) => setTimeout(done, ms));

/** Returns a handler that runs an action, and shows why it has failed. */
const acting = (action: () => Promise<void> | undefined) => async (e?: Event) => {
  e?.preventDefault();
  text(byId('refusal'), '');
  await action()?.catch((err: Error) => text(byId('refusal'), err.message));
};

async function loadGames(chosen?: string): Promise<Game[]> {
  const games = (await call<Description[]>('GET', 'games')).map((about) => new Game(about));
  setup.show(games, chosen);
  return games;
}

async function newMatch(): Promise<void> {
  const { game } = setup;
  const [sitting, players, spectators] = await setup.create();
  table?.close();
  const next = (table = new Table(sitting, game, setup.optionsFor));
  await next.add(false, players);
  await next.add(true, spectators);
}

/** Goes back to the tab's match if that still runs, or else starts one. */
async function open(): Promise<void> {
  const sitting = JSON.parse(sessionStorage.getItem(STORED) ?? 'null') as Sitting | null;
  const game = (await loadGames(sitting?.game)).find((g) => g.about.name === sitting?.game);
  const earlier = sitting && game && new Table(sitting, game, setup.optionsFor);
  const runs = earlier && (await earlier.poll().then(() => !earlier.ended, () => false));
  void acting(runs ? () => (table = earlier).seatAll() : newMatch)();
}

async function poll(): Promise<void> {
  const polled = table;
  await polled?.poll();
  const version = polled?.match?.game_version;
  if (!polled || version === build) return;
  build = version;
  const learn = (games: Game[]) => {
    const game = games.find((g) => g.about.name === table?.game.about.name);
    if (game && build === version) table?.learn(game);
  };
  loadGames().then(learn, () => (build = undefined)); // it reads the source, for which the state must not wait
}

async function follow(): Promise<never> {
  for (let opened = false, failures = 0; ; ) {
    try {
      await (opened ? poll() : open());
      opened = true;
      failures = 0;
      text(byId('trouble'), '');
    } catch (err) {
      const isGone = (err as Refusal).status === 404;
      // One request may fail while the match moves to a new build.
      if (++failures > 1 || !opened) text(byId('trouble'), isGone ? 'The match is gone.' : (err as Error).message);
    }
    await sleep(failures > 0 ? RETRY_MS : POLL_MS);
  }
}

function draw(): void {
  const began = performance.now();
  table?.draw();
  text(byId('pause'), table?.match?.paused ? 'Resume' : 'Pause');
  byId<HTMLButtonElement>('skip').disabled = !table?.timers.running || !!table.match?.paused;
  byId<HTMLFieldSetElement>('running').disabled = !table || table.ended;
  setTimeout(draw, Math.max(DRAW_MS, DRAW_SHARE * (performance.now() - began)));
}

/** Shows the errors that the game's own pages have in their bar. Unlike those, this page never has to reload. */
function listen(): void {
  const socket = new WebSocket(`${location.origin.replace('http', 'ws')}/_dev/news`);
  socket.onmessage = (e) => text(byId('news'), (JSON.parse(e.data as string) as { text: string }).text);
  socket.onclose = () => setTimeout(listen, RETRY_MS);
}

byId('setup').onsubmit = acting(newMatch);
byId('add-player').onclick = acting(() => table?.add(false));
byId('add-spectator').onclick = acting(() => table?.add(true));
byId('pause').onclick = acting(() => table?.pause());
byId('skip').onclick = acting(() => table?.timers.skip());
void follow();
draw();
listen();
