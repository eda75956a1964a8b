// The rows of a container, grouped by the element that they are in and kept in order from one tree to the next.

import { difference, type Entity } from '../client/entity.js';
import { lowerBound, type Splice, spliced } from '../client/sorted.js';
import type { Container } from './layout.js';
import type { Branch, Entry, RowSource } from './tree.js';

/** The key of the root, which is the parent of rows that name none. */
export const ROOT_KEY = 1;

/** The rows of one element. */
export interface Member {
  readonly key: number;
  /**
   * Its rank, its index or, in a packed list, its end. In a sorted map it stands for the key, and need not be a number.
   * Another at, or another group, makes a new member.
   */
  readonly at: number;
  readonly group: Group;
  /** One for each part. It is replaced, never modified. */
  rows: readonly (Entity | undefined)[];
  /** Where it was last found in its group. */
  index: number;
  /** What the tree last had for this key. */
  entry: Entry | undefined;
  /** The member before it with the same key, which two channels may use. */
  twin: Member | undefined;
}

/** The members with one parent. */
export interface Group {
  readonly parent: number;
  /** Ordered by at, then by key. */
  members: readonly Member[];
  /** What was built of these members; undefined until then. */
  branch: Branch | undefined;
  /** The last change, if a branch was built of the members before it. */
  edit: Edit | undefined;
  /** What an update has found so far. A member whose rows or children have changed is in both. */
  gone: Member[];
  came: Member[];
}

export interface Edit {
  /** The branch before the change. */
  readonly base: Branch;
  readonly splice: Splice;
  readonly added: readonly Member[];
  /** The members are the same as before. */
  readonly samePlaces: boolean;
}

/** All rows with one key. */
interface Slot {
  readonly key: number;
  /** The row of a part is at the part's index. Those of further channels follow in steps of the number of parts. */
  rows: (Entity | undefined)[];
  member: Member | undefined;
  /** It has changed in this update, and no member has its rows yet. */
  touched: boolean;
}

const NONE: readonly never[] = [];

/** The groups of one container. */
export class Groups {
  readonly byParent = new Map<number, Group>();
  /** One for each child of the container. */
  readonly children: readonly Groups[];
  /** By part. */
  private readonly lists: (readonly Entity[])[];
  /** One undefined for each part. */
  private readonly noRows: readonly undefined[];
  private readonly slots = new Map<number, Slot>();
  /** The members that fill has made, in ascending order of key. Each moves to a slot when it is first touched. */
  private filled: (Member | undefined)[] = [];
  private filledKeys: readonly number[] = NONE;
  /** The keys of the rows whose id is not the server's. The client may forget that id before the row is gone. */
  private readonly confirmedKeys = new Map<Entity, number>();
  private readonly rankPart: number;
  private touched: Slot[] = [];

  constructor(
    readonly container: Container,
    private readonly keyMask: number,
  ) {
    this.children = container.children.map((child) => new Groups(child, keyMask));
    this.lists = container.parts.map(() => NONE);
    this.noRows = container.parts.map(() => undefined);
    this.rankPart = container.parts.findIndex((part) => part === container.rankPart);
  }

  /** Takes the present rows, also for the children. Returns the groups that have changed. */
  update(source: RowSource): readonly Group[] {
    const { parts } = this.container;
    let changed: Group[] | undefined;
    for (let part = 0; part < parts.length; part++) {
      const list = source.rows(parts[part]!.kind);
      if (parts.length === 1 && this.lists[0]!.length === 0 && list.length > 0) changed = this.fill(list, source);
      this.updatePart(part, list, source);
    }
    for (const child of this.children) {
      for (const { parent } of child.update(source)) if (!changed && this.slotOf(parent)) this.touch(parent);
    }
    if (!changed && this.touched.length === 0) return NONE;
    changed ??= [];
    for (const slot of this.touched) this.settle(slot, changed, source);
    this.touched = [];
    for (const group of changed) {
      applyChanges(group);
      if (group.members.length === 0) this.byParent.delete(group.parent);
    }
    return changed;
  }

  /**
   * The short way from no rows to many, as in a join: each row is a member. Returns the groups, or does nothing and
   * returns undefined if a key is not the row's alone.
   */
  private fill(list: readonly Entity[], source: RowSource): Group[] | undefined {
    const changed: Group[] = [];
    const members: Member[] = [];
    const keys: number[] = [];
    let group: Group | undefined;
    for (let i = 0, last = -1; i < list.length; i++) {
      const row = list[i]!;
      const { id } = row;
      const key = (id & this.keyMask) >>> 0;
      if (key <= last || source.serverId(id) !== id) {
        this.byParent.clear();
        return undefined;
      }
      keys.push((last = key));
      const parent = parentOf(row);
      if (group?.parent !== parent) group = noted(this.groupOf(parent), changed);
      const at = this.atOf(row, source);
      members.push({ key, at, group, rows: [row], index: 0, entry: undefined, twin: undefined });
      group.came.push(members[i]!);
    }
    this.lists[0] = list;
    this.filled = members;
    this.filledKeys = keys;
    return changed;
  }

