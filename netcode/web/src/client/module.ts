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
  setup(): number;
  see(): void;
  /** Modules of older releases lack it. */
  patch?(): void;
  /** Modules of older releases lack it. */
  clock?(tick: number, high: number, low: number): void;
  play(to: number): number;
  result(): number;
}

/** Starts a module. It fails if the module talks in another way than this client. */
export async function instantiate(module: WebAssembly.Module): Promise<Exports> {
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
  x = (await WebAssembly.instantiate(module, { wasi_snapshot_preview1: imports })).exports as unknown as Exports;
  x._initialize();
  if (x.version?.() !== VERSION) {
    throw new Error('the prediction module and the server differ in version: rebuild it with overtime page');
  }
  return x;
}

/** Writes what the rules are to read. */
export class Words {
  private readonly at: number;
  private readonly b: Int32Array;
  private n = 0;

  constructor(x: Exports, size: number) {
    this.at = x.room(Math.ceil(size));
    this.b = new Int32Array(x.memory.buffer, this.at, Math.ceil(size));
  }

  put(...values: readonly number[]): void {
    for (const v of values) this.b[this.n++] = v;
  }

  all(values: Int32Array): void {
    this.b.set(values, this.n);
    this.n += values.length;
  }

  bytes(b: Uint8Array): void {
    this.put(b.length);
    new Uint8Array(this.b.buffer, this.at + 4 * this.n, b.length).set(b);
    this.n += Math.ceil(b.length / 4);
  }
}
