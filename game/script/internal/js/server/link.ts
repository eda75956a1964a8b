// What the library needs of the program that runs server.ts. The two are bundled apart, and meet in Server.connect.

import type { AnyType } from '../game/types.ts';

/** A response with a problem document. */
export interface Problem {
  readonly status: number;
  readonly headers: Record<string, string>;
  readonly body: string;
}

export const problemPrefix = 'urn:overtime:problem:';

export function problem(status: number, title: string, code: string, detail: string): Problem {
  const body = JSON.stringify({ type: problemPrefix + code, title, status, detail });
  const headers = {
    'Content-Type': 'application/problem+json', 'Cache-Control': 'no-store', 'X-Content-Type-Options': 'nosniff',
  };
  return { status, headers, body };
}

/** Why the node has not done what it was asked for. */
export interface Failure {
  readonly text: string;
  readonly kind: 'failed' | 'refused' | 'unknown';
  readonly held?: { readonly match: string; readonly player: string };
  /** What a player is told. An unexpected error has none. */
  readonly problem?: Problem;
}

/** The outcome of a question. */
export interface Answer {
  readonly value?: unknown;
  readonly failure?: Failure;
}

/** Carries the values of one type to the node and back, as text. */
export interface Copier {
  /** Describes the type for the node. */
  readonly type: unknown;
  /** Throws if the value does not fit. `name` is what the message calls it. */
  write(value: unknown, name: string): string;
  read(text: string): unknown;
}

/** The way to a node. */
export interface Link {
  /** Has the node run one of its methods; package scripted lists them. */
  ask(method: string, fields: object): Promise<Answer>;
  copier(type: AnyType): Copier;
  /** Logs an exception. */
  report(error: unknown): void;
}

let link: Link | undefined;

export function connect(to: Link): void {
  link = to;
}

export function linked(): Link {
  if (link) return link;
  throw new Error('the node starts after server.ts has been loaded: use it in a route, a service, a hook or a timer');
}

/** Returns the text of what `refuse` has made. */
export function refusalOf(value: unknown): string | undefined {
  const text = (value as { $refused?: unknown } | null | undefined)?.$refused;
  return typeof text === 'string' ? text : undefined;
}