  private updatePart(part: number, list: readonly Entity[], source: RowSource): void {
    if (list === this.lists[part]) return;
    const [gone, came] = difference(this.lists[part]!, list);
    const { confirmedKeys, keyMask, lists: { length: step } } = this;
    this.lists[part] = list;
    for (const row of gone) {
      const confirmed = confirmedKeys.size > 0 ? confirmedKeys.get(row) : undefined;
      if (confirmed !== undefined) confirmedKeys.delete(row);
      const { rows } = this.touch(confirmed ?? (row.id & keyMask) >>> 0);
      let at = part;
      while (rows[at] !== row) at += step;
      for (; at < rows.length; at += step) rows[at] = rows[at + step];
    }
    for (const row of came) {
      const id = source.serverId(row.id);
      const key = (id & keyMask) >>> 0;
      if (id !== row.id) confirmedKeys.set(row, key);
      const { rows } = this.touch(key);
      let at = part;
      while (rows[at]) at += step;
      rows[at] = row;
    }
  }

  /** The slot of a key; undefined if it has no rows. */
  private slotOf(key: number): Slot | undefined {
    let slot = this.slots.get(key);
    if (slot || this.filled.length === 0) return slot;
    const at = lowerBound(this.filledKeys, (k) => k < key);
    const member = this.filled[at];
    if (member?.key !== key) return undefined;
    this.filled[at] = undefined;
    this.slots.set(key, (slot = { key, rows: member.rows.slice(), member, touched: false }));
    return slot;
  }

  /** Returns the slot of a key, whose rows may then be modified. */
  private touch(key: number): Slot {
    let slot = this.slotOf(key);
    if (slot?.touched) return slot;
    if (slot) slot.rows = slot.rows.slice();
    else this.slots.set(key, (slot = { key, rows: this.noRows.slice(), member: undefined, touched: true }));
    slot.touched = true;
    this.touched.push(slot);
    return slot;
  }

  /** Gives a slot the members that its rows make, and notes the change in their groups. */
  private settle(slot: Slot, changed: Group[], source: RowSource): void {
    const { key, rows: all, member: old } = slot;
    const step = this.lists.length;
    for (let m = old; m; m = m.twin) noted(m.group, changed).gone.push(m);
    slot.member = undefined;
    slot.touched = false;
    for (let first = 0; all[first]; first += step) {
      const row = all[first]!;
      const rows = all.length === step ? all : [row, ...all.slice(1, step)];
      const at = this.atOf(row, source, this.rankPart > 0 ? rows[this.rankPart] : undefined);
      const parent = parentOf(row);
      if (first === 0 && old?.at === at && old.group.parent === parent && !old.twin) {
        old.rows = rows;
        slot.member = old;
      } else {
        const entry = ((first === 0 && old?.twin) || old)?.entry;
        slot.member = { key, at, group: this.groupOf(parent), rows, index: 0, entry, twin: slot.member };
      }
      noted(slot.member.group, changed).came.push(slot.member);
    }
    if (!slot.member && !all.some(Boolean)) this.slots.delete(key);
  }

  private groupOf(parent: number): Group {
    const found = this.byParent.get(parent);
    if (found) return found;
    const group = { parent, members: NONE, branch: undefined, edit: undefined, gone: [], came: [] };
    this.byParent.set(parent, group);
    return group;
  }

  /** The at of a member, from its first row and the one that has its rank. */
  private atOf(row: Entity, source: RowSource, ranked = row): number {
    const { mapKey, ordered } = this.container;
    if (mapKey && !ordered) return sortable(mapKey.decode(row, source.text)) as number;
    return ranked['$at'] ?? row['$end'] ?? 0;
  }
}

/** The server sorts strings by code point. For < to do the same, surrogates must follow all other code units. */
function sortable(key: unknown): unknown {
  return typeof key === 'string' ? key.replace(/[\ud7ff\ue000-\uffff]/g, '\ud7ff$&') : key;
}

function parentOf(row: Entity): number {
  return row['$in'] ?? ROOT_KEY;
}

/** Adds a group to a list at its first change. */
function noted(group: Group, changed: Group[]): Group {
  if (group.gone.length + group.came.length === 0) changed.push(group);
  return group;
}

function applyChanges(group: Group): void {
  const { members, gone, came: added, branch: base } = group;
  group.branch = undefined;
  group.gone = [];
  group.came = [];
  if (members.length === 0 && !base) {
    group.members = sorted(added, inOrder);
    return;
  }
  const place = (m: Member, from = 0) => lowerBound(members, (x) => inOrder(x, m) < 0, from);
  const indexOf = (m: Member) => (members[m.index] === m ? m.index : (m.index = members.indexOf(m, place(m))));
  const samePlaces = added.length === gone.length && added.every((m, i) => m === gone[i]);
  const removed = sorted(gone, (a, b) => indexOf(a) - indexOf(b)).map(indexOf);
  let from = 0;
  const inserted = samePlaces ? removed : sorted(added, inOrder).map((m) => (from = place(m, from)));
  const splice = { removed, inserted };
  if (!samePlaces) group.members = spliced(members, splice, added);
  group.edit = base && { base, splice, added: samePlaces ? gone : added, samePlaces };
}

/** Sorts a list, unless it is in order already, as most are. */
function sorted(list: Member[], order: (a: Member, b: Member) => number): Member[] {
  for (let i = 1; i < list.length; i++) if (order(list[i - 1]!, list[i]!) > 0) return list.sort(order);
  return list;
}

function inOrder(a: Member, b: Member): number {
  return a.at === b.at ? a.key - b.key : a.at < b.at ? -1 : 1;
}
