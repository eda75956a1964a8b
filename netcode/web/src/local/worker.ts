// The Web Worker that runs a page's local matches. It passes messages between the page, the module and the storage.

import type { Loaded, Open, Opened, ToPage, ToWorker } from './messages.js';
import { download, type Game, type RunningMatch, type Send } from './module.js';
import { GameStorage } from './storage.js';

const describe = (err: unknown): string => (err instanceof Error ? err.message : String(err));
const tellPage = (loaded: Loaded): void => postMessage(loaded);
const crashed = (err: unknown): void => tellPage({ error: `the local match has failed: ${describe(err)}` });

const downloaded = download((share) => tellPage({ share }), crashed);
downloaded.then(() => tellPage({}), (err) => tellPage({ error: `cannot load the local game: ${describe(err)}` }));

let started: Promise<Game> | undefined;
onmessage = ({ data, ports }: MessageEvent<Open>) => {
  started ??= downloaded.then((start) => start());
  started.then((game) => open(game, data, ports[0]!)).catch(crashed);
};

async function open(game: Game, order: Open, port: MessagePort): Promise<void> {
  const post = (message: ToPage, ...transfer: ArrayBuffer[]): void => port.postMessage(message, transfer);
  const storage = new GameStorage(game.storage, (trouble) => post({ type: 'trouble', trouble }));
  const sockets = new Map<number, Send>();
  const answers = new Map<number, (text: string, failed: boolean) => void>();
  let calls = 0;

  function receive(match: RunningMatch, m: ToWorker): void {
    switch (m.type) {
      case 'enter': {
        const { token, error } = match.enter(m.player);
        return post({ type: 'reply', n: m.n, value: token, error });
      }
      case 'hold':
        return match.hold(m.on);
      case 'dial':
        return dial(match, m.n);
      case 'send':
        return sockets.get(m.n)?.(m.data);
      case 'hang up':
        return sockets.get(m.n)?.();
      case 'answer':
        answers.get(m.n)?.(m.text, m.failed);
        return void answers.delete(m.n);
      case 'close':
        port.onmessage = null;
        return match.close(() => void storage.close().then(() => post({ type: 'reply', n: m.n })));
    }
  }

  function dial(match: RunningMatch, n: number): void {
    let isOpen = true; // the module runs its other goroutines before it returns
    const send = match.dial(({ buffer }) => post({ type: 'received', n, data: buffer }, buffer), (code, reason) => {
      isOpen = false;
      sockets.delete(n);
      post({ type: 'closed', n, code, reason });
    });
    if (isOpen) sockets.set(n, send);
  }

  const stored = await storage.open();
  let match: RunningMatch;
  try {
    match = await new Promise((opened, failed) => game.open({
      options: order.options, services: order.services.join(' '), stored, opened, failed,
      store: (changes) => storage.write(changes),
      call(service, request, answer) {
        answers.set(++calls, answer);
        post({ type: 'call', n: calls, service, request });
      },
    }));
  } catch (err) {
    await storage.close();
    return post({ type: 'reply', n: 0, error: describe(err) });
  }
  match.hold(order.held);
  port.onmessage = ({ data }: MessageEvent<ToWorker>) => receive(match, data);
  if (match.unloadable) {
    console.warn(`overtime: the stored match is set aside: ${match.unloadable}`);
    const text = 'this version of the game cannot continue your last match, so a new one has begun';
    post({ type: 'trouble', trouble: { kind: 'unloadable', text } });
  }
  const { id: matchId, continued, players, map } = match;
  post({ type: 'reply', n: 0, value: { matchId, continued, players: JSON.parse(players), map } satisfies Opened });
}
