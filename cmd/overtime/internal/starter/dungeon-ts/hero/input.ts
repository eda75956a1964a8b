import { bool, float, struct } from 'overtime/game';

/** How fast a hero walks, in tiles per second. */
export const speed = 4.5;

/** What a player's keys or fingers do. */
export class Input extends struct('Input', { x: float, y: float, attack: bool, dodge: bool }) {
  /** Is x and y, shortened so that a diagonal is no faster. */
  get direction(): { x: number; y: number } {
    const length = Math.max(1, Math.sqrt(this.x * this.x + this.y * this.y));
    return { x: this.x / length, y: this.y / length };
  }
}
