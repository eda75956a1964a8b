// A new project under overtime dev, in a temporary folder.

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { repo } from '../test/repo.js';
import { until } from './rig.js';

/** For the build of a server, on a machine that has nothing of it yet. */
export const BUILD_MS = 240_000;

const binary = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');

export class Project {
  /** What overtime dev has printed. */
  said = '';
  private readonly home = mkdtempSync(path.join(tmpdir(), 'overtime-dev-test-'));
  readonly dir = path.join(this.home, 'mygame');
  private dev: ChildProcess | undefined;

  /** The flags are those of overtime new. */
  constructor(...flags: string[]) {
    execFileSync(binary, ['new', this.dir, '--overtime', repo('.'), ...flags], { stdio: 'ignore' });
  }

  /** Starts overtime dev. The flags are for the game's program. */
  develop(...flags: string[]): void {
    const args = ['dev', this.dir, '--listen', '127.0.0.1:0', '--admin', '127.0.0.1:0', '--', ...flags];
    this.dev = spawn(binary, args, { stdio: ['pipe', 'ignore', 'pipe'] });
    this.dev.stderr!.on('data', (d) => (this.said += String(d)));
  }

  /** Waits until overtime dev has printed a text so many times. */
  async says(what: string, times = 1): Promise<void> {
    await until(what, () => this.said.split(what).length > times, BUILD_MS).catch((err: unknown) => {
      throw new Error(`${String(err)}\n${this.said}`);
    });
  }

  edit(file: string, from: string, to: string): void {
    const at = path.join(this.dir, file);
    const text = readFileSync(at, 'utf8');
    assert.ok(text.includes(from), `${file} has no ${from}`);
    writeFileSync(at, text.replace(from, to));
  }

  async remove(): Promise<void> {
    if (this.dev?.exitCode === null) {
      this.dev.kill('SIGTERM');
      await once(this.dev, 'exit');
    }
    rmSync(this.home, { recursive: true, force: true });
  }
}
