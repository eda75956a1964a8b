// The layout of a game of package structs. The server spells it out in the names of kinds and fields, so a page needs
// no generated code at run time; game/structs/layout.go defines the notation.

import type { Bigints } from '../client/json.js';
import type { Controls } from '../client/messages.js';
import type { Entity } from '../client/view.js';
import { rotationDecoder } from './rotation.js';

/** What the layout needs to know of a kind. */
export interface KindNames {
  readonly name: string;
  readonly fields: readonly { readonly name: string; readonly bits: number }[];
}

export type TextLookup = (value: number) => string;

/** A scalar of an element. */
export interface Column {
  /** Property names from the element to the value; empty if the element is the value. */
  path: readonly string[];
  decode(row: Entity, text: TextLookup): unknown;
}

/** One kind of row of a table. */
export interface Part {
  readonly kind: string;
  readonly columns: Column[];
}

/** The root, or a slice, array, map, pointer or predicted struct. */
export interface Container {
  shape: 'slice' | 'array' | 'map' | 'pointer' | 'struct';
  /** Of an array. */
  readonly length: number;
  /** Property names from the parent's element to the container. */
  path: readonly string[];
  /** The first exists for every element that the player sees. */
  readonly parts: Part[];
  readonly children: Container[];
  /** Whether each row holds many scalars of a list. */
  packed: boolean;
  /** The key of a map's entry, with all its digits. */
  mapKey?: Column;
  /** It is an orderedMap, whose entries are ranked as those of a slice. Any other map is sorted by key. */
  ordered?: boolean;
  /** The field that identifies an element, with all its digits, and the index of its part. */
  id?: { readonly part: number; readonly column: Column };
  /** The further part that has the order of a slice. */
  rankPart?: Part;
  /** The kind of a union whose fields it has. */
  variant?: string;
}

export interface Layout {
  /** The names that it was read from. */
  readonly source: string;
  readonly root: Container;
  /** Clears the kind in a row's id; what remains is the key of the element. */
  readonly keyMask: number;
  /** Where the bigints and unions are in replies by command, in messages by type, and in results. */
  readonly replyBigints: ReadonlyMap<string, Bigints>;
  readonly messageBigints: ReadonlyMap<string, Bigints>;
  readonly resultBigints: Bigints | undefined;
  /** Turns the game's input into axes and buttons. */
  encodeInput(input: Readonly<Record<string, unknown>>): Controls;
}

/** The description in a welcome; game/structs/typeinfo.go defines it. */
interface TypeInfo {
  ids?: Record<string, string>;
  variants?: Record<string, string>;
  entries?: Record<string, boolean>;
  replies?: Record<string, Bigints>;
  messages?: Record<string, Bigints>;
  result?: Bigints;
}

const ROOT = 'state';
/** A game with more kinds has keys of 23 bits instead of 26. */
const BASIC_KINDS = 32;
const SHAPES: Record<string, Container['shape']> = { '[]': 'slice', '{}': 'map', '?': 'pointer', '!': 'struct' };

/**
 * Reads the layout from the kinds of a welcome; undefined if the game does not use package structs. It returns the
 * previous layout if that is the same, so that the parts of the state keep their identity across a reconnect.
 */
export function parseLayout(kinds: readonly KindNames[], description = '', previous?: Layout): Layout | undefined {
  const source = JSON.stringify(kinds.map((k) => [k.name, k.fields.map((f) => f.name)])) + description;
  if (source === previous?.source) return previous;
  const input = kinds.find((k) => k.name === ROOT)?.fields[0]?.name;
  if (!input?.startsWith('$input')) return undefined;
  const containers = new Map<string, Container>();
  const containerOf = (name: string): Container => {
    let c = containers.get(name);
    if (c) return c;
    const slash = name.lastIndexOf('/');
    containers.set(name, (c = parseContainer(slash < 0 ? '' : name.slice(slash + 1))));
    if (slash >= 0) containerOf(name.slice(0, slash)).children.push(c);
    return c;
  };
  const info = JSON.parse(description || '{}') as TypeInfo; // read by quoted names, which the bundler leaves alone
  const own = kinds.filter((k) => k.name.startsWith(ROOT));
  for (const kind of own) {
    const [name = '', part = '0'] = kind.name.split('~');
    addPart(containerOf(name), Number(part), kind, info['ids']?.[name]);
  }
  for (const [name, kind] of Object.entries(info['variants'] ?? {})) containerOf(name).variant = kind;
  for (const [name, wraps] of Object.entries(info['entries'] ?? {})) makeOrderedMap(containerOf(name), wraps);
  return {
    source,
    root: containerOf(ROOT),
    keyMask: own.length > BASIC_KINDS ? 0x807fffff : 0x83ffffff,
    replyBigints: new Map(Object.entries(info['replies'] ?? {})),
    messageBigints: new Map(Object.entries(info['messages'] ?? {})),
    resultBigints: info['result'],
    encodeInput: inputEncoder(input.split(' ').slice(1)),
  };
}

