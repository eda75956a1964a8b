// The player's controls: one sample a tick, made when its tick comes up.

import type { Clock } from './clock.js';
import { guarded } from './emitter.js';
import { InputLatch, type Reading } from './latch.js';
import { clamp } from './lead.js';
import { axesOf, type Controls } from './messages.js';
import type { Moment, Samples } from './outbox.js';
import { Stalls } from './stalls.js';

/** Equal samples in a row, after which the server of a quiet match is asked to repeat them. */
const REPEAT_AFTER = 3;
/** The longest frame of a page that draws, ms. Every server repeats a sample for longer. */
const FRAME_MS = 60;

export interface SteeringEvents {
  /** Whether controls can be sent now. */
  ready(): boolean;
  /** What is on screen now. */
  shown(): Pick<Moment, 'shown' | 'frac'>;
  /** A sample was added. */
  made(): void;
  /** Whether the match is quiet. */
  quiet?(): boolean;
  /** Asks the server to repeat the sample with this number until the next one. */
  repeat?(seq: number): void;
}

export class Steering {
  private read: (() => Controls) | undefined;
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** Samples are being made, so presses between them count. */
  private polling = false;
  private animationFrame: number | undefined;
  private latch = new InputLatch();
  /** The page's function for the controls is running. */
  reading = false;
  /** When the page last drew, and the buttons of the last sample if it has had a press since then. */
  private frameAt = -Infinity;
  private spent: number | undefined;
  readonly stalls = new Stalls();
  private tick = 0; // of the last sample
  private last = ''; // its controls
  private streak = 0; // ticks in a row with those
  private repeating = false; // the server repeats them

  constructor(
    private readonly now: () => number,
    private readonly clock: () => Clock,
    private readonly samples: () => Samples,
    private readonly events: SteeringEvents,
  ) {}

  /** Calls f once a tick from now on. */
  by(f: () => Controls): void {
    this.read = f;
  }

  /** The controls that a sample made now would have. */
  controls(): Controls {
    if (!this.read || this.reading) return {}; // the page's function may ask for rows, and prediction for controls
    return this.observe(this.read);
  }

  private observe(read: () => Controls): Reading {
    this.reading = true;
    const { axes = [], buttons = 0 } = guarded(read) ?? {};
    this.reading = false;
    return this.latch.observe({ axes, buttons, ...this.events.shown() });
  }

  /** Looks for a press between two samples, when the page draws a frame. */
  poll(): void {
    this.frameAt = this.now();
    this.spent = undefined;
    if (this.polling) this.controls();
  }

  /** Polls at every drawn frame of a browser, also for pages that never ask for rows. */
  private pollEveryFrame(): void {
    if (typeof requestAnimationFrame !== 'function' || this.animationFrame !== undefined) return;
    this.animationFrame = requestAnimationFrame(() => {
      this.animationFrame = undefined;
      this.poll();
      if (this.polling) this.pollEveryFrame();
    });
  }

  /** A new connection begins. */
  restart(): void {
    this.tick = 0;
    this.stopRepeating();
  }

  /** The server does not repeat the controls any more. */
  stopRepeating(): void {
    this.streak = 0;
    this.repeating = false;
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.polling = false;
    this.stalls.running(this.now());
  }

  /** Whether the program runs on time, so that a frame that comes late has waited for the network. */
  onTime(now: number): boolean {
    return this.timer !== undefined && this.stalls.waited(now) === 0;
  }

  /** Arranges for the next sample. */
  schedule(): void {
    if (this.timer !== undefined) return;
    if (!this.events.ready() || (!this.read && this.events.quiet?.())) {
      this.stop();
      return;
    }
    const clock = this.clock();
    const now = this.now();
    const t = clock.inputTick(now);
    if (t === undefined) return;
    const wait = clamp(((Math.max(this.tick, Math.floor(t)) + 1 - t) * 1000) / clock.hz, 1, 1000);
    if (this.read && !this.polling) {
      this.polling = true;
      this.pollEveryFrame();
      this.latch = new InputLatch(); // what was pressed while nothing could be sent is over
    }
    this.stalls.running(now, now + wait);
    this.timer = setTimeout(() => this.sample(), wait);
  }

  private sample(): void {
    this.timer = undefined;
    const now = this.now();
    this.stalls.running(now, now); // the page's controls may be slow too
    const t = this.clock().inputTick(now);
    const tick = t === undefined ? 0 : Math.floor(t + 0.05); // a timer may fire a little early
    if (tick > this.tick && this.read && this.events.ready()) {
      this.tick = tick;
      const reading = this.observe(this.read);
      // The press of one frame is sent once. The server repeats that sample, and marks it as a repetition.
      if (reading.buttons !== this.spent || now - this.frameAt >= FRAME_MS) {
        this.spent = this.latch.commit(reading.buttons) ? reading.buttons : undefined;
        this.send(reading, tick);
      }
    }
    this.schedule();
  }

  /** Makes a sample, unless the server repeats these controls. */
  private send({ shown, frac, ...controls }: Reading, tick: number): void {
    const key = [controls.buttons, axesOf(controls)].join();
    if (key !== this.last) this.streak = 0;
    this.last = key;
    const repeat = this.streak >= REPEAT_AFTER && this.events.quiet?.() === true;
    if (repeat) {
      const seq = this.samples().repeatAt(tick);
      if (!this.repeating) this.events.repeat?.(seq);
    } else {
      if (this.samples().add(controls, { tick, shown, frac })) this.streak++;
      this.events.made();
    }
    this.repeating = repeat;
  }
}
