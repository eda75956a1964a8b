// The React hooks, rendered by React itself under StrictMode.
import assert from 'node:assert/strict';
import test from 'node:test';
import { act, createElement, StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { rowHash } from '../src/client/channel.js';
import { type AnyGame, type Client, type Options, Server } from '../src/index.js';
import { type MatchHandle, useHeldSeats, useMatch, useMessage, useRooms, useRoster } from '../src/react.js';
import { bye, frame, messages, roster, rosterChanges, tables, welcome } from './frames.js';
import { FakeSocket } from './rig.js';

// The component renders nothing, so React needs next to no DOM.
const quiet = { addEventListener() {}, removeEventListener() {} };
const page = { ...quiet, nodeType: 9 };
Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true, window: { HTMLIFrameElement: class {}, document: page } });

async function mount(enter: (o: { signal: AbortSignal }) => Promise<Options | Client>) {
  const view = { handle: undefined as unknown as MatchHandle<AnyGame>, heard: [] as unknown[], names: '' };
  function Game() {
    view.handle = useMatch(enter);
    useMessage(view.handle.match, 'hint', (h) => view.heard.push(h));
    view.names = useRoster(view.handle.match).map((member) => member.name).join();
    return null;
  }
  const root = createRoot({ ...quiet, nodeType: 1, tagName: 'DIV', ownerDocument: page } as unknown as Element);
  await act(async () => root.render(createElement(StrictMode, null, createElement(Game))));
  return { view, unmount: () => act(async () => root.unmount()) };
}

test('joins once under StrictMode, hears each message once, and keeps the seat on unmount', async () => {
  const sockets: FakeSocket[] = [];
  let entered = 0;
  const socket = (url: string) => sockets[sockets.push(new FakeSocket(url)) - 1]!;
  const { view, unmount } = await mount(async () => ({ url: 'ws://one/', token: `${++entered}`, log: false, socket }));
  await act(async () => {
    sockets[0]!.open();
    sockets[0]!.say(
      welcome({ player: 7, kinds: [{ name: 'state', fields: [{ name: '$input', bits: 1 }] }] }),
      frame({ tick: 1, keyframe: true, epoch: 1 }),
      messages([{ number: 1, text: '{"type":"hint","value":"g"}' }, { number: 2, kind: 1, text: '{"winner":7}' }]),
    );
  });
  const { player, status, result } = view.handle;
  assert.deepEqual([entered, sockets.length, player, status.phase], [1, 1, 7, 'playing']);
  assert.deepEqual([view.heard, result], [['g'], { winner: 7 }]);
  await act(async () => view.handle.rejoin());
  assert.deepEqual([entered, sockets.length, view.handle.result], [2, 2, undefined]);
  assert.ok(sockets[0]!.sent.some((m) => m.leave()));
  await unmount();
  assert.ok(sockets[1]!.closedWith !== undefined && !sockets[1]!.sent.some((m) => m.leave()));
});

test('renders again when only the roster changes', async () => {
  const socket = new FakeSocket('ws://one/');
  const place = { url: 'ws://one/', token: 't', log: false, socket: () => socket };
  const { view, unmount } = await mount(async () => place);
  await act(async () => {
    socket.open();
    socket.say(
      welcome({ kinds: [{ name: 'state', fields: [{ name: '$input', bits: 1 }] }] }),
      roster([{ number: 1, name: 'Guest' }]),
      frame({ tick: 1, keyframe: true, epoch: 1 }),
    );
  });
  assert.equal(view.names, 'Guest');
  await act(async () => socket.say(rosterChanges([{ number: 1, name: 'Ann' }, { number: 2, name: 'Bob' }], [])));
  assert.equal(view.names, 'Ann,Bob');
  await unmount();
});

test('has no result while the next round runs', async () => {
  const socket = new FakeSocket('ws://one/');
  const place = { url: 'ws://one/', token: 't', log: false, socket: () => socket };
  const { view, unmount } = await mount(async () => place);
  const kinds = [
    { name: 'state', fields: [{ name: '$input', bits: 1 }] },
    { name: 'overtime.match', fields: [{ name: 'state', bits: 32 }] },
  ];
  const phase = (tick: number, state: number) => {
    const hash = rowHash(0, tables(kinds)[1]!, Int32Array.of(state), new Int32Array()) >>> 0;
    return frame({ tick, keyframe: true, epoch: 1, hash, rows: [0, 3], small: [1, state] });
  };
  const resultAfter = async (...sent: ArrayBuffer[]) => {
    await act(async () => socket.say(...sent));
    return view.handle.result;
  };
  await act(async () => socket.open());
  const won = messages([{ number: 1, kind: 1, text: '{"winner":7}' }]);
  assert.deepEqual(await resultAfter(welcome({ kinds }), phase(1, 2), won, phase(2, 2)), { winner: 7 });
  assert.equal(await resultAfter(phase(3, 1)), undefined);
  assert.equal(await resultAfter(phase(4, 2)), undefined);
  await unmount();
});

