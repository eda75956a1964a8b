// Hides what the operator's role does not allow. That is a courtesy: the node checks every request.

import { kind } from './dom.js';
import { session } from './feed.js';

/** The refusals after which the next request may succeed. */
const PASSING = ['', 'busy', 'rate-limited'];

/** Whether the caller may use an operationId. Until the node has answered, none; if it cannot be asked, all. */
export function may(operation: string): boolean {
  const { value, trouble } = session;
  return value?.operations.includes(operation) ?? (trouble !== undefined && !PASSING.includes(trouble.kind));
}

/** Shows an element only to those who may use an operation. In index.html, the attribute data-needs does that. */
export function needs<T extends HTMLElement>(operation: string, e: T): T {
  e.dataset['needs'] = operation;
  kind(e, 'denied', !may(operation));
  return e;
}

/** Brings the whole page up to date with the session. */
export function applyRights(): void {
  for (const e of document.querySelectorAll<HTMLElement>('[data-needs]')) needs(e.dataset['needs']!, e);
}
