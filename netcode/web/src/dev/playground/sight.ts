// Who sees what: compares the states and the messages that the seats have received. It is pure.

export const isGroup = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

const listed = new WeakMap<object, unknown>();

/** Returns a state with each Map as the list of entries that the server has. Equal parts stay the same objects. */
export function withLists(value: unknown): unknown {
  if (!isGroup(value)) return value;
  if (listed.has(value)) return listed.get(value);
  let copy: unknown;
  if (value instanceof Map) copy = Array.from(value, ([mapKey, x]) => entryOf(mapKey, withLists(x)));
  else if (Array.isArray(value)) copy = value.map(withLists);
  else copy = Object.fromEntries(Object.entries(value).map(([key, x]) => [key, withLists(x)]));
  listed.set(value, copy);
  return copy;
}

const entryOf = (mapKey: unknown, value: unknown): object =>
  isGroup(value) && !Array.isArray(value) ? { mapKey, ...value } : { mapKey, value };

/** Whether two values may be views of the same thing: no field that both have differs. */
function agree(a: unknown, b: unknown): boolean {
  if (a === null || b === null || a === undefined || b === undefined || Array.isArray(a)) return true;
  if (!isGroup(a) || !isGroup(b)) return Object.is(a, b);
  return Object.keys(a).every((key) => agree(a[key], b[key]));
}

/** What another seat has of a member. Its lists may lack elements, so that the indices differ. */
function counterpart(mine: unknown, key: string, theirs: unknown): unknown {
  if (!isGroup(theirs)) return undefined;
  const there = theirs[key] ?? undefined;
  if (!isGroup(mine)) return Object.is(mine, there) ? there : undefined;
  if (!Array.isArray(theirs) || (there !== undefined && agree(mine, there))) return there;
  return theirs.find((x) => x !== null && agree(mine, x));
}

/**
 * Returns the outermost parts of a seat's state that fewer seats see than what is around them, each with the number of
 * those seats. Their paths are like /players/0/dice. The other states must be of the same tick.
 */
export function compare(mine: unknown, others: unknown[], path = '', seers = new Map<string, number>()): typeof seers {
  if (!isGroup(mine) || others.length === 0) return seers;
  for (const [key, value] of Object.entries(mine)) {
    if (value === null || value === undefined) continue; // that is how a hidden pointer or slot looks
    const theirs = others.map((other) => counterpart(value, key, other)).filter((x) => x !== undefined);
    if (theirs.length < others.length) seers.set(`${path}/${key}`, theirs.length + 1);
    compare(value, theirs, `${path}/${key}`, seers);
  }
  return seers;
}

/** The teams that a roster names, as a value to show and compare. It is empty if there are none. */
export function teams(roster: readonly { name: string; team: number }[] = []): object {
  const known = roster.filter((m) => m.team !== 0).map(({ name, team }) => ({ name, team }));
  return known.length > 0 ? { 'teams in the roster': known } : {};
}

/** States that a seat keeps: enough for one that lags some seconds behind the others. */
const KEPT_STATES = 512;

/** A seat's recent states. */
export class History {
  private readonly states: { tick: number; state: unknown }[] = [];

  add(tick: number, state: unknown): void {
    if (state === undefined || state === this.states.at(-1)?.state) return;
    if (this.states.push({ tick, state }) > KEPT_STATES) this.states.shift();
  }

  /** The state that held at a tick, if it is known. */
  at(tick: number): unknown {
    return this.states.findLast((s) => s.tick <= tick)?.state;
  }
}

/** One message of the server, and the seats that have received it. */
export interface Delivery<S> {
  readonly text: string;
  readonly tick: number;
  readonly seats: S[];
  /** Those that could have: the seats that were connected, and those that got it when they came back. */
  readonly audience: Set<S>;
}

const KEPT_DELIVERIES = 1000;

/** Messages have no ids, so two seats have received the same one if text and time are the same. */
export class Deliveries<S> {
  private readonly all: Delivery<S>[] = [];

  /** Notes that a seat has received a text, which was sent between two ticks. */
  add(seat: S, text: string, tick: number, [from, to]: [number, number], connected: S[]): Delivery<S> {
    let found = this.all.find((d) => d.text === text && d.tick >= from && d.tick <= to && !d.seats.includes(seat));
    if (!found) {
      found = { text, tick, seats: [], audience: new Set(connected) };
      if (this.all.push(found) > KEPT_DELIVERIES) this.all.shift();
    }
    found.seats.push(seat);
    found.audience.add(seat);
    return found;
  }
}
