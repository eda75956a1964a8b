#!/usr/bin/env node
import { createInterface } from 'node:readline/promises';
import { launch, version } from 'overtime/launcher';

const args = process.argv.slice(2);
if (args.length === 0 && process.stdin.isTTY) {
  const terminal = createInterface(process.stdin, process.stdout);
  const answer = await terminal.question('Name of the game (mygame): ').catch(() => process.exit(130));
  terminal.close();
  args.push(answer.trim() || 'mygame');
}
launch(['new', '--typescript', `--overtime=v${version}`, ...args]);
