// The physics template with a page that plays it like a person, and records what it would draw.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright-core';
import type * as overtime from '../src/index.js';
import { repo } from '../test/repo.js';

export interface Disc {
  readonly x: number;
  readonly y: number;
  readonly vx: number;
  readonly vy: number;
}

export interface Pitch {
  readonly ball: Disc;
  readonly players: readonly (Disc & { readonly number: number; readonly blue: boolean })[];
}

/** Times are in ms of the page's clock, and distances in metres. */
export interface Recording {
  readonly player: number;
  /** cost is the time that prediction has taken since the last frame. */
  readonly frames: { at: number; cost: number; pitch: Pitch }[];
  readonly states: { at: number; tick: number; pitch: Pitch }[];
  readonly corrections: { at: number; of: 'ball' | 'own' | 'others'; distance: number }[];
  /** The kicks that the page's listener got. confirmed is undefined while it is open. */
  readonly kicks: { at: number; player: number; confirmed?: boolean; settledAt?: number }[];
  /** The players of the kicks that the server sent. */
  readonly copies: number[];
}

type Game = { state: Pitch; commands: object; messages: { kick: { player: number } }; input: object; result: unknown };
export type Playing = { match: overtime.TypedMatch<Game>; recording: Recording; drawing: boolean };

/**
 * Builds the template's game with the Overtime of a checkout, whose bin/overtime must exist. Its match does not end,
 * and its page is empty. Returns the executable.
 */
export function buildFootball(dir: string, edit = (source: string) => source, checkout = repo('.')): string {
  const tool = (checkout === repo('.') && process.env['OVERTIME_BIN']) || path.join(checkout, 'bin/overtime');
  const game = path.join(dir, 'mygame');
  execFileSync(tool, ['new', game, '--template', 'physics', '--overtime', checkout], { stdio: 'ignore' });
  const source = readFileSync(repo('cmd/overtime/internal/starter/physics/game.go.tmpl'), 'utf8');
  writeFileSync(path.join(game, 'game.go'), edit(source.replace(/(goalsToWin +=) \d+/, '$1 10000')));
  writeFileSync(path.join(game, 'page/index.html'), '<!doctype html><link rel="icon" href="data:,">');
  execFileSync(tool, ['build'], { cwd: game, stdio: ['ignore', 'ignore', 'inherit'] });
  return path.join(game, 'mygame');
}

/** Joins and plays. It returns once the page predicts; globalThis is then a Playing. */
export function playFootball(page: Page): Promise<void> {
  return page.evaluate(async () => {
    const module = '/overtime.js';
    const { bind, connect, Server } = (await import(module)) as typeof overtime;
    const match = bind<Game>(connect(await new Server(location.origin).enter()));
    const { client } = match;
    const all = { frames: [], states: [], corrections: [], kicks: [], copies: [] };
    const player = await new Promise<number>((done) => client.on('welcome', (w) => done(w.player)));
    const recording: Recording = { ...all, player };
    const self: Playing = Object.assign(globalThis, { match, recording, drawing: true });
    const now = () => performance.now();

    let input = {};
    match.input(() => input);
    const steer = ({ ball, players }: Pitch) => { // as the template's bots do
      const me = players.find((p) => p.number === match.player);
      if (!me || Math.random() > 4 / 60) return;
      const aim = Math.atan2((me.blue ? 36 : 0) - ball.y, 12 - ball.x);
      const kick = Math.cos(Math.atan2(ball.y - me.y, ball.x - me.x) - aim) > 0.5;
      const x = ball.x + ball.vx / 4 - me.x - me.vx / 4 - (kick ? 0 : 3 * Math.cos(aim));
      const y = ball.y + ball.vy / 4 - me.y - me.vy / 4 - (kick ? 0 : 3 * Math.sin(aim));
      const heading = (Math.round(Math.atan2(y, x) / (Math.PI / 4)) * Math.PI) / 4;
      input = { x: Math.round(Math.cos(heading)), y: Math.round(Math.sin(heading)), kick };
    };

    match.on('kick', ({ player }, confirmed) => {
      const kick: Recording['kicks'][number] = { at: now(), player };
      recording.kicks.push(kick);
      void confirmed?.then((copy) => Object.assign(kick, { confirmed: copy !== undefined, settledAt: now() }));
    });
    client.on('message', (m) => {
      const text = new TextDecoder().decode(m.data);
      const { type, value } = JSON.parse(text) as { type: string; value: { player: number } };
      if (type === 'kick') recording.copies.push(value.player);
    });
    client.on('frame', () => {
      if (match.state) recording.states.push({ at: now(), tick: client.tick, pitch: match.state });
    });

    while (!client.foresight) await new Promise((done) => setTimeout(done, 20));
    const { foresight } = client;
    let cost = 0;
    const timed = <A extends unknown[], R>(f: (...args: A) => R) => (...args: A): R => {
      cost -= now();
      const result = f.apply(foresight, args);
      cost += now();
      return result;
    };
    const update = timed(foresight.update);
    foresight.was = timed(foresight.was);
    foresight.show = timed(foresight.show);
    let before = match.corrections();
    foresight.update = (view, ahead, at, was) => {
      update(view, ahead, at, was);
      const sizes = match.corrections(); // lists are only appended
      sizes.forEach(({ list, others, total }, i) => {
        const [of, distance] = [others ? 'others' : 'own', total - (before[i]?.total ?? 0)] as const;
        if (distance > 0) recording.corrections.push({ at, of: list === 'ball' ? list : of, distance });
      });
      before = sizes;
    };
    requestAnimationFrame(function draw() {
      const pitch = self.drawing && match.frame();
      if (pitch) {
        recording.frames.push({ at: now(), cost, pitch });
        steer(pitch);
      }
      cost = 0;
      requestAnimationFrame(draw);
    });
  });
}

