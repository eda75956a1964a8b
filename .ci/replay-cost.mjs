// Measures what replays cost the shooter: node .ci/replay-cost.mjs [recording|viewers]. It needs Linux, and for the
// viewers nginx. Each round runs two clusters of three nodes side by side on loopback, each with ten bots in one
// match. The viewers share one link to the overview, and follow the running match through nginx.
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const rounds = Number(process.env.ROUNDS ?? 3);
const seconds = Number(process.env.WINDOW ?? 30);
const root = `${import.meta.dirname}/..`;
const template = fs.realpathSync(`${root}/cmd/overtime/internal/starter/shooter`);
const folder = fs.mkdtempSync(`${os.tmpdir()}/replay-cost-`);
const children = [];
const stopAll = () => children.splice(0).forEach((child) => child.kill('SIGKILL'));
process.on('SIGINT', () => process.exit(1));
process.on('exit', () => {
  stopAll();
  fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

function start(program, ...args) {
  children.push(spawn(program, args, { stdio: ['ignore', 'ignore', program === 'nginx' ? 'inherit' : 'ignore'] }));
  return children.at(-1);
}

let lastPort = 21000; // below those that the system gives to outgoing connections

async function freeAddress() {
  const port = ++lastPort;
  const server = net.createServer().listen(port, '127.0.0.1');
  if (!(await once(server, 'listening').catch(() => false))) return freeAddress();
  await once(server.close(), 'close');
  return `127.0.0.1:${port}`;
}

function build(recorded) {
  const source = fs.readFileSync(`${template}/game.go`, 'utf8');
  fs.writeFileSync(`${folder}/game.go`, source.replace(/\bReplays: true/, `Replays: ${recorded}`));
  fs.writeFileSync(`${folder}/overlay`, JSON.stringify({ Replace: { [`${template}/game.go`]: `${folder}/game.go` } }));
  const program = `${folder}/shooter-${recorded}`;
  execFileSync('go', ['build', '-overlay', `${folder}/overlay`, '-o', program, '.'], { cwd: template });
  return program;
}

/** Starts three nodes, and ten bots in one match. */
async function cluster(program) {
  const nodes = [];
  for (let i = 0; i < 3; i++) {
    const [listen, admin, gossip, link] = await Promise.all(Array.from({ length: 4 }, freeAddress));
    const flags = { listen, admin, gossip, link, data: fs.mkdtempSync(`${folder}/data-`), bots: 0 };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const join = i > 0 ? [`--join=${nodes[0].gossip}`] : [];
    nodes.push({ ...flags, pid: start(program, 'serve', `--secret-file=${folder}/secret`, ...args, ...join).pid });
  }
  await sleep(8000);
  const [{ listen, admin }] = nodes;
  start(program, 'bots', `--target=${listen}`, `--admin=${admin}`, '--players=10', `--duration=${seconds + 60}s`);
  await sleep(8000);
  const { matches } = await (await fetch(`http://${admin}/v1/matches`)).json();
  if (matches[0]?.online !== 10 || !matches[0].protected) throw new Error(`not playing: ${JSON.stringify(matches)}`);
  return { nodes, match: matches[0].match_id, segments: 0 };
}

/** Lets viewers follow the overview through nginx, as the manual configures it. */
async function watch(c, viewers, signal) {
  const [address, prefix] = [await freeAddress(), fs.mkdtempSync(`${folder}/nginx-`)];
  const site = /```nginx\n([^`]*)/.exec(fs.readFileSync(`${root}/docs/players/spectators.md`, 'utf8'))[1]
    .replace('/var/cache/nginx', prefix)
    .replace('listen 80', `listen ${address}`)
    .replace('127.0.0.1:8080', c.nodes[0].listen);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((x) => `${x}_temp_path ${prefix}/${x};`);
  const user = process.getuid() === 0 ? 'user root;' : ''; // the default group may not exist
  fs.writeFileSync(`${prefix}/conf`, `${user} daemon off; master_process off; pid ${prefix}/pid;
    events { worker_connections 4096; } http { access_log off; ${paths.join(' ')} ${site} }`);
  start('nginx', '-p', prefix, '-e', 'stderr', '-c', `${prefix}/conf`);
  const body = JSON.stringify({ viewpoints: ['overview'], delay_seconds: 2 });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
  const { token } = await (await fetch(`http://${c.nodes[0].admin}/v1/matches/${c.match}/replay`, request)).json();
  const agent = new http.Agent({ keepAlive: true, maxFreeSockets: viewers });
  const get = async (path) => {
    const [response] = await once(http.get(`http://${address}/v1/replays/${token}${path}`, { agent }), 'response');
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    return Buffer.concat(await response.toArray());
  };
  const follow = async (i) => {
    await sleep(1000 + (2000 * i) / viewers);
    for (let played = 0; !signal.aborted; await sleep(1000)) {
      const { epoch, last, length } = JSON.parse(await get('')).spans.at(-1);
      for (played ||= last - length; played < last; played += length, c.segments++) {
        await get(`/overview/${epoch}/${played + 1}-${played + length}`);
      }
    }
  };
  for (let i = 0; i < viewers; i++) follow(i).catch((error) => (c.failure ??= error));
  await sleep(5000);
}

const sum = (list) => list.reduce((a, b) => a + b, 0);

function sample({ nodes, segments }) {
  const times = ({ pid }) => fs.readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11, 13);
  const size = (dir) => sum(fs.readdirSync(dir).map((name) => fs.statSync(`${dir}/${name}`).size));
  const stored = ({ data }) => (fs.existsSync(`${data}/replays`) ? size(`${data}/replays`) : 0);
  const cpuSeconds = sum(nodes.flatMap(times).map(Number)) / 100;
  return { cpuSeconds, megabytes: Math.max(...nodes.map(stored)) / 1e6, segments };
}

async function compare(name, programs, viewers) {
  const ratios = [];
  for (let round = 0; round < rounds; round++) {
    const [pair, end] = [await Promise.all(programs.map(cluster)), new AbortController()];
    await Promise.all(viewers.map((count, i) => watch(pair[i], count, end.signal)));
    const before = pair.map(sample);
    await sleep(seconds * 1000);
    const perMinute = (now, was) => Object.keys(now).map((k) => [k, +(((now[k] - was[k]) * 60) / seconds).toFixed(2)]);
    const [a, b] = pair.map((c, i) => Object.fromEntries(perMinute(sample(c), before[i])));
    for (const c of pair) if (c.failure) throw c.failure;
    end.abort();
    stopAll();
    console.log(`${name}, a minute: ${JSON.stringify(a)} and ${JSON.stringify(b)}`);
    if (viewers.some((count, i) => [a, b][i].segments < 27 * count)) throw new Error('the viewers have fallen behind');
    ratios.push(b.cpuSeconds / a.cpuSeconds);
  }
  console.log(`${name}: ${ratios.toSorted((a, b) => a - b)[rounds >> 1].toFixed(2)} times the CPU`);
}

fs.writeFileSync(`${folder}/secret`, randomBytes(32).toString('base64'), { mode: 0o600 });
const recorded = build(true);
if (process.argv[2] !== 'viewers') await compare('recording', [build(false), recorded], []);
if (process.argv[2] !== 'recording') await compare('viewers', [recorded, recorded], [1, 1000]);
process.exit();
