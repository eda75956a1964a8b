// The shooter template, from its level in the editor to the ratings. ".ci/engines shooter" runs it, with PostgreSQL.
// Each test continues the one before it.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, test } from 'node:test';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { follow, importGodot, run, source, tool } from './engines.js';
import { Network } from './network.js';
import { freePort, until } from './rig.js';
import { checkExports } from './shooter-export.js';
import { createShooter, Shooter } from './shooter.js';

const game = createShooter();
const project = path.join(game, 'godot');
const network = new Network();
const cluster = new Cluster(network, 0, path.join(game, 'server'));
const players: Shooter[] = [];
const balancer = await freePort(); // leads to a node that runs
let command: string[];

after(async () => {
  for (const p of players) p.child.kill('SIGKILL');
  await cluster.stop();
  network.close();
  rmSync(path.dirname(game), { recursive: true, force: true });
});

function godot(...args: string[]): string {
  const { stdout, stderr, error } = spawnSync('godot', ['--headless', ...args], { cwd: project, timeout: 180_000 });
  assert.ifError(error);
  return `${stdout}${stderr}`;
}

function start(button: string, ...roles: string[]): Shooter {
  players.push(new Shooter([...command, `http://127.0.0.1:${balancer}`, button, '30', ...roles]));
  return players.at(-1)!;
}

const queue = (...roles: string[]) => start('play_ranked', ...roles);
const admin = async (route: string): Promise<any> =>
  (await fetch(`${cluster.admin}/v1/${route}`, { signal: AbortSignal.timeout(20_000) })).json();
const level = () => readFileSync(path.join(game, 'level/level.txt'), 'utf8');
const count = (word: string) => level().split(`\n${word} `).length - 1;

test('its scripts compile with the warnings of the addon as errors', () => {
  const strict = readFileSync(repo('netcode/godot/project.godot'), 'utf8').match(/^gdscript.*=2$/gm)!;
  writeFileSync(path.join(project, 'override.cfg'), ['[debug]', ...strict].join('\n'));
  cpSync(repo('netcode/godot/test/check.gd'), path.join(project, 'check.gd'));
  godot('--import');
  assert.doesNotMatch(godot('-s', 'check.gd'), /ERROR/);
  rmSync(path.join(project, 'override.cfg'));
});

test("the template's level file and its checksum are those of its scene", () => {
  const files = () => level() + readFileSync(path.join(project, 'level/level.checksum.tres'), 'utf8');
  const shipped = files();
  assert.doesNotMatch(godot('-s', 'addons/overtime/level/save.gd'), /ERROR|WARNING/);
  assert.ok(files() === shipped, 'export the scene, and copy both files into the template');
});

for (const engine of ['GodotPhysics3D', 'Jolt Physics']) {
  test(`with ${engine}, Go gets a level as Godot has it, or the export names the node`, (t) => {
    const [settings, check] = [path.join(project, 'override.cfg'), path.join(game, 'level/yard_test.go')];
    t.after(() => [settings, check].forEach((file) => rmSync(file)));
    writeFileSync(settings, `[physics]\n3d/physics_engine="${engine}"\n`);
    cpSync(source('shooter_levels_test.go'), check);
    cpSync(source('shooter_levels.gd'), path.join(project, 'levels.gd'));
    const output = godot('-s', 'levels.gd');
    assert.doesNotMatch(output, /ERROR/);
    assert.match(output, /all levels were tried/);
    run(game, 'go', 'test', '-vet=off', './level');
  });
}

