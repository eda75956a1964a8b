// Paints one frame of the arena. Everything is drawn in pixels of the canvas, which lies on whole ones of the map: so pictures are copied, not resampled.

import type { Effects } from './effects.js';
import { Floor } from './floor.js';
import { type ArenaMap, UNITS } from './map.js';
import type { Place } from './rules.js';
import type { Body, Scene } from './scene.js';
import { disc, glow, picture, Stamps } from './stamps.js';

const BODY = 60; // drawn radius of a player, position units
/** Tiles that fit on the shorter and on the longer side of the screen. */
const ACROSS = 10;
const ALONG = 17.5;
/** Parts of the screen at each side, and above and below, that the own body does not enter. */
const SIDE = 0.32;
const ABOVE = 0.4;
/** Position units around the screen from where something may still reach into it. */
const MARGIN = 4 * BODY;
/** Pixels by which a blast grows from picture to picture. */
const GROWTH = 4;
const HIT = '#ffffff';

const shadows = new Stamps<''>((_, unit) => picture(BODY + 2, BODY + 2, unit, (c) => disc(c, 0, 0, BODY * 1.02, 'rgb(0 0 0 / 38%)')));
const halos = new Stamps<''>((_, unit) => picture(BODY * 2.4, BODY * 2.4, unit, (c) => glow(c, BODY * 0.8, BODY * 2.4, [0, 'rgb(87 224 255 / 26%)'], [1, 'rgb(87 224 255 / 0%)'])));

/** A body by its color, without what shows where it aims. */
const bodies = new Stamps<string>((color, unit) => picture(BODY + 4, BODY + 4, unit, (c) => {
  disc(c, 0, 0, BODY, color);
  disc(c, 0, 0, BODY * 0.62, 'rgb(5 9 16 / 34%)'); // shade away from the light
  c.lineWidth = 6;
  c.strokeStyle = 'rgb(4 7 12 / 65%)';
  c.beginPath();
  c.arc(0, 0, BODY, 0, 2 * Math.PI);
  c.stroke();
}));
/** Guns by where they aim, in steps. */
const TURNS = 128;
const guns = new Stamps<number>((turn, unit) => picture(110, 110, unit, (c) => {
  c.rotate((turn * 2 * Math.PI) / TURNS);
  c.fillStyle = '#c9d5ea';
  c.fillRect(26, -13, 58, 26);
  c.fillStyle = '#5d6c86';
  c.fillRect(84, -13, 22, 26);
}));
const heads = new Stamps<string>((color, unit) => picture(BODY * 0.4, BODY * 0.4, unit, (c) => disc(c, 0, 0, BODY * 0.4, color)));

const rockets = new Stamps<''>((_, unit) => picture(90, 90, unit, (c) => {
  glow(c, 4, 90, [0, 'rgb(255 214 150 / 75%)'], [0.35, 'rgb(255 150 60 / 32%)'], [1, 'rgb(255 120 40 / 0%)']);
  disc(c, 0, 0, 20, '#fff1d6');
}));

/** Blasts by their radius in pixels. */
const blasts = new Stamps<number>((r) => picture(r, r, 1, (c) => glow(c, 0, r, [0, '#fff2d0'], [0.4, '#ffb454'], [1, 'rgb(255 90 30 / 0%)'])));

/** The place of a pickup by its type, negative while there is none. */
const places = new Stamps<number>((type, unit) => picture(66, 66, unit, (c) => {
  const color = Math.abs(type) === 1 ? '111 227 161' : '255 180 84';
  c.strokeStyle = `rgb(${color} / ${type > 0 ? 45 : 14}%)`;
  c.lineWidth = 5;
  c.beginPath();
  c.arc(0, 0, 62, 0, 2 * Math.PI);
  c.stroke();
  if (type > 0) disc(c, 0, 0, 58, `rgb(${color} / 14%)`);
}));

