// Exports the shooter for Linux with Godot's release template, and plays the export.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { source, tool } from './engines.js';
import { until } from './rig.js';
import { Shooter } from './shooter.js';

// Not synchronous, because this process also relays the traffic of the nodes.
const execute = promisify(execFile);

const which = (program: string) =>
  process.env['PATH']!.split(path.delimiter).map((dir) => path.join(dir, program)).find((file) => existsSync(file));

/** Exports a copy of a game's project in which shooter.gd plays. Returns its command, and what the editor printed. */
async function exportRelease(game: string): Promise<{ command: string[]; log: string }> {
  const template = which('godot-template-release');
  assert.ok(template, 'godot-template-release is not on the PATH: run .ci/engines-install');
  const dir = mkdtempSync(`${game}-export-`);
  const [project, program] = [path.join(dir, 'project'), path.join(dir, 'mygame.bin')];
  cpSync(path.join(game, 'godot'), project, { recursive: true });
  cpSync(source('shooter.gd'), path.join(project, 'shooter.gd'));

  // A release template takes no script from its command line.
  writeFileSync(path.join(project, 'autoplay.gd'), 'class_name Autoplay\nextends "shooter.gd"\n');
  writeFileSync(path.join(project, 'empty.tscn'), '[gd_scene format=3]\n[node name="Empty" type="Node"]\n');
  appendFileSync(path.join(project, 'project.godot'), `
[application]
run/main_loop_type="Autoplay"
run/main_scene="res://empty.tscn"
run/flush_stdout_on_print=true
`);
  writeFileSync(path.join(project, 'export_presets.cfg'), `[preset.0]
name="Linux"
platform="Linux"
runnable=true
export_filter="all_resources"
include_filter=""
exclude_filter=""
[preset.0.options]
custom_template/release=${JSON.stringify(template)}
binary_format/architecture="${process.arch === 'x64' ? 'x86_64' : process.arch}"
`);
  const args = ['--headless', '--export-release', 'Linux', program];
  const { stdout, stderr } = await execute('godot', args, { cwd: project, timeout: 300_000 });
  rmSync(project, { recursive: true });
  const loader = which('godot-run-export');
  return { command: [...(loader ? [loader] : []), program, '--headless', '--'], log: stdout + stderr };
}

/** Checks that an export predicts, and how often both the editor and the game warn of its extension. */
async function play(game: string, url: string, warnings: number): Promise<void> {
  const { command, log } = await exportRelease(game);
  assert.doesNotMatch(log, /ERROR/);
  assert.equal(log.match(/WARNING.*extension of mygame for linux\.\w+ is unoptimized/g)?.length ?? 0, warnings, log);
  const player = new Shooter([...command, url, 'play_now', '30', 'runs']);
  try {
    await until('a predicted grenade', () => player.report!.lead > 6 && player.report!.early > 0, 120_000);
  } catch (cause) {
    throw new Error(`the export does not predict: ${JSON.stringify([player.report, player.errors])}`, { cause });
  } finally {
    player.child.kill('SIGKILL');
  }
  assert.deepEqual(player.errors.filter((line) => !line.includes('has the unoptimized extension')), []);
  assert.equal(player.errors.length, warnings);
}

/** Takes a game with the quick extension of "overtime new", and the address of its server. */
export async function checkExports(game: string, url: string): Promise<void> {
  await play(game, url, 1);
  await execute(tool, ['client', 'godot', 'godot'], { cwd: game });
  await play(game, url, 0);
}
