// The steps of the script run that are easier in JavaScript. They work on files in the current folder.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import { dirname, parse, resolve } from 'node:path';
import { text } from 'node:stream/consumers';

const HZ = Number(process.env.HZ ?? 30);
const TICK = 1000 / HZ;
// State frames for which the clients move on without news.
const EXTRAPOLATE = Number(process.env.EXTRAPOLATE ?? Math.max(3, Math.floor(HZ / 10)));
const PLAIN = Boolean(process.env.PLAIN);
const CLIENTS = ['go', 'node', 'chromium', 'csharp', 'godot'];
const port = Number(process.env.PORT);
const read = (name) => JSON.parse(fs.readFileSync(name));
const write = (name, v) => fs.writeFileSync(name, JSON.stringify(v));
const bundle = new URL('players.bundle.mjs', import.meta.url);

/** Computes the screens of a player on a seat's trace who gets the whole state in one datagram a tick. */
function idealUdp({ path, trace, offset, rtt, jitter }, ms, timeline) {
  const [slots, arrivals, screens] = [read(trace), [], []];
  for (let tick = 1, at = 0; tick * TICK < ms; tick++) {
    const [extra] = slots[Math.floor((tick * TICK + offset * 1000) / 5) % slots.length];
    if (extra < 0) continue;
    at = Math.max(at, tick * TICK + extra + (rtt + Math.random() * jitter) / 2);
    arrivals.push({ at, tick });
  }
  for (let t = arrivals[0].at, i = 0; t < ms; t += 16.5) {
    for (; arrivals[i]?.at <= t; i++) timeline.arrived(arrivals[i].tick, arrivals[i].at);
    screens.push([t, arrivals[i - 1].tick, timeline.at(t)]);
  }
  return { path, ideal: true, last: { frames: arrivals.length }, screens };
}