/** Names, with a star before the player's own. Their unit is a CSS pixel. */
const names = new Stamps<string>((name, unit) => {
  const own = name.startsWith('*');
  const size = 13 * unit;
  const font = `${own ? 700 : 600} ${size}px ui-sans-serif, system-ui, "Segoe UI", Roboto, sans-serif`;
  const text = name.slice(1);
  const c = document.createElement('canvas').getContext('2d')!;
  c.font = font;
  return picture(c.measureText(text).width / 2 + 4, size, 1, (c) => {
    c.font = font;
    c.textAlign = 'center';
    c.textBaseline = 'alphabetic';
    c.lineJoin = 'round';
    c.lineWidth = size * 0.27;
    c.strokeStyle = 'rgb(4 7 12 / 80%)';
    c.strokeText(text, 0, 0);
    c.fillStyle = own ? '#ffffff' : '#d3ddef';
    c.fillText(text, 0, 0);
  });
});

export class Renderer {
  private readonly c: CanvasRenderingContext2D;
  private readonly floor = new Floor();
  private width = 0; // CSS pixels
  private height = 0;
  private ratio = 1; // pixels of the canvas to each of them
  private tile = 8; // pixels, a whole number
  private unit = 1; // pixels of a position unit
  /** The position at the top left corner. */
  private left = 0;
  private top = 0;
  /** Pixels of the map to the left of the canvas, and above it. */
  private x0 = 0;
  private y0 = 0;
  private focus: { x: number; y: number } | undefined;

  constructor(private readonly canvas: HTMLCanvasElement) {
    this.c = canvas.getContext('2d', { alpha: false })!;
    addEventListener('resize', () => (this.width = 0)); // to ask for the size in every frame would have the page laid out twice
  }

  /** Where a position is on the screen, CSS pixels. */
  toScreen(x: number, y: number): { x: number; y: number } {
    return { x: ((x - this.left) * this.unit) / this.ratio, y: ((y - this.top) * this.unit) / this.ratio };
  }

  /** The same for a body, on whole pixels as it is drawn: a mouse that rests then aims at the same place in the next frame, and the rules are not played anew. */
  drawnAt({ x, y }: Place): Place {
    const at = this.toScreen(x, y);
    return { x: Math.round(at.x), y: Math.round(at.y) };
  }

  /** Whether something at a place may be on the screen: in a crowd most of what is near is not. */
  readonly visible = ({ x, y }: { readonly x: number; readonly y: number }): boolean =>
    x > this.left - MARGIN && y > this.top - MARGIN && x < this.left + this.canvas.width / this.unit + MARGIN && y < this.top + this.canvas.height / this.unit + MARGIN;

  /** Paints the scene; aim is where the player aims now, dt the time since the last frame in s. */
  paint(s: Scene, map: ArenaMap, fx: Effects, aim: number, dt: number): void {
    this.fit(map);
    this.follow(s, map, aim, dt);
    const shake = fx.shake * fx.shake * 9 * this.ratio;
    this.x0 = Math.round(this.left * this.unit + (Math.random() - 0.5) * shake);
    this.y0 = Math.round(this.top * this.unit + (Math.random() - 0.5) * shake);
    this.floor.draw(this.c, map, this.tile, this.x0, this.y0);
    const seen = s.bodies.filter(this.visible);
    for (const p of s.pickups) if (this.visible(p)) this.pickup(p, s.tick / s.hz);
    for (const b of seen) this.stamp(shadows, '', b, 7, 15);
    this.tracers(fx);
    for (const r of s.rockets) if (this.visible(r)) this.stamp(rockets, '', r);
    for (const b of seen) if (!b.me) this.body(b, b.aim, fx);
    if (s.me) this.body(s.me, aim, fx);
    this.glows(fx);
    for (const b of seen) this.label(b);
  }

  /** Pixels from the left of the canvas, and from its top. */
  private x(x: number): number {
    return x * this.unit - this.x0;
  }

  private y(y: number): number {
    return y * this.unit - this.y0;
  }

  /**
   * Draws a picture at a place, or so many units beside it. Both are whole pixels: between them each pixel would be mixed of four, and what belongs
   * together would tremble.
   */
  private stamp<K>(of: Stamps<K>, key: K, { x, y }: Place, dx = 0, dy = 0): void {
    of.draw(this.c, key, this.unit, Math.round(this.x(x)) + Math.round(dx * this.unit), Math.round(this.y(y)) + Math.round(dy * this.unit));
  }

  /** Whether any of a circle, in pixels, is on the canvas. */
  private shown(x: number, y: number, r: number): boolean {
    return x > -r && y > -r && x < this.canvas.width + r && y < this.canvas.height + r;
  }

