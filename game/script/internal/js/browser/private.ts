// What the imports from private files, and from those of other games, are in a browser, which does not get those files.

/** Such a file. */
export interface Hidden {
  readonly file: string;
  /** The folder or file whose name makes it private. Without one, it declares other games. */
  readonly cause?: string | undefined;
}

/** The exception for a use of such an import. */
export class PrivateError extends TypeError {
  constructor(name: string, { file, cause }: Hidden) {
    const why = cause ? `the name of ${cause} makes it private` : 'it declares another game';
    super(`${name} is imported from ${file}, which players do not get, because ${why}`);
  }
}

/** What to do about one in `input` or `step`. */
export const whilePredicting = 'move it to a file that they get, or skip that code if t.predicting is true';

const placeholders = new WeakSet<object>();

/** Reports whether a value stands for such an import. */
export const isPrivate = (value: unknown): boolean => placeholders.has(value as object);

/** Throws if it does. */
export function need(value: unknown): void {
  if (isPrivate(value)) (value as () => void)();
}

/**
 * Returns a value that the rules can pass on, as a handler for example. Any other use throws, except that a list of
 * games can be spread.
 */
function placeholder(name: string, file: Hidden): object {
  const refuse = (): never => {
    throw new PrivateError(name, file);
  };
  const get = (_: object, key: string | symbol): unknown =>
    !file.cause && key === Symbol.iterator ? () => [value].values() : refuse();
  const value: object = new Proxy(function () {}, {
    apply: refuse, construct: refuse, get, set: refuse, has: refuse, ownKeys: refuse, getPrototypeOf: refuse,
  });
  placeholders.add(value);
  return value;
}

/**
 * Returns the exports of a private file. A bundle looks an import up at each use, so once the game is `loaded`, even a
 * comparison with one throws. A namespace keeps only the module's prototype, and a default import is the module.
 */
export function privateModule(file: Hidden, loaded: () => boolean): object {
  const get = (_: object, key: string | symbol): unknown => {
    if (key === '__esModule') return true;
    if (loaded()) throw new PrivateError(String(key), file);
    return placeholder(String(key), file);
  };
  const exports = (): never => {
    throw new PrivateError('default', file);
  };
  for (const key of Reflect.ownKeys(exports)) Reflect.deleteProperty(exports, key);
  placeholders.add(exports);
  return Object.setPrototypeOf(exports, new Proxy({}, { get }));
}
