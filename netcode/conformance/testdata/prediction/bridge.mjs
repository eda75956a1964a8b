// The page of player.gd: it evaluates each line of its input, a string in JSON, and prints the result.

import { createInterface } from 'node:readline';
import { runInThisContext } from 'node:vm';

for await (const line of createInterface(process.stdin)) {
  console.log(JSON.stringify(runInThisContext(JSON.parse(line)) ?? null));
}