const steps = {
  // A line of a plan: players client rtt loss burst kbit [events]. Lists with commas multiply.
  plan(file) {
    const paths = [];
    for (const line of fs
      .readFileSync(file, 'utf8')
      .split('\n')
      .filter((l) => /^\d/.test(l))) {
      const rows = line
        .trim()
        .split(/\s+/)
        .reduce((all, f) => all.flatMap((r) => f.split(',').map((v) => [...r, v])), [[]]);
      for (const [n, client, ...numbers] of rows) {
        const [rtt, loss, burst, kbit] = numbers.map(Number);
        const [name, offset] = (numbers[4] ?? '-').split('@');
        const link = { client, rtt, jitter: 8, loss, burst, kbit, events: parse(name).name, moves: name === 'moves' };
        if (offset) Object.assign(link, { trace: resolve(dirname(file), name), offset: Number(offset) });
        for (let i = 0; i < n; i++) paths.push({ path: paths.length + 1, ...link });
      }
    }
    if (paths.length > 250) throw new Error('at most 250 players');
    write('paths.json', paths);
    const routes = (me, peer) =>
      paths
        .map(
          (p) =>
            `address add 10.77.${me}.${p.path}/32 dev lossy\nroute add 10.77.${peer}.${p.path} dev lossy src 10.77.${me}.${p.path} congctl cubic\n`,
        )
        .join('');
    const up = 'link set lo up\nlink set lossy up txqueuelen 5000\n';
    fs.writeFileSync('server.ip', up + routes(1, 2));
    fs.writeFileSync('client.ip', up + routes(2, 1));
  },

  async seats(warm, seconds) {
    const post = async (path, body) => {
      const r = await fetch(`http://127.0.0.1:${port + 2}/v1/${path}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
      if (!r.ok) throw new Error(await r.text());
      return r.json();
    };
    const { WebSocket } = await import('ws');
    const { connect } = await import('./client.bundle.mjs');
    const seats = read('paths.json');
    const maps = {};
    const size = 16;
    const matches = Math.ceil(seats.length / size);
    for (let m = 0; m < matches; m++) {
      const mine = seats.filter((_, i) => i % matches === m);
      const { match_id: match } = await post('matches', {
        game: 'arena',
        seats: size,
        tick_hz: HZ,
        settings: { minutes: 60, score_limit: 0 },
      });
      const { url, tokens } = await post(`matches/${match}/tokens`, {
        players: mine.map((s) => ({ id: `p${s.path}` })),
      });
      for (const s of mine) Object.assign(s, { match, url, token: tokens[`p${s.path}`], host: `10.77.1.${s.path}` });
      const c = connect({ url, token: mine[0].token, rules: false, log: false, socket: (u, p) => new WebSocket(u, p) }); // only a welcome names the map
      const { mapHash } = await new Promise((done) => c.on('welcome', done));
      maps[match] = await (await fetch(new URL(`maps/${mapHash}`, url.replace('ws', 'http')))).json();
      c.close();
    }
    const from = Date.now() + warm * 1000;
    write('run.json', { from, to: from + seconds * 1000, hz: HZ, plain: PLAIN, seats, maps });
  },

  async node() {
    const { WebSocket } = await import('ws');
    class Plain extends WebSocket {
      constructor(url, protocol) {
        super(url, protocol, { perMessageDeflate: false });
      }
    }
    const { play } = await import(bundle);
    write('node.json', await play(read('run.json'), 'node', PLAIN ? Plain : WebSocket));
  },

  async chromium() {
    const run = read('run.json');
    write('chromium.json', []);
    if (!run.seats.some((s) => s.client === 'chromium')) return;
    const page = `<script type="module">import { play } from '/players.js';
      fetch('/', { method: 'POST', body: JSON.stringify(await play(${JSON.stringify(run)}, 'chromium', WebSocket)) });</script>`;
    http
      .createServer(async (q, a) => {
        if (q.method === 'POST') {
          fs.writeFileSync('chromium.json', await text(q));
          browser.kill();
        }
        a.setHeader('content-type', q.url === '/' ? 'text/html' : 'text/javascript').end(
          q.url === '/' ? page : fs.readFileSync(bundle),
        );
      })
      .listen(port + 99, '127.0.0.1');
    const flags =
      '--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking --disable-component-update --disable-sync --no-proxy-server --disable-background-timer-throttling --disable-renderer-backgrounding --enable-logging=stderr --user-data-dir=profile';
    const browser = spawn(
      'chromium',
      [
        ...flags.split(' '),
        '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 10.77.1.*',
        `http://127.0.0.1:${port + 99}/`,
      ],
      { stdio: ['ignore', 'ignore', fs.openSync('chromium.log', 'w')], timeout: run.to - Date.now() + 15000 },
    );
    await once(browser, 'exit');
  },

  // One row for each set of conditions, pooled over its players in all folders.
  async report(...folders) {
    const { Timeline } = await import(bundle);
    const groups = new Map();
    for (const dir of folders) {
      const [run, link] = [read(`${dir}/run.json`), read(`${dir}/link.json`)];
      console.log(`# link late by ${link.lateP99.toFixed(1)} ms (p99), ${link.lateMax.toFixed(0)} ms (max)`);
      const players = CLIENTS.map((c) => `${dir}/${c}.json`).filter((name) => fs.existsSync(name)).flatMap(read);
      const traced = run.seats.filter((s) => s.trace && s.client === 'go');
      for (const p of [...players, ...traced.map((s) => idealUdp(s, run.to - run.from, new Timeline(HZ, 1)))]) {
        const s = run.seats[p.path - 1];
        const key = [p.ideal ? 'udp' : s.client, s.rtt, s.loss, s.burst, s.kbit, s.events].join('\t');
        if (!groups.has(key)) groups.set(key, { age: [], screen: [], lead: [], queue: 0, gap: 0, sum: {} });
        const g = groups.get(key);
        const add = (name, n) => (g.sum[name] = (g.sum[name] ?? 0) + n);
        const zero = p.screens.reduce((z, [t, newest]) => Math.min(z, t - newest * TICK), Infinity) - s.rtt / 2; // the fastest frame took half a round trip
        let [before, shown] = [0, 0];
        let [drawnAt, tick] = p.screens[0];
        let tickAt = drawnAt;
        for (const [t, newest, at, input] of p.screens) {
          g.age.push(t - zero - newest * TICK);
          g.screen.push(t - zero - at * TICK);
          if (input) g.lead.push(input * TICK - (t - zero));
          add('underruns', at - newest > 0 && before <= 0);
          add('freezes', at - newest > EXTRAPOLATE && before <= EXTRAPOLATE);
          add('back', at < shown - 1);
          add('frozen', at - newest > EXTRAPOLATE ? t - drawnAt : 0);
          g.gap = Math.max(g.gap, t - tickAt);
          if (newest !== tick) [tick, tickAt] = [newest, t];
          [before, shown, drawnAt] = [at - newest, at, t];
        }
        for (const name in p.last) add(name, p.last[name] - (p.first?.[name] ?? 0));
        add('seconds', (run.to - run.from) / 1000);
        if (p.ideal) continue;
        const [down, up] = link.paths[p.path - 1].Way;
        g.queue = Math.max(g.queue, down.Queue / 1e6, up.Queue / 1e6);
        Object.entries({
          dials: link.paths[p.path - 1].Dials,
          down: down.Bytes,
          up: up.Bytes,
          packets: down.Packets + up.Packets,
          dropped: down.Dropped + up.Dropped,
        }).forEach((e) => add(...e));
      }
    }
    console.log(
      'client rtt loss burst kbit events minutes lost% age50 age99 screen50 lead50 underruns freezes back frames/s partial% merged% dropped% empty% corrections reconnects errors down up queue frozen gap dials copying%'.replaceAll(
        ' ',
        '\t',
      ),
    );
    for (const [key, { age, screen, lead, queue, gap, sum: n }] of groups) {
      const q = (a, x) => Float64Array.from(a).sort()[Math.floor(a.length * x)]?.toFixed(0) ?? '-';
      const f = (x) => (Number.isFinite(x) ? x.toFixed(1) : '-');
      const [minutes, ticks, samples] = [n.seconds / 60, (n.seconds * HZ) / 100, (n.applied + n.merged + n.late) / 100];
      console.log(
        [
          key,
          f(minutes),
          f((100 * n.dropped) / n.packets),
          q(age, 0.5),
          q(age, 0.99),
          q(screen, 0.5),
          q(lead, 0.5),
          ...[
            n.underruns / minutes,
            n.freezes / minutes,
            n.back / minutes,
            n.frames / n.seconds,
            n.partial / ticks,
            n.merged / samples,
            n.late / samples,
            Math.max(0, 100 - n.applied / ticks),
            n.corrections / minutes,
          ].map(f),
          n.reconnects ?? '-',
          n.errors ?? '-',
          f(n.down / n.seconds / 1000),
          f(n.up / n.seconds / 1000),
          queue.toFixed(0),
          f(n.frozen / minutes),
          gap.toFixed(0),
          n.dials ?? '-',
          f((100 * n.copying) / age.length),
        ].join('\t'),
      );
    }
  },
};
await steps[process.argv[2]](...process.argv.slice(3));
process.exit();
