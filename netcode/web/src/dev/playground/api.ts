// Calls to overtime dev. cmd/overtime/internal/develop/playground.go has the routes.

import { Digits, type Json } from './shared.js';

export class Refusal extends Error {
  constructor(message: string, readonly status: number) {
    super(message);
  }
}

/** Returns the text of the answer. A body that is a string is JSON already. */
export async function request(method: string, path: string, body?: object | string): Promise<string> {
  const json = typeof body === 'object' ? JSON.stringify(body) : body;
  const answer = await fetch(`/_dev/playground/${path}`, { method, body: json }).catch(() => {
    throw new Refusal('overtime dev does not respond', 0);
  });
  const text = await answer.text();
  if (answer.ok) return text;
  const isProblem = answer.headers.get('Content-Type')?.includes('json');
  throw new Refusal(isProblem ? (JSON.parse(text) as { detail: string }).detail : text.trim(), answer.status);
}

export const call = async <T>(...args: Parameters<typeof request>): Promise<T> =>
  JSON.parse((await request(...args)) || 'null') as T;

/** Turns exact JSON into values like those of the web client: an integer that a number would round is a bigint. */
export function plain(value: Json | undefined): unknown {
  if (value instanceof Digits) {
    return /^-?\d+$/.test(value.text) && !Number.isSafeInteger(+value.text) ? BigInt(value.text) : +value.text;
  }
  if (value instanceof Map) return Object.fromEntries([...value].map(([name, x]) => [name, plain(x)]));
  return Array.isArray(value) ? value.map(plain) : value;
}
