// Three nodes that share their matches, each behind a network that can break.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { repo } from '../test/repo.js';
import { Network } from './network.js';
import { freePort, until } from './rig.js';

const NODES = 3;

interface Node {
  /** Where players find it. */
  readonly url: string;
  /** Where operators do. */
  readonly admin: string;
  readonly args: readonly string[];
  child: ChildProcess | undefined;
}

export class Cluster {
  private readonly dir = mkdtempSync(path.join(tmpdir(), 'overtime-cluster-'));
  private readonly nodes: Node[] = [];

  /** Quickplay matches have some bots. folder is a built game in TypeScript. */
  constructor(
    private readonly network: Network,
    private readonly bots = 3,
    private binary = process.env['OVERTIME_BIN'] ?? repo('bin/overtime'),
    private folder?: string,
  ) {}

  /** The address of a node that runs. */
  get url(): string {
    return this.nodes.find((n) => n.child)!.url;
  }

  /** The addresses of all nodes. */
  get urls(): string[] {
    return this.nodes.map((n) => n.url);
  }

  /** The admin API of a node that runs. */
  get admin(): string {
    return this.nodes.find((n) => n.child)!.admin;
  }

  /** Starts the nodes that do not run, and waits until each takes players. */
  async start(): Promise<void> {
    if (this.nodes.length === 0) await this.plan();
    for (const n of this.nodes) {
      if (n.child) continue;
      const cwd = mkdtempSync(path.join(this.dir, 'node-')); // a program may have a data folder by default
      const args = ['serve', ...(this.folder ? [this.folder] : []), ...n.args];
      const child = spawn(path.resolve(this.binary), args, { cwd, stdio: 'ignore' });
      child.once('exit', () => (n.child = undefined));
      n.child = child;
    }
    for (const n of this.nodes) { // until a node listens, its link closes connections, which can leave fetch pending
      await until('a node', async () => (await fetch(`${n.url}/readyz`, { signal: AbortSignal.timeout(5000) })).ok);
    }
  }

  /** Kills the node at an address without warning. */
  async kill(url: string): Promise<void> {
    const { child } = this.nodes.find((n) => new URL(n.url).host === new URL(url).host)!;
    await ended(child);
  }

  /** Replaces one node after the other with another program, or another built game. */
  async deploy(binary: string, folder?: string): Promise<void> {
    this.binary = binary;
    this.folder = folder;
    for (const n of this.nodes) {
      await ended(n.child, 'SIGTERM');
      await this.start();
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((n) => ended(n.child)));
    rmSync(this.dir, { recursive: true, force: true });
  }

  private async plan(): Promise<void> {
    const keys = path.join(this.dir, 'keys');
    writeFileSync(keys, `${Buffer.alloc(32, 7).toString('base64')}\n`);
    const all: { outside: number; inside: number; admin: number; gossip: number; link: number }[] = [];
    for (let i = 0; i < NODES; i++) {
      all.push({ outside: await freePort(), inside: await freePort(), admin: await freePort(), gossip: await freePort(), link: await freePort() });
    }
    const at = (port: number) => `127.0.0.1:${port}`;
    for (const p of all) {
      await this.network.link(p.outside, p.inside);
      const url = `http://${at(p.outside)}`;
      const args = [
        '--listen', at(p.inside), '--admin', at(p.admin), '--public-url', url, '--gossip', at(p.gossip), '--link', at(p.link), '--secret-file', keys,
        '--join', all.map((x) => at(x.gossip)).join(), '--origins', all.map((x) => `http://${at(x.outside)}`).join(), '--bots', String(this.bots),
      ];
      this.nodes.push({ url, admin: `http://${at(p.admin)}`, args, child: undefined });
    }
  }
}

async function ended(child: ChildProcess | undefined, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
  if (!child || child.exitCode !== null || child.signalCode !== null) return;
  const gone = new Promise((done) => child.once('exit', done));
  child.kill(signal);
  await gone;
}
