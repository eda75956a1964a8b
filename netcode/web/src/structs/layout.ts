// The layout of a game of package structs. The server spells it out in the names of kinds and fields, so a page needs
// no generated code at run time; game/structs/layout.go defines the notation.

import type { Controls } from '../client/messages.js';
import type { Entity } from '../client/view.js';

/** What the layout needs to know of a kind. */
export interface KindNames {
  readonly name: string;
  readonly fields: readonly { readonly name: string; readonly bits: number }[];
}

export type TextLookup = (value: number) => string;

/** A scalar of an element. */
export interface Column {
  /** Property names from the element to the value; empty if the element is the value. */
  readonly path: readonly string[];
  decode(row: Entity, text: TextLookup): unknown;
}

/** One kind of row of a table. */
export interface Part {
  readonly kind: string;
  readonly columns: readonly Column[];
}

/** The root, or a slice, array, map, pointer or predicted struct. */
export interface Container {
  readonly shape: 'slice' | 'array' | 'map' | 'pointer' | 'struct';
  /** Of an array. */
  readonly length: number;
  /** Property names from the parent's element to the container. */
  readonly path: readonly string[];
  /** The first exists for every element that the player sees. */
  readonly parts: Part[];
  readonly children: Container[];
  /** Whether each row holds many scalars of a list. */
  packed: boolean;
  mapKey?: Column;
}

export interface Layout {
  /** The names that it was read from. */
  readonly source: string;
  readonly root: Container;
  /** Turns the game's input into axes and buttons. */
  encodeInput(input: Readonly<Record<string, unknown>>): Controls;
}

const ROOT = 'state';
const SHAPES: Record<string, Container['shape']> = { '[]': 'slice', '{}': 'map', '?': 'pointer', '!': 'struct' };

/**
 * Reads the layout from the kinds of a welcome; undefined if the game does not use package structs. It returns the
 * previous layout if that is the same, so that the parts of the state keep their identity across a reconnect.
 */
export function parseLayout(kinds: readonly KindNames[], previous?: Layout): Layout | undefined {
  const source = JSON.stringify(kinds.map((k) => [k.name, k.fields.map((f) => f.name)]));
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
  for (const kind of kinds) {
    if (!kind.name.startsWith(ROOT)) continue;
    const [name = '', part = '0'] = kind.name.split('~');
    addPart(containerOf(name), Number(part), kind);
  }
  return { source, root: containerOf(ROOT), encodeInput: inputEncoder(input.split(' ').slice(1)) };
}

function parseContainer(segment: string): Container {
  const [, path = '', suffix = ''] = /^([^[{?!]*)(.*)$/.exec(segment)!;
  const shape = SHAPES[suffix || '!'] ?? 'array';
  const length = shape === 'array' ? Number(suffix.slice(1, -1)) : 0;
  return { shape, length, path: splitPath(path), parts: [], children: [], packed: false };
}

function splitPath(path: string): string[] {
  return path === '' ? [] : path.split('.');
}

function addPart(c: Container, index: number, kind: KindNames): void {
  const columns: Column[] = [];
  kind.fields.forEach(({ name, bits }, i) => {
    const [path = '', code = ''] = name.split(':');
    const column = { path: splitPath(path), decode: decoder(name, code, bits, kind.fields[i + 1]?.name ?? '') };
    if (path === '$key') c.mapKey = column;
    else if (path === '$end') c.packed = true;
    else if (!path.startsWith('$')) columns.push(column);
  });
  c.parts[index] = { kind: kind.name, columns };
}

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
  const parsed = fields.map((f) => f.split(':') as [name: string, code: string]);
  return (input) => {
    const axes: number[] = [];
    let buttons = 0;
    let bit = 1;
    for (const [name, code] of parsed) {
      const value = Number(input[name] ?? 0) || 0;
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