test('says why no place was found', async () => {
  const { view, unmount } = await mount(() => Promise.reject(new Error('the server is full')));
  assert.deepEqual([view.handle.status.text, view.handle.status.next], ['the server is full', 'join']);
  await unmount();
});

test('returns to the seat after it has given up, without entering again', async () => {
  const sockets: FakeSocket[] = [];
  let entered = 0;
  const socket = (url: string) => sockets[sockets.push(new FakeSocket(url)) - 1]!;
  const place = { url: 'ws://one/', token: 't', matchId: 'room', log: false, giveUpMs: -1, socket };
  const { view, unmount } = await mount(async () => (entered++, place));
  const admit = () => act(async () => {
    const kinds = [{ name: 'state', fields: [{ name: '$input', bits: 1 }] }];
    sockets.at(-1)!.open();
    sockets.at(-1)!.say(welcome({ player: 7, kinds, resume: 'again' }), frame({ tick: 1, keyframe: true, epoch: 1 }));
  });
  await admit();
  await act(async () => view.handle.reconnect());
  assert.equal(sockets.length, 1);
  await act(async () => sockets[0]!.lose());
  const { status, reconnect } = view.handle;
  assert.deepEqual([status.phase, status.canReconnect], ['ended', true]);
  await act(async () => [reconnect(), reconnect()]);
  await admit();
  assert.deepEqual([entered, sockets.length, sockets[1]!.hello()!.resume()], [1, 2, 'again']);
  assert.deepEqual([view.handle.status.phase, view.handle.player, view.handle.place], ['playing', 7, place]);
  await unmount();
  assert.ok(sockets[1]!.closedWith !== undefined && !sockets[1]!.sent.some((m) => m.leave()));
});

test('lists the held seats once the server answers, and until they are gone', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  Object.assign(globalThis, { document: page });
  t.after(() => Reflect.deleteProperty(globalThis, 'document'));
  let held: object[] | undefined;
  const matches = t.mock.fn(async () => held ?? Promise.reject(new Error('down')));
  const server = { matches } as unknown as Server;
  let seats: readonly object[] = [];
  function Start() {
    seats = useHeldSeats(server);
    return null;
  }
  const root = createRoot({ ...quiet, nodeType: 1, tagName: 'DIV', ownerDocument: page } as unknown as Element);
  await act(async () => root.render(createElement(StrictMode, null, createElement(Start))));
  matches.mock.resetCalls();
  for (held of [[{ match: 'room' }], [], []]) {
    await act(async () => t.mock.timers.tick(5000));
    assert.deepEqual(seats, held);
  }
  assert.equal(matches.mock.callCount(), 2);
  await act(async () => root.unmount());
});

test('follows the rooms of the latest query, until it is unmounted', async () => {
  let requests = 0;
  const fetch = async (url: string) => {
    requests++;
    return Response.json({ rooms: [{ listing: JSON.parse(new URL(url).searchParams.get('listing')!) }] });
  };
  const server = new Server('http://one', { fetch });
  const shown: string[] = [];
  function Browser({ phase }: { phase: string }) {
    const page = useRooms<{ phase: string }>(server, { listing: { phase } });
    shown.push(`${phase}: ${page?.rooms[0]?.listing?.phase}`);
    return null;
  }
  const root = createRoot({ ...quiet, nodeType: 1, tagName: 'DIV', ownerDocument: page } as unknown as Element);
  for (const phase of ['lobby', 'lobby', 'play']) {
    await act(async () => root.render(createElement(StrictMode, null, createElement(Browser, { phase }))));
    while (shown.at(-1) !== `${phase}: ${phase}`) await act(() => new Promise(setImmediate));
  }
  await act(async () => root.unmount());
  assert.deepEqual([...new Set(shown)], ['lobby: undefined', 'lobby: lobby', 'play: undefined', 'play: play']);
  assert.equal(requests, 2);
});

test('takes the client of a replay, and closes it on unmount', async () => {
  const server = new Server('http://one', { fetch: async () => Response.json({ live: true }) });
  const { view, unmount } = await mount(async () => server.replay('token'));
  const { client } = view.handle.match!;
  if (!client.status.text) await act(() => new Promise((told) => client.on('status', told)));
  assert.deepEqual([view.handle.status.next, view.handle.match!.replay?.live], ['wait', true]);
  await unmount();
  assert.equal(client.phase, 'ended');
});

test('aborts the search for a place on unmount', async () => {
  const signals: AbortSignal[] = [];
  const { unmount } = await mount(({ signal }) => new Promise(() => signals.push(signal)));
  assert.deepEqual(signals.map((s) => s.aborted), [false]);
  await unmount();
  assert.ok(signals[0]!.aborted);
});