function parseContainer(segment: string): Container {
  const [, path = '', suffix = ''] = /^([^[{?!]*)(.*)$/.exec(segment)!;
  const shape = SHAPES[suffix || '!'] ?? 'array';
  const length = shape === 'array' ? Number(suffix.slice(1, -1)) : 0;
  return { shape, length, path: splitPath(path), parts: [], children: [], packed: false };
}

/** Turns a slice of entries into a map. An entry begins with its key, and may wrap its value in a field. */
function makeOrderedMap(c: Container, wraps: boolean): void {
  c.shape = 'map';
  c.ordered = true;
  c.mapKey = c.parts[0]!.columns.shift();
  if (!wraps) return;
  for (const inner of [...c.parts.flatMap((p) => p.columns), ...c.children]) inner.path = inner.path.slice(1);
}

function splitPath(path: string): string[] {
  return path === '' ? [] : path.split('.');
}

function addPart(c: Container, index: number, kind: KindNames, idField: string | undefined): void {
  const columns: Column[] = [];
  const part = (c.parts[index] = { kind: kind.name, columns });
  kind.fields.forEach(({ name, bits }, i) => {
    const [path = '', code = ''] = name.split(':');
    const column = (as: string) => ({
      path: splitPath(path),
      decode: as === 'q'
        ? rotationDecoder(kind.fields.slice(i, i + 6).map((f) => f.name))
        : decoder(name, as, bits, kind.fields[i + 1]?.name ?? ''),
    });
    const exact = EXACT[code] ?? code;
    if (path === '$key') c.mapKey = column(exact);
    else if (path === '$end') c.packed = true;
    else if (path === '$at' && index > 0) c.rankPart = part;
    else if (!path.startsWith('$')) columns.push(column(code));
    if (path === idField) c.id = { part: index, column: column(exact) };
  });
}

/** The encodings that keep all digits of a 64-bit integer. */
const EXACT: Record<string, string> = { l: 'L', u: 'U' };

const scratch = new DataView(new ArrayBuffer(8));

/** Joins the halves of a 64-bit value. The high one is what the signed low one lacks. */
function join64(low: number, high: number): DataView {
  scratch.setInt32(0, low < 0 ? high - 1 : high);
  scratch.setInt32(4, low);
  return scratch;
}

function decoder(name: string, code: string, bits: number, high: string): Column['decode'] {
  switch (code) {
    case '':
      return (row) => row[name];
    case 'b':
      return (row) => row[name] !== 0;
    case 's':
      return (row, text) => text(row[name]!);
    case 'a':
      return (row) => row[name]! / (2 ** bits / (2 * Math.PI));
    case 'f':
      return (row) => join64(row[name]!, 0).getFloat32(4);
    case 'd':
      return (row) => join64(row[name]!, row[high]!).getFloat64(0);
    case 'L':
      return (row) => join64(row[name]!, row[high]!).getBigInt64(0);
    case 'U':
      return (row) => join64(row[name]!, row[high]!).getBigUint64(0);
    case 'l': // by arithmetic, because an interpolated low half has a fraction
      return (row) => row[high]! * 2 ** 32 + row[name]!;
    case 'u':
      return (row) => (row[high]! >>> 0 || (row[name]! < 0 ? 2 ** 32 : 0)) * 2 ** 32 + row[name]!;
    default:
      return (row) => row[name]! / Number(code);
  }
}

const AXIS_STEPS = 32767;

function inputEncoder(fields: readonly string[]): Layout['encodeInput'] {
  const parsed = fields.map((f) => f.split(/[.:]/) as [name: string, codeOrComponent: string, code?: string]);
  return (input) => {
    const axes: number[] = [];
    let buttons = 0;
    let bit = 1;
    for (const [name, second, third] of parsed) {
      const code = third ?? second;
      const field = input[name] as Readonly<Record<string, unknown>> | undefined;
      const value = Number(third ? field?.[second] : field) || 0;
      if (code === 'b') {
        if (value !== 0) buttons |= bit;
        bit <<= 1;
      } else if (code === 'a') axes.push((Math.round((value / Math.PI) * 2 ** 15) << 16) >> 16);
      else if (code === 'f') axes.push(Math.round(Math.max(-1, Math.min(1, value)) * AXIS_STEPS));
      else axes.push(Math.round(value));
    }
    return { axes, buttons };
  };
}