export function recordingOf(page: Page): Promise<Recording> {
  return page.evaluate(() => JSON.stringify((globalThis as unknown as Playing).recording)).then(JSON.parse);
}

/** The distance of the centres at which a player touches the ball. */
const TOUCH = 1.6;

/** A touch of the ball by another player. Gaps are between the two shapes, and an overlap counts as one. */
export interface Touch {
  readonly at: number;
  /** In the frame in which the drawn ball turns. */
  readonly gap: number;
  /** In the server's state in which it does: what perfect prediction would show. */
  readonly serverGap: number;
}

/** Finds the touches in the server's states, and then in the drawn frames. */
export function touches({ player, states, frames }: Pick<Recording, 'player' | 'states' | 'frames'>): Touch[] {
  const apart = (a: Disc, b: Disc) => Math.hypot(a.x - b.x, a.y - b.y);
  const turns = states.flatMap((s, i) => {
    const before = states[i - 1];
    if (before?.tick !== s.tick - 1) return [];
    const [dx, dy] = [s.pitch.ball.vx - before.pitch.ball.vx, s.pitch.ball.vy - before.pitch.ball.vy];
    return Math.hypot(dx, dy) > 3 ? [{ at: s.at, dx, dy, before: before.pitch, after: s.pitch }] : [];
  });
  return turns.flatMap(({ at, dx, dy, before, after }, i) => {
    // Of turns in quick succession, nobody can tell which is which on screen.
    if (at - (turns[i - 1]?.at ?? 0) < 250 || (turns[i + 1]?.at ?? Infinity) - at < 250) return [];
    const [by] = before.players.toSorted((a, b) => apart(a, before.ball) - apart(b, before.ball));
    if (!by || by.number === player) return [];
    if (apart(by, before.ball) > TOUCH + 0.55 || apart(before.ball, after.ball) > 4) return [];
    // The drawn ball turns where its velocity, from the drawn positions, changes most in the direction of the touch.
    const near = frames.filter((f) => f.at > at - 300 && f.at < at + 100);
    const speed = (n: number) => {
      const [a, b] = [near[n]!, near[n + 1]!];
      return ((b.pitch.ball.x - a.pitch.ball.x) * dx + (b.pitch.ball.y - a.pitch.ball.y) * dy) / (b.at - a.at);
    };
    const changes = near.slice(2).map((_, n) => speed(n + 1) - speed(n));
    const drawn = near[changes.indexOf(Math.max(...changes)) + 1]?.pitch;
    const opponent = drawn?.players.find((p) => p.number === by.number);
    if (!drawn || !opponent) return [];
    const gap = Math.abs(apart(opponent, drawn.ball) - TOUCH);
    return [{ at, gap, serverGap: Math.abs(apart(by, before.ball) - TOUCH) }];
  });
}

export function quantile(values: readonly number[], q: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * q)] ?? NaN;
}
