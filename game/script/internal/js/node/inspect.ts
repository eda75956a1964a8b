// Lets a debugger stop in the author's files during development, and the watchdog see where a handler is.

import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Returns the comment for the end of a bundle by which a debugger shows its sources, from the working directory. */
export function inlineSourceMap(text: string): string {
  const map = JSON.parse(text) as { sources: string[] };
  const files = map.sources.map((source) => resolve(source));
  const complete = JSON.stringify({
    ...map,
    sources: files.map((file) => pathToFileURL(file).href),
    sourcesContent: files.map((file) => (existsSync(file) ? readFileSync(file, 'utf8') : null)),
  });
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(complete).toString('base64')}\n`;
}

/** The ms for which a thread waits for the main one's stack. Native code may not be interrupted for longer. */
const stackWithin = 500;

/** Returns the present stack of the main thread, even if that loops, or ''. Another thread calls it. */
export function stackOfMainThread(): Promise<string> {
  return new Promise<string>((answer) => {
    const { Session } = require('node:inspector') as typeof import('node:inspector');
    const session = new Session();
    session.connectToMainThread();
    setTimeout(() => {
      answer('');
      session.disconnect();
    }, stackWithin);
    session.post('Runtime.evaluate', { expression: 'new Error().stack' }, (error, reply) => {
      answer(error ? '' : String(reply.result.value));
    });
  }).catch(() => ''); // some builds of Node.js have no inspector
}

/** Listens on a port of the loopback interface, unless that is 0. */
export function acceptDebugger(port: number): void {
  if (port === 0) return;
  const inspector = require('node:inspector') as typeof import('node:inspector'); // some builds of Node.js have none
  if (inspector.url() === undefined) inspector.open(port, '127.0.0.1');
}
