// Lets a process load the code with which its node has started, also after a deploy has replaced the file.

import { readFileSync, realpathSync } from 'node:fs';
import { register } from 'node:module';
import { pathToFileURL } from 'node:url';

const hooks = `
let url, source;
export const initialize = (data) => void ({ url, source } = data);
export const resolve = (name, context, next) => (name === url ? { url, shortCircuit: true } : next(name, context));
export const load = (name, context, next) =>
  name === url ? { format: 'module', source, shortCircuit: true } : next(name, context);
`;

function hasText(path: string, text: string): boolean {
  try {
    return readFileSync(path, 'utf8') === text;
  } catch {
    return false;
  }
}

/** Returns a URL that imports `source` as if it were the module at `path`. Hooks cost a thread, so they come last. */
export function urlOf(path: string, source: string): string {
  if (hasText(path, source)) return pathToFileURL(realpathSync(path)).href;
  const url = pathToFileURL(path).href;
  register(`data:text/javascript,${encodeURIComponent(hooks)}`, { data: { url, source } });
  return url;
}
