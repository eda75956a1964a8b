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

type Changes = Map<string, Uint8Array | undefined>;

export class GameStorage {
  private db: IDBDatabase | undefined;
  /** All entries with their newest values. Nothing is written unless they have been read, and this tab holds them. */
  private entries: Changes | undefined;
  /** This tab's last mark, and that of a write that may have been committed as the connection was lost. */
  private marks: unknown[] = [];
  /** The newest values that are not stored yet. Those of a write that has failed go with the next one. */
  private unwritten: Changes = new Map();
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
      await this.transact(async (table) => {
        const all = IDBKeyRange.bound([this.game], [this.game, []]);
        const [keys, values] = await Promise.all([result(table.getAllKeys(all)), result(table.getAll(all))]);
        entries = keys.map((key, i) => [(key as string[])[1]!, values[i]]);
        this.entries = new Map(entries);
        await this.commit(table, this.entries.get(MARK));
      });
    } catch (err) {
      this.failed(err);
    }
    return entries;
  }

  /** Changes entries, all together or not at all. */
  write(changes: readonly StoredEntry[]): void {
    if (!this.entries) return;
    for (const [name, value] of changes) {
      this.unwritten.set(name, value);
      if (value) this.entries.set(name, value);
      else this.entries.delete(name);
    }
    this.writing ??= this.drain().finally(() => (this.writing = undefined));
  }

  /** Waits for the writes. */
  async close(): Promise<void> {
    await this.writing;
    this.release();
  }

  private release(): void {
    this.entries = undefined;
    this.db?.close();
  }

  private async connect(): Promise<IDBDatabase> {
    const opening = indexedDB.open('overtime-local', 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore(TABLE);
    const db = await result(opening);
    db.onversionchange = () => { // the page deletes the database, and wants none
      this.release();
      this.failed(undefined);
    };
    return db;
  }

  /** Runs a transaction, and once more on a new connection if it fails. iOS closes those of tabs in the background. */
  private async transact(work: (table: IDBObjectStore) => Promise<void>): Promise<void> {
    for (let again = true; ; again = false) {
      try {
        this.db ??= await this.connect();
        return await work(this.db.transaction(TABLE, 'readwrite').objectStore(TABLE));
      } catch (err) {
        this.db?.close();
        this.db = undefined;
        if (!again) throw err;
      }
    }
  }

  private async drain(): Promise<void> {
    while (this.entries && this.unwritten.size > 0) {
      const changes = this.unwritten;
      this.unwritten = new Map();
      try {
        await this.transact((table) => this.store(table, changes));
        this.failing = false;
      } catch (err) {
        this.unwritten = new Map([...changes, ...this.unwritten]);
        return this.failed(err);
      }
    }
  }

  private async store(table: IDBObjectStore, changes: Changes): Promise<void> {
    const mark: unknown = await result(table.get([this.game, MARK]));
    if (!this.entries) return;
    if (mark !== undefined && !this.marks.includes(mark)) {
      this.release();
      return this.tell({ kind: 'replaced', text: 'the match continues in another tab' });
    }
    try {
      for (const [name, value] of mark === undefined ? this.entries : changes) { // the browser has deleted them all
        if (value) table.put(value, [this.game, name]);
        else table.delete([this.game, name]);
      }
    } catch (err) {
      table.transaction.abort(); // or it would commit a part
      throw err;
    }
    await this.commit(table, mark);
  }

  private async commit(table: IDBObjectStore, found: unknown): Promise<void> {
    const mark = newMark();
    this.marks = [found, mark];
    table.put(mark, [this.game, MARK]);
    await committed(table.transaction);
    this.marks = [mark];
  }

  private failed(err: unknown): void {
    const state = (err as Error | null)?.name === 'QuotaExceededError' ? 'full' : 'blocked';
    const text = `your progress is not being saved, because the browser's storage is ${state}`;
    if (!this.failing) this.tell({ kind: 'storage', text });
    this.failing = true;
  }
}