  /** Sizes the canvas to the window. */
  private fit(map: ArenaMap): void {
    const ratio = Math.min(2, devicePixelRatio || 1);
    if (this.width === 0 || ratio !== this.ratio) {
      this.width = innerWidth;
      this.height = innerHeight;
      this.ratio = ratio;
      this.canvas.width = Math.round(this.width * ratio);
      this.canvas.height = Math.round(this.height * ratio);
    }
    const short = Math.min(this.width, this.height);
    const long = Math.max(this.width, this.height);
    this.tile = Math.max(8, Math.round(Math.max(short / ACROSS, long / ALONG) * ratio));
    this.unit = this.tile / map.tile;
  }

  /**
   * Moves the view: to the player, a little towards where they aim; it stays where they died. A viewpoint without a
   * player follows the first body.
   */
  private follow(s: Scene, map: ArenaMap, aim: number, dt: number): void {
    const w = this.canvas.width / this.unit;
    const h = this.canvas.height / this.unit;
    const target = s.me
      ? { x: s.me.x + Math.cos(aim) * w * 0.05, y: s.me.y + Math.sin(aim) * h * 0.07 }
      : (s.self ? undefined : s.bodies[0]) ?? this.focus ??
        { x: (map.width * map.tile) / 2, y: (map.height * map.tile) / 2 };
    const from = this.focus ?? target;
    const far = Math.hypot(target.x - from.x, target.y - from.y) > w / 2;
    const t = far ? 1 : 1 - Math.exp(-dt * 14);
    this.focus = { x: from.x + (target.x - from.x) * t, y: from.y + (target.y - from.y) * t };
    this.left = within(this.focus.x - w / 2, w, map.width * map.tile);
    this.top = within(this.focus.y - h / 2, h, map.height * map.tile);
    if (!s.me) return;
    // At the edge of the map, too, the player stays clear of what is written along the edges of the screen.
    this.left = between(s.me.x - w * (1 - SIDE), this.left, s.me.x - w * SIDE);
    this.top = between(s.me.y - h * (1 - ABOVE), this.top, s.me.y - h * ABOVE);
  }

  private body(b: Body, aim: number, fx: Effects): void {
    const color = (fx.hitAge.get(b.id) ?? 1) < 0.09 ? HIT : b.color;
    const shot = fx.shotAge.get(b.id) ?? 1;
    const [cos, sin] = [Math.cos(aim), Math.sin(aim)];
    if (b.me) this.stamp(halos, '', b);
    const kick = Math.max(0, 1 - shot / 0.09) * 14;
    this.stamp(guns, Math.round((aim / (2 * Math.PI)) * TURNS) & (TURNS - 1), b, -kick * cos, -kick * sin);
    if (shot < 0.05) this.flash(b.x + 112 * cos, b.y + 112 * sin, cos, sin);
    this.stamp(bodies, color, b);
    this.stamp(heads, color, b, 8 * cos, 8 * sin);
  }

  /** The fire at the mouth of a gun. */
  private flash(x: number, y: number, cos: number, sin: number): void {
    const c = this.c;
    c.setTransform(cos * this.unit, sin * this.unit, -sin * this.unit, cos * this.unit, this.x(x), this.y(y));
    c.fillStyle = '#fff3cf';
    c.beginPath();
    c.moveTo(-12, 0);
    c.lineTo(8, -24);
    c.lineTo(46, 0);
    c.lineTo(8, 24);
    c.fill();
    c.resetTransform();
  }

  /** Name and health above a player, on whole pixels. */
  private label(b: Body): void {
    const c = this.c;
    const x = Math.round(this.x(b.x));
    const y = Math.round(this.y(b.y)) - Math.round((BODY + 30) * this.unit);
    const half = Math.round(65 * this.unit);
    const high = Math.round(10 * this.unit);
    const edge = Math.max(1, Math.round(4 * this.unit));
    c.fillStyle = 'rgb(4 7 12 / 75%)';
    c.fillRect(x - half - edge, y - edge, 2 * (half + edge), high + 2 * edge);
    c.fillStyle = b.health > 60 ? '#6fe3a1' : b.health > 30 ? '#ffcf5c' : '#ff5d6c';
    c.fillRect(x - half, y, Math.round((2 * half * Math.min(100, b.health)) / 100), high);
    if (b.name) names.draw(c, `${b.me ? '*' : ' '}${b.name}`, this.ratio, x, y - Math.round(14 * this.unit));
  }

