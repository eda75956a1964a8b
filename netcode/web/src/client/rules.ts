// Downloads a game's rules and sets them up for a match. This part is loaded when a server has rules to give.

import type { Table } from './flat.js';
import type { Foresight } from './foresight.js';
import type { Welcome } from './messages.js';
import { instantiate, type Script } from './module.js';
import { type Playing, setupRequest, signature } from './playing.js';
import { Prediction } from './prediction.js';

/** The property of the global object in which the overlay of overtime dev finds the newest Prediction. */
const INSPECTED = Symbol.for('overtime.prediction');

export interface Loading extends Playing {
  readonly o: { rules?: boolean };
  readonly connection: { readonly url: string };
  readonly all: { foresight: Foresight | undefined; loading?: string; prediction?: Prediction };
}

/** Loads the rules that a message names. Without them, the player's rows are shown as the server had them. */
export async function load(c: Loading, message: Table): Promise<void> {
  const { all } = c;
  const welcome = c.welcome!;
  const hash = message.string(0);
  const key = `${hash} ${signature(welcome)}`;
  const isLoaded = all.loading === key && !(all.foresight?.whole && all.prediction?.retired);
  if (hash === '' || welcome.spectator || c.o.rules === false || isLoaded) return;
  all.loading = key;
  if (all.foresight?.whole) all.foresight = undefined; // the old rules would disagree with the server
  if (all.prediction) all.prediction.retired = true;
  const settings = message.data(1)?.slice() ?? new Uint8Array();
  const warn = (err: unknown) => console.warn('overtime: client-side prediction is off:', err);
  const start = async ([module, map, script]: Download) => {
    const x = await instantiate(module, script);
    if (all.loading !== key) return;
    const setup = () => setupRequest(welcome, map, settings);
    all.foresight = all.prediction = new Prediction(x, c, welcome, setup, all.prediction);
    Object.assign(globalThis, { [INSPECTED]: new WeakRef(all.prediction) });
  };
  while (all.loading === key) {
    const { url } = c.connection;
    try {
      // A module that does not fit is not tried again.
      await start(await download(hash, url, welcome, c.o.rules)).catch(warn);
      return;
    } catch (err) {
      if (c.connection.url !== url) continue; // the match has moved during the download
      warn(err);
      if (all.loading === key) all.loading = ''; // the next connection tries again
    }
  }
}

type Download = [module: WebAssembly.Module, map: Uint8Array, script: Script | undefined];

/** It also fails where the browser may not run the module. A game in TypeScript has a second hash, of its script. */
function download(hashes: string, server: string, w: Welcome, asked = false): Promise<Download> {
  const at = (path: string) => new URL(path, server.replace(/^ws/, 'http')); // beside /v1/play
  const [module, script] = hashes.split('+');
  return Promise.all([
    fetch(at(`rules/${module}`)).then(compile),
    w.mapHash ? fetch(at(`maps/${w.mapHash}`)).then(bytes) : new Uint8Array(),
    script ? importScript(at(`rules/${script}`), asked) : undefined,
  ]);
}

/** A browser may remember a failed import, so the next attempt has another fragment. */
let failedImports = 0;

/**
 * Where a page's policy allows only its own scripts, the node that has served the page has this one too. Node.js
 * imports nothing over HTTP, and has no sandbox, so there the caller must have asked for the server's code.
 */
export async function importScript(url: URL, asked: boolean): Promise<Script> {
  const from = async (at: URL | string) => ((await import(`${at}#${failedImports}`)) as { default: Script }).default;
  if (typeof location === 'undefined') {
    if (!asked) throw new Error("set rules: true to run this server's JavaScript outside a browser, or rules: false");
    const r = await fetch(url);
    if (!r.ok) throw new Error(`cannot fetch the game's script: HTTP ${r.status}`);
    return from(`data:text/javascript,${encodeURIComponent(await r.text())}`);
  }
  try {
    return await from(url);
  } catch (err) {
    failedImports++;
    if (location.origin === url.origin) throw err;
    return from(new URL(url.pathname, location.href)).catch(() => Promise.reject(err));
  }
}

async function bytes(r: Response): Promise<Uint8Array> {
  if (!r.ok) throw new Error(`cannot fetch the map: HTTP ${r.status}`);
  return new Uint8Array(await r.arrayBuffer());
}

async function compile(r: Response): Promise<WebAssembly.Module> {
  if (!r.ok) throw new Error(`cannot fetch the prediction module: HTTP ${r.status}`);
  if (typeof WebAssembly.compileStreaming === 'function') return WebAssembly.compileStreaming(r);
  return WebAssembly.compile(await r.arrayBuffer());
}
