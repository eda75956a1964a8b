// Runs the served prediction module for a web export of Godot. "make bundle" puts it into the addon, whose
// web_module.gd calls it. Godot's bridge cannot pass arrays or catch exceptions, so both become strings.

import { type Exports, instantiate } from '../client/module.js';

/** How many bytes become characters in one call, whose number of arguments is limited. */
const CHUNK = 4096;

class Host {
  private exports: Exports | undefined;
  private error = '';

  constructor(url: string) {
    this.load(url).catch((err: unknown) => (this.error = String(err)));
  }

  isReady(): boolean {
    return this.exports !== undefined;
  }

  /** Why the module could not start, or has ended. */
  failure(): string {
    return this.error;
  }

  /** Takes and returns words in base64. The answer is empty if the module has ended. */
  exchange(request: string): string {
    try {
      const [x, bytes] = [this.exports!, atob(request)];
      const at = x.room(bytes.length / 4) >>> 0;
      if (at === 0) throw new Error('the state is too large for the prediction module');
      const room = new Uint8Array(x.memory.buffer, at, bytes.length);
      for (let i = 0; i < bytes.length; i++) room[i] = bytes.charCodeAt(i);
      const [words, result] = [x.exchange(), x.result() >>> 0];
      const answer = new Uint8Array(x.memory.buffer, result, 4 * words);
      let text = '';
      for (let i = 0; i < answer.length; i += CHUNK) text += String.fromCharCode(...answer.subarray(i, i + CHUNK));
      return btoa(text);
    } catch (err) {
      this.error = String(err);
      return '';
    }
  }

  private async load(url: string): Promise<void> {
    // The address has two hashes with a plus sign between them; see rules.ts.
    if (/%2B[^/]*$/i.test(url)) throw new Error('only the web client can predict a game in TypeScript');
    const response = await fetch(url);
    if (!response.ok) throw new Error(`cannot fetch the prediction module: HTTP ${response.status}`);
    this.exports = await instantiate(await WebAssembly.compile(await response.arrayBuffer()));
  }
}

Object.assign(globalThis, { overtimeGodot: { start: (url: string) => new Host(url) } });