  private pickup(p: Scene['pickups'][number], seconds: number): void {
    const { type } = p;
    this.stamp(places, p.up > 0 ? type : -type, p);
    if (p.up === 0) return;
    const c = this.c;
    const r = (34 + Math.sin(seconds * 4 + p.x) * 3) * this.unit;
    const [x, y] = [this.x(p.x), this.y(p.y)];
    c.fillStyle = type === 1 ? 'rgb(111 227 161)' : 'rgb(255 180 84)';
    if (type === 1) {
      c.fillRect(x - r, y - r / 3, 2 * r, (2 * r) / 3);
      c.fillRect(x - r / 3, y - r, (2 * r) / 3, 2 * r);
      return;
    }
    c.beginPath();
    c.moveTo(x, y - r);
    c.lineTo(x + r * 0.5, y - r * 0.2);
    c.lineTo(x + r * 0.5, y + r * 0.9);
    c.lineTo(x - r * 0.5, y + r * 0.9);
    c.lineTo(x - r * 0.5, y - r * 0.2);
    c.fill();
  }

  private tracers(fx: Effects): void {
    const c = this.c;
    for (const t of fx.tracers) {
      const fade = 1 - t.age / 0.11;
      const [x, y, tx, ty] = [this.x(t.x), this.y(t.y), this.x(t.tx), this.y(t.ty)];
      if (Math.max(x, tx) < 0 || Math.max(y, ty) < 0 || Math.min(x, tx) > this.canvas.width || Math.min(y, ty) > this.canvas.height) continue;
      c.beginPath();
      c.moveTo(x, y);
      c.lineTo(tx, ty);
      c.globalAlpha = fade * 0.45;
      c.strokeStyle = t.color;
      c.lineWidth = 22 * this.unit;
      c.stroke();
      c.globalAlpha = fade;
      c.strokeStyle = '#fff6e2';
      c.lineWidth = 6 * this.unit;
      c.stroke();
    }
    c.globalAlpha = 1;
  }

  private glows(fx: Effects): void {
    const c = this.c;
    const u = this.unit;
    for (const b of fx.blasts) {
      const [x, y] = [this.x(b.x), this.y(b.y)];
      if (!this.shown(x, y, (Math.abs(b.radius) + 9) * u)) continue;
      const t = b.age / b.life;
      const grow = 1 - (1 - t) * (1 - t);
      c.globalAlpha = (1 - t) * 0.9;
      c.globalCompositeOperation = b.radius > 0 ? 'lighter' : 'source-over'; // lines that add light take three times as long
      if (b.radius > 0) {
        const r = Math.round((b.radius * (0.45 + 0.55 * grow) * u) / GROWTH) * GROWTH;
        blasts.draw(c, r, 1, Math.round(x), Math.round(y));
        continue;
      }
      c.strokeStyle = b.color;
      c.lineWidth = (16 * (1 - t) + 2) * u;
      c.beginPath();
      c.arc(x, y, -b.radius * grow * u, 0, 2 * Math.PI);
      c.stroke();
    }
    c.globalCompositeOperation = 'source-over';
    for (const p of fx.particles) {
      const size = Math.max(1, Math.round(p.size * u));
      const [x, y] = [this.x(p.x), this.y(p.y)];
      if (!this.shown(x, y, size)) continue;
      c.globalAlpha = 1 - p.age / p.life;
      c.fillStyle = p.color;
      c.fillRect(Math.round(x - size / 2), Math.round(y - size / 2), size, size);
    }
    c.globalAlpha = 1;
  }
}

function between(least: number, x: number, most: number): number {
  return Math.max(least, Math.min(most, x));
}

/** Keeps a view of a size inside the world, or the world in the middle of a larger view. */
function within(at: number, view: number, world: number): number {
  const margin = 24 * UNITS;
  if (view >= world + 2 * margin) return (world - view) / 2;
  return Math.max(-margin, Math.min(world + margin - view, at));
}
