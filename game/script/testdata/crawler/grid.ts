export const size = 16;

/** Says where creatures can walk. It follows from the level's seed alone, and never changes. */
export class Grid {
  readonly #walls = new Uint8Array(size * size);

  constructor(seed: number) {
    for (let y = 4; y < size; y += 2) {
      for (let x = 4; x < size; x += 2) this.#walls[y * size + x] = (seed >> (x + y)) & 1;
    }
  }

  isOpen(x: number, y: number): boolean {
    return x >= 0 && x < size && this.#walls[Math.floor(y) * size + Math.floor(x)] === 0;
  }
}

/** Returns a function that remembers the results of `make` for the most recently used keys. */
export function cached<K, V>(most: number, make: (key: K) => V): (key: K) => V {
  const results = new Map<K, V>();
  return (key) => {
    const result = results.get(key) ?? make(key);
    results.delete(key);
    results.set(key, result);
    if (results.size > most) results.delete(results.keys().next().value!);
    return result;
  };
}

export const gridOf = cached(64, (seed: number) => new Grid(seed));
