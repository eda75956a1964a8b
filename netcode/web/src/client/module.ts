// The WebAssembly module with a game's rules, which is package game/page of the server, and the system that it runs on.

/** How the two talk: page.Version. */
const VERSION = 1;
const EBADF = 8; // there are no files

/** What package game/page exports. */
export interface Exports {
  memory: WebAssembly.Memory;
  version?(): number;
  _initialize(): void;
  room(words: number): number;
  exchange(): number;
  result(): number;
}

/** The handlers of a game in TypeScript, which returns the further imports for one instance of the module. */
export type Script = (exports: () => Exports) => WebAssembly.ModuleImports;

/** Starts a module. It fails if the module talks in another way than this client. */
export async function instantiate(module: WebAssembly.Module, script?: Script): Promise<Exports> {
  let x: Exports;
  let said = ''; // by the rules, piece by piece
  let clock = new Uint32Array();
  const memory = () => new DataView(x.memory.buffer);
  const system: Record<string, (...args: never[]) => unknown> = {
    random_get: (at: number, n: number) => (crypto.getRandomValues(new Uint8Array(x.memory.buffer, at, n)), 0),
    clock_time_get: (_: number, __: bigint, at: number) => { // physics engines time each part of each step
      if (clock.length === 0) clock = new Uint32Array(x.memory.buffer); // also after the memory has grown
      const ns = performance.now() * 1e6;
      clock[at >>> 2] = ns % 2 ** 32;
      clock[(at >>> 2) + 1] = ns / 2 ** 32;
      return 0;
    },
    args_sizes_get: (a: number, b: number) => (memory().setUint32(a, 0, true), memory().setUint32(b, 0, true), 0),
    environ_sizes_get: (a: number, b: number) => (memory().setUint32(a, 0, true), memory().setUint32(b, 0, true), 0),
    poll_oneoff: (_: number, __: number, ___: number, done: number) => (memory().setUint32(done, 1, true), 0),
    args_get: () => 0,
    environ_get: () => 0,
    sched_yield: () => 0,
    fd_write: (_: number, parts: number, n: number, done: number) => {
      let all = 0;
      for (let i = 0; i < n; i++) {
        const at = memory().getUint32(parts + 8 * i, true);
        const length = memory().getUint32(parts + 8 * i + 4, true);
        if (said === '') queueMicrotask(() => (console.warn(`overtime: prediction module: ${said}`), (said = '')));
        said += new TextDecoder().decode(new Uint8Array(x.memory.buffer, at, length));
        all += length;
      }
      memory().setUint32(done, all, true);
      return 0;
    },
    proc_exit: (code: number) => {
      throw new Error(`the prediction module exited with code ${code}`);
    },
  };
  const imports: WebAssembly.ModuleImports = {};
  for (const { name } of WebAssembly.Module.imports(module)) {
    imports[name] = (system[name] ?? (() => EBADF)) as WebAssembly.ImportValue;
  }
  const all = { wasi_snapshot_preview1: imports, overtime: script?.(() => x) ?? {} };
  x = (await WebAssembly.instantiate(module, all)).exports as unknown as Exports;
  x._initialize();
  if (x.version?.() !== VERSION || !('exchange' in x)) {
    throw new Error('the prediction module and the client differ in version: rebuild it with overtime page');
  }
  return x;
}
