// Creates the shooter template as a user does, and plays it with Godot clients.

import type { ChildProcess } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { repo } from '../test/repo.js';
import { follow, run, tool } from './engines.js';

/** What shooter.gd prints. */
export interface Report {
  match: string;
  epoch: number;
  /** Of the leading team. */
  points: number;
  bots: number;
  begun: boolean;
  /** Whether the menu is open, and the room code in it. */
  menu: boolean;
  code: string;
  /** The names on the room's screen. */
  red: string[];
  blue: string[];
  /** The menu's text. */
  notice: string;
  /** The operator's message on screen. */
  announcement: string;
  /** What the player reads after a report. */
  reported: string;
  /** The root node of the level on screen, and why that is not the match's level. */
  level: string;
  problem: string;
  /** Degrees by which the level's first door is turned. */
  door: number;
  /** What the replay has shown; empty until the player has left it. */
  replayed: { epochs?: number[]; points?: number; rewound?: boolean; overview?: boolean };
  /** Whether the camera is in the eyes of the viewpoint's player. */
  follows: boolean;
  shots: number;
  heads: number;
  blasts: number;
  /** Grenades that were drawn before the server had them. */
  early: number;
  /** How often the spawner's node was not where its element was. */
  misplaced: number;
  corrections: number;
  /** Ticks from the drawn to the predicted one. */
  lead: number;
  fps: number;
}

export class Shooter {
  report: Report | undefined;
  readonly errors: string[] = [];
  readonly child: ChildProcess;

  constructor(command: readonly string[]) {
    this.child = follow(command, (line) => {
      if (line.startsWith('{')) this.report = JSON.parse(line) as Report;
      else if (/ERROR|overtime:(?!.* is not responding)/.test(line)) this.errors.push(line); // tests kill nodes
    });
  }
}

/** Returns the folder of a new game. The folder around it is temporary. */
export function createShooter(): string {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-shooter-'));
  run(dir, tool, 'new', 'mygame', '--template', 'shooter', '--overtime', repo('.'));
  return path.join(dir, 'mygame');
}
