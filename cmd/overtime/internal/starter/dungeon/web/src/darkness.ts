// Shows what the hero sees, and dimly what they have seen. The server does the same for what it sends.

import { sight } from './crypt.gen';
import { type Point, Tile, tileAt, type TileMap } from './ground';
import { disc, pen } from './scene';

/** Darkness is computed on a grid with so many cells per tile, and blurred by scaling it up. */
const CELLS = 2;
const RAYS = 240;

export class Darkness {
  private readonly canvas = document.createElement('canvas');
  private readonly image: ImageData;
  private readonly seen: Uint8Array;

  constructor(private readonly map: TileMap) {
    const size = { width: map.width * CELLS, height: (map.tiles.length / map.width) * CELLS };
    Object.assign(this.canvas, size);
    this.image = new ImageData(size.width, size.height);
    this.seen = new Uint8Array(size.width * size.height);
    for (let i = 0; i < this.seen.length; i++) this.image.data.set([13, 10, 20], 4 * i); // the page's background
  }

  draw(eye: Point, now: number): void {
    const { data, width, height } = this.image;
    this.seen.forEach((seen, i) => (data[4 * i + 3] = seen ? 205 : 255));
    const reach = sight + 0.15 * Math.sin(now / 130); // the torch flickers
    for (let ray = 0; ray < RAYS; ray++) {
      const [dx, dy] = [Math.cos((ray * 2 * Math.PI) / RAYS), Math.sin((ray * 2 * Math.PI) / RAYS)];
      for (let along = 0, inWall = 0; along < reach && inWall < 4; along += 0.25) {
        const [x, y] = [eye.x + dx * along, eye.y + dy * along];
        if (tileAt(this.map, x, y) === Tile.wall) inWall++;
        else if (inWall > 0) break;
        const i = Math.floor(y * CELLS) * width + Math.floor(x * CELLS);
        this.seen[i] = 1;
        data[4 * i + 3] = 205 * (along / reach) ** 3;
      }
    }
    const glow = pen.createRadialGradient(eye.x, eye.y, 0, eye.x, eye.y, reach);
    glow.addColorStop(0, '#ffa04024');
    glow.addColorStop(1, '#ffa04000');
    disc(eye, reach, glow);
    this.canvas.getContext('2d')!.putImageData(this.image, 0, 0);
    pen.imageSmoothingEnabled = true;
    pen.drawImage(this.canvas, 0, 0, width / CELLS, height / CELLS);
    pen.imageSmoothingEnabled = false;
  }
}
