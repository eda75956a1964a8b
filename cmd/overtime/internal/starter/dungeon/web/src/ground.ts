// Paints the tiles of a map once, into an image.

/** The tiles of package level. */
export const Tile = { wall: 0, stone: 1, grass: 2, stairs: 3, water: 4, tree: 5, roof: 6 } as const;

/** Pixels per tile. */
export const PIXELS = 16;

export interface TileMap {
  readonly width: number;
  readonly tiles: readonly number[];
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

export const tileAt = (map: TileMap, x: number, y: number): number =>
  x < 0 || x >= map.width ? Tile.wall : (map.tiles[Math.floor(y) * map.width + Math.floor(x)] ?? Tile.wall);

export const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

/** Paints a map. Its stone has a hue in degrees, and is brighter by day. */
export function paintGround(map: TileMap, hue: number, day: boolean): HTMLCanvasElement {
  const height = map.tiles.length / map.width;
  const canvas = document.createElement('canvas');
  [canvas.width, canvas.height] = [map.width * PIXELS, height * PIXELS];
  const pen = canvas.getContext('2d')!;
  let seed = 1;
  const random = (n: number): number => (seed = (seed * 48271) % 2147483647) % n;
  const stone = (light: number): string => `hsl(${hue} ${day ? 22 : 16}% ${light + (day ? 24 : 0)}%)`;
  const fill = (color: string, x = 0, y = 0, w = PIXELS, h = PIXELS): void => {
    pen.fillStyle = color;
    pen.fillRect(x, y, w, h);
  };
  const specks = (color: string, count: number, w: number, h: number): void => {
    while (count--) fill(color, random(PIXELS - w), random(PIXELS - h), w, h);
  };
  /** Fills a tile with rows of bricks or shingles. */
  const courses = (joint: string, brick: () => string, rowHeight: number): void => {
    fill(joint);
    for (let y = 0; y < PIXELS; y += rowHeight) {
      const shift = (y / rowHeight) % 2 ? 4 : 0;
      for (let x = -shift; x < PIXELS; x += 8) {
        fill(brick(), Math.max(0, x), y, Math.min(x + 7, PIXELS) - Math.max(0, x), rowHeight - 1);
      }
    }
  };

  const paintTile = (tile: number, above: number, below: number): void => {
    switch (tile) {
      case Tile.wall:
        if (below === Tile.wall) return courses(stone(day ? 2 : 7), () => stone((day ? 8 : 11) + random(3)), 16);
        courses(stone(14), () => stone(24 + random(7)), 4);
        if (above !== Tile.roof) return fill(stone(44), 0, 0, PIXELS, 2);
        fill('#553520', 4, 3, 8, 8); // a window
        return fill('#ffd257', 5, 4, 6, 6);
      case Tile.stone:
        courses(stone(30), () => stone(36 + random(5)), 8);
        return specks(stone(30), random(3), 2, 1);
      case Tile.stairs:
        for (let step = 0; step < 4; step++) fill(stone(day ? step * 9 - 20 : step * 9 + 2), 0, step * 4, PIXELS, 4);
        return;
      case Tile.water:
        fill('#3b78b8');
        specks('#6aa9dd', random(3), 4, 1);
        if (above !== Tile.water) fill('#d8ecf5', 0, 0, PIXELS, 1);
        return;
      case Tile.roof:
        courses('#6e2a26', () => `hsl(9 52% ${42 + random(8)}%)`, 4);
        if (above !== Tile.roof) fill('#de8a62', 0, 0, PIXELS, 2);
        return;
      default:
        fill('#5c9e4c');
        specks('#72b45a', 5, 1, 2);
        specks(['#fff3c4', '#ff9fb0'][random(2)]!, Number(random(6) === 0), 2, 2);
    }
  };

  const paintTree = (): void => {
    fill('#0003', 2, 13, 12, 3);
    fill('#553520', 6, 9, 4, 6);
    for (const [color, inset] of [['#1f4d33', 0], ['#2f7042', 1], ['#45904e', 3]] as const) {
      fill(color, inset, -2, 16 - 2 * inset, 12 - 2 * inset);
      fill(color, 2 + inset, inset / 2 - 5, 12 - 2 * inset, 17 - 2.5 * inset);
    }
  };

  map.tiles.forEach((tile, i) => {
    const [x, y] = [i % map.width, Math.floor(i / map.width)];
    const above = tileAt(map, x, y - 1);
    pen.setTransform(1, 0, 0, 1, x * PIXELS, y * PIXELS);
    paintTile(tile, above, tileAt(map, x, y + 1));
    if (tile === Tile.tree) paintTree();
    else if (above === Tile.wall && tile !== Tile.wall) fill('#0004', 0, 0, PIXELS, 3);
  });
  return canvas;
}