test('an export finds levels in subfolders, and reports failed scripts, bad names and lost scenes', (t) => {
  const [folder, orphan] = [path.join(project, 'more'), path.join(game, 'level/gone.txt')];
  t.after(() => [folder, orphan].forEach((file) => rmSync(file, { recursive: true })));
  writeFileSync(orphan, level().replace('level.tscn', 'gone.tscn'));
  mkdirSync(path.join(folder, 'deep'), { recursive: true });
  for (const [name, code] of [['fails', '$Absent.free()'], ["king's", 'pass'], ['quits', 'get_tree().quit()']]) {
    writeFileSync(path.join(folder, `deep/${name}.tscn`), `[gd_scene format=3]
[sub_resource type="GDScript" id="1"]
script/source = "extends OvertimeLevel\nfunc _ready(): ${code}"
[node name="Level" type="Node3D"]
script = SubResource("1")
[node name="Floor" type="CSGBox3D" parent="."]
use_collision = true
size = Vector3(9, 1, 9)
`);
  }
  const output = godot('-s', 'addons/overtime/level/save.gd', '--', 'level/level.tscn', 'more');
  for (const want of [/still plays gone.txt/, /runs alone.*fails/, /this name.*king's/, /has quit.*quits/]) {
    assert.match(output, want);
  }
});

test('saving the level exports it, or names the node that is in the way', () => {
  const [solids, markers] = [count('solid'), count('marker')];
  cpSync(source('shooter_editor.gd'), path.join(project, 'edit.gd'));
  assert.match(godot('--editor', '-s', 'edit.gd'), /not exported. Platform\/Shape: a WorldBoundaryShape3D/);
  assert.deepEqual([count('solid'), count('marker'), count('lift')], [solids + 12, markers, 2]);
  const saved = level();
  assert.match(saved, /^v \S+ 20[5-9]\d\d \S+\nwalk /m, 'bots cannot walk on the platform');
  rmSync(path.join(game, 'level/level.txt'));
  godot('-s', 'addons/overtime/level/save.gd');
  assert.ok(level() === saved, 'the export without the editor differs');
});

test('two players queue, play through a killed node, are rated, and one reports the other', async (t) => {
  t.after(() => t.diagnostic(JSON.stringify(players.map((p) => [p.report, p.errors.slice(0, 5)]))));
  const file = path.join(game, 'queues.json');
  const config = JSON.parse(readFileSync(file, 'utf8'));
  Object.assign(config.queues.ranked, {
    size: 2, choices: { level: ['level'] }, settings: { ranked: true, points: 6, seconds: 480 },
  });
  const logic = path.join(game, 'game.go'); // short rounds in quick play
  writeFileSync(logic, readFileSync(logic, 'utf8').replace('Seconds: 480', 'Seconds: 6'));
  writeFileSync(file, JSON.stringify(config));
  run(game, tool, 'build', '--out', 'server');
  command = importGodot(project, 'shooter.gd');
  process.env['OVERTIME_STORE'] = process.env['TEST_POSTGRES_URL'];
  network.delayMs = 50;
  await cluster.start();
  await network.link(balancer, () => +new URL(cluster.url).port);
  await until('three nodes', async () => (await admin('nodes')).nodes.length === 3);

  const [hunter, runner] = [queue('shoots', 'waits', 'replays'), queue('runs', 'reports')];
  const { match } = await until('a kill', () => hunter.report!.points > 0 && hunter.report);
  await until('prediction', () => runner.report!.lead > 6 && runner.report!.blasts > 0);
  const { owner } = await until('a standby', () => admin(`matches/${match}`).then((m) => m.protected && m));
  const { epoch } = hunter.report!;
  await cluster.kill((await admin('nodes')).nodes.find((n: any) => n.id === owner).public_url);

  for (const [player, sign] of [[hunter, 1], [runner, -1]] as const) {
    const rating = await until('a rating', () => /from (\d+) to (\d+)/.exec(player.report!.notice), 180_000);
    const { report, errors } = player;
    assert.deepEqual([report!.match, report!.points, report!.misplaced, errors], [match, 6, 0, []]);
    assert.ok(report!.epoch > epoch && Math.sign(+rating[2]! - +rating[1]!) === sign, JSON.stringify(report));
  }
  assert.match(await until('a report', () => runner.report!.reported), /has been sent/);
  const { reports } = await admin(`reports?match=${match}`);
  assert.deepEqual(reports.map((r: any) => [r.reason, r.text]), [['cheating', 'only "heads"']]);
  runner.child.kill('SIGKILL');
  assert.ok(hunter.report!.heads > 0);
});

test('the winner watches the replay across the killed node, and a visitor opens its link', async (t) => {
  t.after(() => t.diagnostic(JSON.stringify(players.map((p) => [p.report, p.errors.slice(0, 5)]))));
  t.after(() => players.forEach((p) => p.child.kill('SIGKILL')));
  const hunter = players[0]!;
  writeFileSync(path.join(project, 'watch'), '');
  const response = await fetch(`${cluster.admin}/v1/matches/${hunter.report!.match}/replay`, {
    method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"viewpoints": ["players"]}',
  });
  const visitor = new Shooter([...command, ((await response.json()) as { page_url: string }).page_url, 'none', '30']);
  players.push(visitor);
  await until("a player's eyes", () => visitor.report!.follows, 120_000);
  await until('the whole replay', () => hunter.report!.replayed.epochs, 180_000);
  const { epochs, ...seen } = hunter.report!.replayed;
  assert.deepEqual(seen, { points: 6, rewound: true, overview: true });
  assert.ok(new Set(epochs).size > 1 && hunter.report!.menu);
  assert.deepEqual([...hunter.errors, ...visitor.errors], []);
});

test('a player who is alone in the queue gets a bot, predicts a grenade, and returns after a crash', async () => {
  process.env['XDG_DATA_HOME'] = path.dirname(game); // for the profile
  const player = queue('runs', 'returns');
  await until('a bot', () => player.report!.bots === 1, 120_000);
  await until('a grenade', () => player.report!.early > 0);
  player.child.kill('SIGKILL');
  await once(player.child, 'exit');
  const again = start('none', 'returns');
  await until('the same match', () => again.report!.match === player.report!.match);
  assert.deepEqual([...player.errors, ...again.errors], []);
});