test('shows the match of another game after a transfer', async () => {
  const sockets: FakeSocket[] = [];
  const socket = (url: string) => sockets[sockets.push(new FakeSocket(url)) - 1]!;
  const { view, unmount } = await mount(async () => ({ url: 'ws://one/', token: 't', log: false, socket }));
  const kinds = [{ name: 'state', fields: [{ name: '$input', bits: 1 }] }];
  const seen: unknown[] = [];
  for (const game of ['town', 'dungeon', 'town']) {
    await act(async () => {
      if (seen.length > 0) {
        sockets.at(-1)!.say(bye(4014, '', game, game, 'token'));
        sockets.at(-1)!.lose(4014);
      }
      sockets.at(-1)!.open();
      sockets.at(-1)!.say(welcome({ match: game, game, kinds }), frame({ tick: 1, keyframe: true, epoch: 1 }));
    });
    await act(async () => sockets.at(-1)!.say(messages([{ number: 1, text: `{"type":"hint","value":"${game}"}` }])));
    assert.equal(view.handle.game, game);
    seen.push(view.handle.match);
  }
  assert.deepEqual([view.heard, seen[0] === seen[1], seen[0] === seen[2]], [['town', 'dungeon', 'town'], false, true]);
  await unmount();
});

/** A hook whose deps are a room, and the rooms that it has rendered with the player's number there. */
async function rooms(named: boolean) {
  const sockets: FakeSocket[] = [];
  const socket = (url: string) => sockets[sockets.push(new FakeSocket(url)) - 1]!;
  const renders = new Set<string>();
  const view = { handle: undefined as unknown as MatchHandle<AnyGame> };
  function Game({ room }: { room: string }) {
    const name = named && room !== 'quick' && { matchName: room };
    const place = { url: `ws://${room}/`, token: room, log: false, socket, ...name };
    view.handle = useMatch(() => (room === 'shut' ? Promise.reject(new Error('friends only')) : place), [room]);
    if (view.handle.player) renders.add(`${room} ${view.handle.match!.client.welcome!.match}`);
    return null;
  }
  const root = createRoot({ ...quiet, nodeType: 1, tagName: 'DIV', ownerDocument: page } as unknown as Element);
  const kinds = [{ name: 'state', fields: [{ name: '$input', bits: 1 }] }];
  return {
    sockets, renders, view,
    show: (room: string) =>
      act(async () => root.render(createElement(StrictMode, null, createElement(Game, { room })))),
    /** Answers the hellos of all sockets, until no more come. Returns the rooms whose seats were given up. */
    serve: async () => {
      for (let i = 0; i < sockets.length; i++) {
        const s = sockets[i]!;
        if (s.closedWith !== undefined || s.sent.some((m) => m.ping())) continue;
        const match = new URL(s.url).host;
        await act(async () => {
          if (!s.hello()) s.open();
          s.say(welcome({ match, kinds, resume: match }), frame({ tick: 1, keyframe: true, epoch: 1 }));
          await new Promise((done) => setTimeout(done, 30));
        });
      }
      return sockets.filter((s) => s.sent.some((m) => m.leave())).map((s) => new URL(s.url).host);
    },
    unmount: () => act(async () => root.unmount()),
  };
}

for (const [named, left] of [[true, ['a', 'b']], [false, []]] as const) {
  test(`of quick changes the last one wins, ${named ? 'by name' : 'and other seats are kept'}`, async () => {
    const h = await rooms(named);
    await h.show('a');
    await h.serve();
    await h.show('b');
    h.sockets.at(-1)!.open();
    await h.show('c');
    await h.show('d');
    assert.equal(h.sockets.length, 2, 'two hellos are under way at once');
    assert.deepEqual(await h.serve(), left);
    assert.deepEqual([[...h.renders], h.view.handle.status.phase], [['a a', 'd d'], 'playing']);
    await h.unmount();
  });
}

test('a named seat is kept if the last of quick changes has no name', async () => {
  const h = await rooms(true);
  await h.show('a');
  await h.serve();
  await h.show('b');
  await h.show('quick');
  assert.deepEqual([await h.serve(), [...h.renders]], [[], ['a a', 'quick quick']]);
  await h.unmount();
});

test('a refused player keeps their seat, and the status has the text', async () => {
  const h = await rooms(true);
  await h.show('a');
  await h.serve();
  await h.show('shut');
  assert.deepEqual([await h.serve(), h.view.handle.status.text], [[], 'friends only']);
  await h.show('a');
  assert.deepEqual([await h.serve(), h.view.handle.status.phase], [[], 'playing']);
  await h.unmount();
});

test('unmounting closes a connection that has no answer yet', async () => {
  const h = await rooms(true);
  await h.show('a');
  h.sockets[0]!.open();
  await h.show('b');
  await h.unmount();
  await h.serve();
  assert.deepEqual(h.sockets.map((s) => s.closedWith !== undefined), [true]);
});
