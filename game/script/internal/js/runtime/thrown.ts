// The text of an exception. JavaScript can throw any value.

const maxText = 2000;

/** So many values of an object are described, which bounds the time for a large one. */
const maxValues = 200;

/** Returns the text of a value, or its content if it has no text of its own. */
function describe(value: unknown): string {
  const { toString } = Object(value) as object;
  if (toString && toString !== Object.prototype.toString && !Array.isArray(value)) return String(value);
  const seen = new Set<unknown>();
  let left = maxValues;
  return JSON.stringify(value, (_, part: unknown) => {
    if (--left < 0) return left === -1 ? '…' : undefined;
    if (typeof part === 'bigint' || part instanceof Error) return String(part);
    if (typeof part !== 'object' || part === null) return part;
    if (seen.has(part)) return '…';
    seen.add(part);
    return part instanceof Map || part instanceof Set ? [...part] : part;
  });
}

/** Returns a bounded text for whatever has been thrown, with the cause of an error. It never throws. */
export function textOfThrown(thrown: unknown): string {
  try {
    const cause = thrown instanceof Error && thrown.cause !== undefined ? ` (${describe(thrown.cause)})` : '';
    const text = (thrown === null || thrown === undefined ? String(thrown) : describe(thrown)) + cause;
    return text.length > maxText ? `${text.slice(0, maxText)}…` : text;
  } catch {
    return 'an exception without a text';
  }
}
