// The entries of a game's local match in IndexedDB. The tab that has opened them last holds them: each transaction
// replaces a random mark, and a tab that finds another mark than its last one writes nothing more. Unlike a Web Lock,
// that also works without HTTPS, and does not wait for a tab that the browser has frozen.

import type { LocalTrouble } from '../client/local.js';

/** A name and its value; undefined deletes the entry. */
export type StoredEntry = readonly [name: string, value: Uint8Array | undefined];

const TABLE = 'entries';
const MARK = 'mark';

const newMark = (): string => crypto.getRandomValues(new Uint32Array(2)).join();

const result = <T>(request: IDBRequest<T>): Promise<T> => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

const committed = (transaction: IDBTransaction): Promise<unknown> => new Promise((resolve, reject) => {
  transaction.oncomplete = resolve;
  transaction.onabort = () => reject(transaction.error);
});

export class GameStorage {
  /** It stays undefined unless all entries have been read, so that none is overwritten unseen. */
  private db: IDBDatabase | undefined;
  private mark: unknown;
  /** The newest values that are not stored yet. Those of a write that has failed go with the next one. */
  private unwritten = new Map<string, Uint8Array | undefined>();
  private writing: Promise<void> | undefined;
  private failing = false;

  constructor(
    private readonly game: string,
    private readonly tell: (trouble: LocalTrouble) => void,
  ) {}

  /** Takes the entries from the tab that has held them. It returns none if they cannot be read. */
  async open(): Promise<StoredEntry[]> {
    let entries: StoredEntry[] = [];
    try {
      const opening = indexedDB.open('overtime-local', 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore(TABLE);
      const db = await result(opening);
      db.onversionchange = () => db.close(); // the page deletes the database
      const transaction = db.transaction(TABLE, 'readwrite');
      const table = transaction.objectStore(TABLE);
      const all = IDBKeyRange.bound([this.game], [this.game, []]);
      const [keys, values] = await Promise.all([result(table.getAllKeys(all)), result(table.getAll(all))]);
      entries = keys.map((key, i) => [(key as string[])[1]!, values[i]]);
      this.mark = entries.find(([name]) => name === MARK)?.[1];
      this.db = db;
      await this.commit(table);
    } catch (err) {
      this.failed(err);
    }
    return entries;
  }

  /** Changes entries, all together or not at all. */
  write(changes: readonly StoredEntry[]): void {
    if (!this.db) return;
    for (const [name, value] of changes) this.unwritten.set(name, value);
    this.writing ??= this.drain().finally(() => (this.writing = undefined));
  }

  /** Waits for the writes. */
  async close(): Promise<void> {
    await this.writing;
    this.db?.close();
  }

  private async drain(): Promise<void> {
    while (this.db && this.unwritten.size > 0) {
      const changes = this.unwritten;
      this.unwritten = new Map();
      try {
        await this.store(this.db, changes);
        this.failing = false;
      } catch (err) {
        this.unwritten = new Map([...changes, ...this.unwritten]);
        return this.failed(err);
      }
    }
  }

  private async store(db: IDBDatabase, changes: typeof this.unwritten): Promise<void> {
    const table = db.transaction(TABLE, 'readwrite').objectStore(TABLE);
    if ((await result(table.get([this.game, MARK]))) !== this.mark) {
      db.close();
      this.db = undefined;
      return this.tell({ kind: 'replaced', text: 'the match continues in another tab' });
    }
    try {
      for (const [name, value] of changes) {
        if (value) table.put(value, [this.game, name]);
        else table.delete([this.game, name]);
      }
    } catch (err) {
      table.transaction.abort(); // or it would commit a part
      throw err;
    }
    await this.commit(table);
  }

  private async commit(table: IDBObjectStore): Promise<void> {
    const mark = newMark();
    table.put(mark, [this.game, MARK]);
    await committed(table.transaction);
    this.mark = mark;
  }

  private failed(err: unknown): void {
    const state = (err as Error | null)?.name === 'QuotaExceededError' ? 'full' : 'blocked';
    const text = `your progress is not being saved, because the browser's storage is ${state}`;
    if (!this.failing) this.tell({ kind: 'storage', text });
    this.failing = true;
  }
}
