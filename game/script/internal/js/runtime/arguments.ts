// Reads what logic/arguments.go writes. The members of an object are evaluated in their order.

import type { Outcome } from '../game/handlers.ts';
import type { Score, Viewpoint, Visitor } from '../game/rules.ts';
import type { Entry, Event, Player } from '../game/tick.ts';
import type { Arrival, Origin, TransferResult } from '../game/transfers.ts';
import type { Reader, Writer } from './buffer.ts';
import { type Conversion, convert } from './numbers.ts';

export function readPlayer(from: Reader): Player {
  return {
    number: from.uint32(),
    team: from.uint32(),
    online: from.bool(),
    bot: from.bool(),
    spectator: from.bool(),
    name: from.string(),
    id: from.string(),
    claims: from.string(),
  };
}

/** By game.EventKind, which begins with 1. Commands are left out. */
const eventKinds = [undefined, 'join', 'leave', 'drop', 'return', undefined, 'admin', 'rename'] as const;

export function readRoster(from: Reader): { players: Player[]; events: Event[] } {
  const end = from.uint32() + from.at;
  const players: Player[] = [];
  for (let n = from.uint32(); n > 0; n--) players.push(readPlayer(from));
  const events: Event[] = [];
  while (from.at < end) {
    events.push({ kind: eventKinds[from.uint8()]!, player: from.uint32(), data: from.string() });
  }
  return { players, events };
}

export function readEntry(from: Reader): Entry {
  return {
    id: from.string(),
    name: from.string(),
    role: from.string(),
    status: from.string() as Entry['status'],
    number: from.uint32(),
    team: from.uint32(),
    party: from.uint32(),
    since: from.uint32(),
    came: from.uint32(),
    bot: from.bool(),
    replacement: from.bool(),
    finished: from.bool(),
    early: from.bool(),
  };
}

export function readOutcome(from: Reader, readReply: (from: Reader) => unknown): Outcome<unknown> {
  const kind = ([undefined, 'failed', 'refused', 'unknown'] as const)[from.uint8()];
  return kind ? { ok: false, kind, error: from.string() } : { ok: true, reply: readReply(from) };
}

const readNumbers = (from: Reader): number[] => Array.from({ length: from.uint32() }, () => from.uint32());

const readOrigin = (from: Reader): Origin => ({ match: from.string(), game: from.string(), name: from.string() });

export function readVisitor(from: Reader): Visitor {
  const visitor = { ...readPlayer(from), free: from.uint32(), now: from.float64(), transfer: from.string() };
  const origin = readOrigin(from);
  return { ...visitor, from: visitor.transfer ? origin : null };
}

export function readArrival(from: Reader): Arrival {
  return { from: readOrigin(from), players: readNumbers(from) };
}

export function readTransferResult(from: Reader): TransferResult {
  const to = { game: from.string(), name: from.string(), existing: from.bool() };
  const sent = { to, players: readNumbers(from) };
  const ended = readOutcome(from, () => undefined);
  const full = from.bool();
  if (ended.ok) return { ...sent, ok: true };
  return { ...sent, ok: false, full, error: ended.error, kind: ended.kind === 'refused' ? 'refused' : 'unknown' };
}

export function readViewpoint(from: Reader): Viewpoint {
  return { player: from.uint32(), team: from.uint32(), overview: from.bool() };
}

/** Returns the result of `viewpoint` with all its fields. */
export function checkViewpoint(v: Viewpoint): Required<Viewpoint> {
  if (typeof v !== 'object' || v === null) throw new TypeError('viewpoint must return granted, or another viewpoint');
  const player = whole(v.player ?? 0, 'the player of a viewpoint');
  return { player, team: whole(v.team ?? 0, 'the team of a viewpoint'), overview: Boolean(v.overview) };
}

/** Returns a number that must be a uint32. */
export function whole(value: unknown, name: string): number {
  if (typeof value === 'number' && value >>> 0 === value) return value;
  throw new TypeError(`${name} is ${String(value)}, but must be an integer from 0 to 4,294,967,295`);
}

/** Returns a number that must be an int32. */
export function points(rule: Conversion, value: unknown): number {
  if (typeof value === 'number' && (value | 0) === value) return value;
  const converted = convert(rule, value, 'int32', 'a score');
  if (converted !== undefined) return converted;
  throw new TypeError(`the points are ${String(value)}, which does not fit int32`);
}

export function writeScores(rule: Conversion, to: Writer, scores: readonly Score[]): void {
  to.uint32(scores.length);
  for (const score of scores) {
    to.uint32(whole(score.player ?? 0, 'the player of a score'));
    to.uint32(whole(score.team ?? 0, 'the team of a score'));
    to.uint32(points(rule, score.points));
  }
}
