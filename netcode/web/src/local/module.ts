// Loads the WebAssembly module of a local match. Its side of these types is in cluster/local/serve_js.go.

import type { StoredEntry } from './storage.js';

/** What a match gets from the worker. */
export interface Host {
  /** JSON of the Go type local.Options. */
  readonly options: string;
  /** The names of the services that the page has, separated by spaces. */
  readonly services: string;
  readonly stored: readonly StoredEntry[];
  store(changes: readonly StoredEntry[]): void;
  call(service: string, request: string, answer: (text: string, failed: boolean) => void): void;
  opened(match: RunningMatch): void;
  failed(text: string): void;
}

export interface RunningMatch {
  readonly id: string;
  readonly continued: boolean;
  readonly unloadable?: string;
  /** JSON of a list of the Go type local.Player. */
  readonly players: string;
  readonly map: Uint8Array | undefined;
  enter(player: string): { token?: string; error?: string };
  hold(on: boolean): void;
  /** Returns a function that sends a message, or without one closes the socket. It must not be called after closed. */
  dial(received: (data: Uint8Array<ArrayBuffer>) => void, closed: (code: number, reason: string) => void): Send;
  /** Nothing may be called after it. */
  close(done: () => void): void;
}

export type Send = (data?: Uint8Array) => void;

export interface Game {
  /** The name under which its entries are stored. */
  readonly storage: string;
  open(host: Host): void;
}

/** The overtime command puts these before the worker's code: the files of this build, and Go's wasm_exec.js. */
declare const overtimeFiles: { readonly module: string; readonly bytes: number; readonly script?: string };
declare const Go: new () => { importObject: WebAssembly.Imports; run(instance: WebAssembly.Instance): Promise<void> };

/** Downloads the game. The result starts it, and calls crashed if it ever stops. */
export async function download(
  progress: (share: number) => void, crashed: (err: unknown) => void,
): Promise<() => Promise<Game>> {
  const { module, bytes, script } = overtimeFiles;
  const beside = (file: string) => new URL(file, import.meta.url).href;
  const [response, handlers] = await Promise.all([
    fetch(beside(module), { priority: 'low' }),
    script ? (import(beside(script)) as Promise<{ default: unknown }>) : undefined,
  ]);
  if (!response.ok) throw new Error(`${response.url}: HTTP ${response.status}`);
  let arrived = 0;
  const percent = (): number => Math.floor((100 * Math.min(arrived, bytes)) / bytes);
  const counted = response.body!.pipeThrough(new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, next) {
      const before = percent();
      arrived += chunk.length;
      if (percent() > before) progress(percent() / 100);
      next.enqueue(chunk);
    },
  }));
  // A blob need not stay in memory. Compiling the stream would depend on its Content-Type.
  const file = await new Response(counted).blob();
  if (file.size !== bytes) throw new Error(`${response.url} has ${file.size} bytes in place of ${bytes}`);
  return async () => {
    const go = new Go();
    const { instance } = await WebAssembly.instantiate(await file.arrayBuffer(), go.importObject);
    return new Promise((overtimeReady) => {
      Object.assign(globalThis, { overtimeReady, overtimeEngine: handlers?.default });
      go.run(instance).then(() => crashed(new Error('its program has stopped')), crashed);
    });
  };
}