test("an operator follows a player by the console's link, and both see a message", async () => {
  const player = start('play_now');
  const match = await until('a match', () => player.report!.match, 120_000);
  const post = async (route: string, body: object): Promise<any> => {
    const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
    return (await fetch(`${cluster.admin}/v1/${route}`, request)).json();
  };
  const { roster } = await admin(`matches/${match}`);
  const link = await post(`matches/${match}/watch`, { viewpoint: { player: roster.find((p: any) => !p.bot).id } });
  const operator = new Shooter([...command, link.page_url, 'none', '30']);
  players.push(operator);
  await until("the player's eyes", () => operator.report!.follows, 120_000);
  await post('messages', { match, text: 'Back in five minutes' });
  for (const p of [player, operator]) await until('the text', () => p.report!.announcement === 'Back in five minutes');
  assert.deepEqual([...player.errors, ...operator.errors], []);
});

test('friends meet in a room, pick teams, play against bots, and return to the room', async (t) => {
  for (const p of players.splice(0)) p.child.kill('SIGKILL');
  t.after(() => t.diagnostic(JSON.stringify(players.map((p) => [p.report, p.errors.slice(0, 5)]))));
  const host = start('create_room', 'AddBot@1', 'AddBot@2', 'AddBot@2', 'RemoveBot@3', 'Start@2');
  await until('a bot', () => host.report!.blue.length === 1);
  assert.deepEqual([host.report!.begun, host.report!.menu], [false, true]);
  const friend = start('join_room', `code=${host.report!.code}`);
  await until('the round', () => players.every((p) => p.report!.begun && !p.report!.menu && p.report!.bots === 2));
  await until('the room again', () => friend.report!.menu && friend.report!.blue.length === 2, 120_000);
  assert.match(friend.report!.blue.join(), /^Bot \d,Bot \d$/);
  const rival = start('join_room', `code=${host.report!.code}`, 'JoinBlue@3');
  await until('the picked team', () => rival.report!.blue.some((name) => name.endsWith('(you)')));
  host.child.kill('SIGKILL');
  await until('the next host', () => friend.report!.red.some((name) => name.endsWith('(you) (host)')));
  assert.deepEqual(players.flatMap((p) => p.errors), []);
});

test('a release export predicts, and warns of an unoptimized extension', async () => {
  for (const p of players) p.child.kill('SIGKILL');
  await checkExports(game, `http://127.0.0.1:${balancer}`);
});

test('a match outlasts the release that removes its level, and only the next one needs an update', async (t) => {
  for (const p of players) p.child.kill('SIGKILL');
  const logic = path.join(game, 'game.go');
  const second = 'Version: 2, Loads: []uint32{1}, MinClient: 2';
  writeFileSync(logic, readFileSync(logic, 'utf8').replace('Version: 1', second));
  rmSync(path.join(game, 'level/yard.txt'));
  run(game, tool, 'build', '--prediction=false', '--out', 'second');
  const address = `127.0.0.1:${await freePort()}`;
  const serve = async (program: string) => {
    const flags = ['--listen', address, '--admin', '127.0.0.1:0', '--data', path.join(game, 'single')];
    const node = follow([path.join(game, program), ...flags], () => {});
    t.after(() => node.kill('SIGKILL'));
    await until(program, async () => (await fetch(`http://${address}/readyz`)).ok);
    return node;
  };
  const play = () => players[players.push(new Shooter([...command, `http://${address}`, 'play_now', '30'])) - 1]!;
  delete process.env['OVERTIME_STORE'];
  const [old, player] = [await serve('server'), play()];
  t.after(() => t.diagnostic(JSON.stringify(player.report)));
  const { match } = await until('bots', () => player.report!.bots > 0 && player.report);
  old.kill('SIGTERM');
  await once(old, 'exit');
  await serve('second');
  await until('a later version', () => /later version/.test(player.report!.problem));
  await until('the first level', () => player.report!.level !== 'Yard', 120_000);
  await until('the yard', () => player.report!.level === 'Yard' && player.report!.bots > 0, 120_000);
  assert.equal(player.report!.match, match);
  const late = play();
  await until('a refusal', () => late.report!.notice.endsWith('too old: update the game'));
});

test('the level changes between rounds, and a client says if it lacks that level or has another version', async (t) => {
  for (const p of players) p.child.kill('SIGKILL');
  const player = start('play_now');
  t.after(() => t.diagnostic(JSON.stringify(player.report)));
  await until('an open door in the yard', () => player.report!.level === 'Yard' && player.report!.door > 89, 120_000);
  assert.deepEqual([player.report!.problem, player.errors], ['', []]);
  cpSync(path.join(project, 'level/yard.checksum.tres'), path.join(project, 'level/level.checksum.tres'));
  rmSync(path.join(project, 'level/yard.tscn'));
  await until('another version', () => /another version of the level "level"/.test(player.report!.problem), 120_000);
  await until('a missing level', () => /do not have .* "yard"/.test(player.report!.problem), 120_000);
});
