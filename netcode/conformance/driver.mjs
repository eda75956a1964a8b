// The driver with which overtime conformance tests the TypeScript client, as it is bundled for browsers.
// It uses the package ws of netcode/web, because the built-in WebSocket cannot be given a certificate to trust.

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { bind, connect, Server } from '../web/dist/overtime.js';

const WebSocket = createRequire(new URL('../web/', import.meta.url))('ws');
const task = JSON.parse(process.env.CONFORMANCE_TASK);
const emit = (event, fields) => console.log(JSON.stringify({ event, ...fields }));

const drawing = ['interpolation', 'prediction', 'row-events', 'clock'];
const others = ['state', 'large-states', 'versions', 'redundancy', 'transfers', 'rejoin', 'shots', 'lost', 'line'];
others.push('pending', 'fallback', 'unicode', 'last-commands', 'refusals', 'rename', 'large-payloads');
emit('ready', { features: [...drawing, ...others] });

const clientVersion = task.client_version;
const cancel = new AbortController();
const onStatus = (s) => {
  emit('waiting', { value: s.position });
  if (s.position === 99) cancel.abort();
};
const asked = { game: 'drill', matchName: task.match_name, rejoin: task.rejoin, onStatus, signal: cancel.signal };
const file = (key) => `${task.folder}/${encodeURIComponent(key)}`;
const files = task.folder && {
  getItem: (key) => (existsSync(file(key)) ? readFileSync(file(key), 'utf8') : null),
  setItem: (key, value) => writeFileSync(file(key), value),
  removeItem: (key) => rmSync(file(key), { force: true }),
};
const guest = task.guest && { getItem: (key) => (key.includes('.player ') ? `{"token":"${task.guest}"}` : null) };
const server = task.server && new Server(task.server, { clientVersion, players: files ?? guest });

async function findPlace() {
  for (let i = 0; i < task.unused; i++) await server.quickplay(asked);
  if (task.match_id) return server.join({ match: task.match_id, onStatus });
  return task.queue ? server.queue(task.queue, { onStatus }) : server.enter(asked);
}

const enter = () => findPlace().catch((error) => {
  if (cancel.signal.aborted) emit('cancelled');
  emit('status', { phase: 'ended', text: error.message, outdated: error.outdated });
  return new Promise(() => {});
});
const place = task.server ? await enter() : { ...task, clientVersion };
const tls = task.ca ? { ca: readFileSync(task.ca) } : {};
const match = connect({ ...place, log: false, socket: (url, protocol) => new WebSocket(url, protocol, tls) });

/** The rows that list returns for each kind, in the form that the suite reads. */
function rows(list) {
  return (match.welcome?.kinds ?? []).flatMap((kind) =>
    list(kind.name).map((row) => ({
      id: row.id,
      kind: kind.name,
      values: kind.fields.map((f) => (f.text ? match.text(row[f.name]) : row[f.name])),
    })),
  );
}

const newest = () => rows((kind) => match.state.each(kind));

match.controls(() => ({ axes: [16384, -32767, 1, -2], buttons: 0x8001 }));
match.on('welcome', (w) => emit('welcome', { player: w.player, game_version: w.gameVersion, match_id: w.match }));
match.on('tick', (view) => emit('frame', { tick: view.tick, rows: rows((kind) => view.each(kind)) }));
match.on('moved', ({ matchId, game }) => {
  emit('moved', { match_id: matchId, game, rows: match.state.each('runner').map(({ id }) => ({ id })) });
});
match.on('roster', (members) => emit('roster', { members }));
match.on('status', ({ phase, code, text, outdated }) => emit('status', { phase, code, text, outdated }));
match.on('message', ({ kind, data }) => {
  const text = new TextDecoder().decode(data);
  emit('message', { kind, text, rows: task.feature === 'state' ? newest() : undefined });
  if (text.startsWith('command ')) match.command(text.slice('command '.length));
  else if (text.startsWith('rename ')) void server.enter({ ...asked, name: text.slice('rename '.length) });
  else if (text === 'leave') match.leave();
});

if (task.unused) match.on('welcome', () => server.quickplay(asked));
if (task.feature === 'fallback') {
  const tell = (call) => call.then(() => emit('answered'), (error) => emit('answered', { text: error.message }));
  match.on('welcome', async (w) => {
    await tell(server.report(w.match, 1, 'cheating'));
    await tell(server.replayLink(w.match));
  });
}
if (task.feature === 'unicode') {
  const typed = bind(match);
  match.on('welcome', async () => {
    for (const codes of task.texts.splice(0)) {
      const reply = typed.call('say', { text: String.fromCodePoint(...codes) });
      emit('reply', { text: await reply.catch((error) => error.message) });
    }
  });
}
if (['row-events', 'transfers'].includes(task.feature)) {
  match.onAdd('runner', (_row, id) => emit('added', { id }));
  match.onChange('runner', (_row, _before, id) => emit('changed', { id }));
  match.onRemove('runner', (_row, id) => emit('removed', { id }));
}
if (['prediction', 'clock'].includes(task.feature)) {
  await match.predict('runner', {
    mine: (row) => row.number === match.player,
    step: (row, _before, { axes }, time) => {
      const x = row.x + Math.trunc((axes[0] * 60) / 32767);
      if (time) emit('step', { value: x, time });
      return { x };
    },
  });
}
if (task.feature === 'state') {
  const emitState = () => emit('state', { rows: newest() });
  match.on('status', emitState);
  match.onChange('ledger', emitState);
  match.onAdd('bag', emitState);
  setInterval(emitState, 50);
}
if (task.feature === 'clock') setInterval(() => emit('time', { time: match.now() }), 1000 / 60);
if (drawing.includes(task.feature)) {
  setInterval(() => emit('draw', { rows: rows((kind) => match.rows(kind)) }), 1000 / 60);
}
if (task.feature === 'shots') {
  let controls = {};
  let shoots = false;
  match.controls(() => controls);
  match.on('message', () => (shoots = true));
  setInterval(() => {
    const aim = Math.round(match.rows('runner')[0]?.x ?? 0) % 30000;
    controls = { axes: [aim], buttons: Number(shoots) };
    if (shoots) emit('shot', { value: aim });
    shoots = false;
  }, 1000 / task.fps);
}
