// Lets a process load the code with which its node has started, also after a deploy has replaced the file.

import { readFileSync, realpathSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';

function hasText(path: string, text: string): boolean {
  try {
    return readFileSync(path, 'utf8') === text;
  } catch {
    return false;
  }
}

/** Returns a URL that imports `source` as if it were the module at `path`. It adds hooks only if the file differs. */
export function urlOf(path: string, source: string): string {
  if (hasText(path, source)) return pathToFileURL(realpathSync(path)).href;
  const url = pathToFileURL(path).href;
  registerHooks({
    resolve: (name, context, next) => (name === url ? { url, shortCircuit: true } : next(name, context)),
    load: (name, context, next) =>
      name === url ? { format: 'module', source, shortCircuit: true } : next(name, context),
  });
  return url;
}
