// The overlay that overtime dev adds to a page that predicts: where the server has the elements, where the page draws
// them, and the corrections. It does not know the page's camera, so it has a map of its own.

import type { Inspection } from '../client/inspection.js';
import type { Prediction } from '../client/prediction.js';

const SIZE = 240;
const MARGIN = 12;
/** For how long a correction stays on the map, ms. */
const TRAIL_MS = 1500;
/** The time over which corrections are summed, ms. */
const WINDOW_MS = 10_000;
const POLL_MS = 500;
/** The key in sessionStorage that keeps the overlay open across reloads. */
const OPEN = 'overtime.dev.prediction';
const COLORS = { server: '#fff', predicted: '#6f6', interpolated: '#6bf', correction: '#f55' };

const TEMPLATE = `<style>
  details { position: fixed; z-index: 2147483646; bottom: 0; right: 0; padding: 2px 6px; color: #fff;
    background: #000c; font: 11px monospace; text-align: left }
  details:not([open]) { opacity: 0.5 }
  summary { cursor: pointer }
  canvas { display: block }
  pre { margin: 4px 0; font: inherit }
</style>
<details>
  <summary tabindex="-1">prediction</summary>
</details>
<section>
  <canvas width="${SIZE}" height="${SIZE}"></canvas>
  <span style="color: ${COLORS.server}">○ server</span> <span style="color: ${COLORS.predicted}">● predicted</span><br>
  <span style="color: ${COLORS.interpolated}">● interpolated</span>
  <span style="color: ${COLORS.correction}">— correction</span>
  <pre></pre>
  <label><input type="checkbox" tabindex="-1"> turn prediction off</label>
</section>`;

function current(): Prediction | undefined {
  const page = globalThis as unknown as Record<symbol, WeakRef<Prediction> | undefined>;
  return page[Symbol.for('overtime.prediction')]?.deref();
}

/** Draws the elements from above. It shows all positions that it has seen in the last few seconds. */
class MapView {
  private bounds: { at: number; box: number[] }[] = [];

  constructor(private readonly pen: CanvasRenderingContext2D) {}

  draw({ elements, recent, now }: Inspection): void {
    const { pen } = this;
    const toScreen = this.fit(elements.map((e) => e.drawn), now);
    const dot = (at: readonly number[], color: string, filled: boolean) => {
      pen.fillStyle = pen.strokeStyle = color;
      pen.beginPath();
      pen.arc(...toScreen(at), filled ? 3 : 5, 0, 2 * Math.PI);
      if (filled) pen.fill();
      else pen.stroke();
    };
    const line = (from: readonly number[], to: readonly number[], color: string, opacity: number) => {
      Object.assign(pen, { strokeStyle: color, globalAlpha: opacity });
      pen.beginPath();
      pen.moveTo(...toScreen(from));
      pen.lineTo(...toScreen(to));
      pen.stroke();
      pen.globalAlpha = 1;
    };
    pen.clearRect(0, 0, SIZE, SIZE);
    for (const { drawn, server, predicted } of elements) {
      if (server) line(server, drawn, COLORS.server, 0.3);
      if (server) dot(server, COLORS.server, false);
      dot(drawn, predicted ? COLORS.predicted : COLORS.interpolated, true);
    }
    for (const m of recent) line(m.from, m.to, COLORS.correction, Math.max(0, 1 - (now - m.at) / TRAIL_MS));
  }

  private fit(points: readonly (readonly number[])[], now: number): (at: readonly number[]) => [number, number] {
    const [xs, ys] = [points.map((p) => p[0]!), points.map((p) => p[1] ?? 0)];
    this.bounds = this.bounds.filter((b) => now - b.at < WINDOW_MS && b.at !== now);
    this.bounds.push({ at: now, box: [least(xs), least(ys), least(xs.map((x) => -x)), least(ys.map((y) => -y))] });
    const side = (i: number) => least(this.bounds.map((b) => b.box[i]!));
    const [left, top, right, bottom] = [side(0), side(1), -side(2), -side(3)];
    const scale = (SIZE - 2 * MARGIN) / (Math.max(right - left, bottom - top) || 1);
    const [middleX, middleY] = [(left + right) / 2, (top + bottom) / 2];
    return ([x = 0, y = 0]) => [SIZE / 2 + (x - middleX) * scale, SIZE / 2 + (y - middleY) * scale];
  }
}

function least(values: readonly number[]): number {
  return values.reduce((a, b) => Math.min(a, b), Infinity);
}

/** Writes the corrections of each list: their sum in the last ten seconds as a rate, and the largest so far. */
class Table {
  private history: { at: number; ahead: Prediction; totals: number[] }[] = [];

  text(ahead: Prediction, now: number): string {
    const sizes = ahead.sizes(); // lists are only appended
    this.history = this.history.filter((h) => h.ahead === ahead && now - h.at <= WINDOW_MS);
    this.history.push({ at: now, ahead, totals: sizes.map((s) => s.total) });
    const oldest = this.history[0]!;
    const row = (name: string, ...cells: string[]) => name.padEnd(18) + cells.map((c) => c.padStart(9)).join('');
    const rows = sizes.map((s, i) => {
      const perMinute = ((s.total - (oldest.totals[i] ?? 0)) * 60_000) / (now - oldest.at || 1);
      return row(s.others ? `${s.list} of others` : s.list, perMinute.toFixed(1), s.largest.toFixed(2));
    });
    const lead = `${ahead.inspect().aheadMs.toFixed(0)} ms ahead of the newest state`;
    return [lead, row('corrections', 'a minute', 'largest'), ...rows].join('\n');
  }
}

function start(): void {
  const host = document.createElement('overtime-prediction');
  const root = host.attachShadow({ mode: 'open' });
  root.innerHTML = TEMPLATE;
  const details = root.querySelector('details')!;
  const body = root.querySelector('section')!;
  body.remove(); // while it is closed, the tests of a page find nothing of it
  const checkbox = body.querySelector('input')!;
  const map = new MapView(body.querySelector('canvas')!.getContext('2d')!);
  const table = new Table();
  details.open = sessionStorage.getItem(OPEN) === 'true';
  details.onmousedown = (e) => e.preventDefault(); // the keyboard stays with the game
  details.ontoggle = () => {
    sessionStorage.setItem(OPEN, String(details.open));
    if (details.open) details.append(body);
    else body.remove();
  };
  checkbox.onchange = () => {
    checkbox.blur();
    const ahead = current();
    if (ahead) ahead.off = checkbox.checked;
  };
  let frame = 0;
  const draw = () => {
    const ahead = details.open ? current() : undefined;
    if (ahead) map.draw(ahead.inspect());
    frame = ahead ? requestAnimationFrame(draw) : 0;
  };
  setInterval(() => {
    const ahead = current();
    if (!ahead) return;
    if (!host.isConnected) document.documentElement.append(host);
    checkbox.checked = ahead.off;
    if (!details.open) return;
    body.querySelector('pre')!.textContent = table.text(ahead, performance.now());
    if (frame === 0) draw();
  }, POLL_MS);
}

start();
