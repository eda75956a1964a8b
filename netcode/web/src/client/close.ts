// What a client does about the end of a connection. The table is that of schema/closecode.go; a test compares the two.

export type Action =
  | 'resume' // resume; after the first failed attempt with back-off
  | 'backoff' // resume, but wait first
  | 'move' // resume there now; the reason carries the address
  | 'retry' // connect again after back-off; the seat, if any, is kept
  | 'lobby' // this match is lost: find another
  | 'stop'; // do not connect again

/** The close code for a client that is too old for the server. */
export const OUTDATED = 4012;

/** Those of WebSockets (RFC 6455), and the product's own from 4000 on. */
const codes: Readonly<Record<number, readonly [Action, string]>> = {
  1000: ['stop', 'normal closure'],
  1001: ['resume', 'going away'],
  1002: ['stop', 'protocol error'],
  1003: ['stop', 'unsupported data'],
  1007: ['stop', 'inconsistent data'],
  1009: ['stop', 'message too big'],
  1011: ['backoff', 'internal error'],
  4000: ['lobby', 'match failed'],
  4001: ['stop', 'token missing, wrong or expired'],
  4002: ['stop', 'malformed message'],
  4003: ['stop', 'not allowed'],
  4004: ['stop', 'match is over or unknown'],
  4005: ['stop', 'replaced by a newer connection'],
  4006: ['stop', 'resume token used or wrong'],
  4007: ['resume', 'sequence out of bounds'],
  4008: ['backoff', 'rate limit'],
  4009: ['resume', 'no heartbeat'],
  4010: ['move', 'moved'],
  4011: ['resume', 'too slow for too long'],
  4012: ['stop', 'protocol version'],
  4013: ['retry', 'server full or draining'],
  4014: ['stop', 'removed'],
};

/**
 * The action for a close code. No code (0, 1005, or 1006 as browsers report it) is a broken connection and is resumed, so is a
 * server that goes away (1001); a protocol error, bad data or a message too big would only happen again; any other code is
 * resumed after back-off.
 */
export function actionFor(code: number): Action {
  return codes[code]?.[0] ?? ([0, 1005, 1006].includes(code) ? 'resume' : 'backoff');
}

/** The code's meaning in a few plain words. */
export function closeText(code: number): string {
  return codes[code]?.[1] ?? `close code ${code}`;
}
