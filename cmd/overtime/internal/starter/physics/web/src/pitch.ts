import type { TypedMatch } from 'overtime-client';
import Phaser from 'phaser';
import type { Game, Input, Player } from './game.gen';
import { ballRadius, cornerCut, goalWidth, height, playerRadius, width } from './game.gen';

/** Pixels per metre. */
const METRE = 30;
export const WIDTH = width * METRE;
export const HEIGHT = height * METRE;
const GOAL = goalWidth * METRE;
const CUT = cornerCut * METRE;

const RED = 0xff6b57;
const BLUE = 0x4da6ff;
const WHITE = 0xffffff;

export class Pitch extends Phaser.Scene {
  private readonly players = new Map<number, Phaser.GameObjects.Arc>();
  private ball!: Phaser.GameObjects.Container;
  private banner!: Phaser.GameObjects.Text;

  constructor(
    private readonly match: TypedMatch<Game>,
    private readonly kickButton: HTMLElement,
  ) {
    super();
  }

  create(): void {
    const { match } = this;
    this.drawLines();
    const leather = this.add.circle(0, 0, ballRadius * METRE, WHITE);
    this.ball = this.add.container(0, 0, [leather, this.add.circle(8, 0, 5, 0)]);
    this.ball.setDepth(1);
    this.banner = this.add.text(WIDTH / 2, HEIGHT / 3, '', { font: 'bold 72px sans-serif' }).setOrigin(0.5).setDepth(2);

    match.onAdd('players', (p) => this.players.set(p.number, this.createPlayer(p)));
    match.onRemove('players', (p) => {
      this.players.get(p.number)?.destroy();
      this.players.delete(p.number);
    });
    // A kick comes as soon as it is predicted. If the server then has none, its ring is taken away.
    match.on('kick', async ({ player }, confirmed) => {
      const ring = this.createRing(this.players.get(player) ?? this.ball);
      if (!(await confirmed)) ring.setVisible(false);
    });
    match.on('goal', ({ blue }) => {
      this.banner.setText(`${blue ? 'Blue' : 'Red'} scores!`);
      this.time.delayedCall(1500, () => this.banner.setText(''));
    });
    match.input(this.controls());
  }

  /** The frame is the Match of game.go: the ball and all players are predicted, so they meet where they touch. */
  update(): void {
    const frame = this.match.frame();
    if (!frame) return;
    this.ball.setPosition(frame.ball.x * METRE, frame.ball.y * METRE).setRotation(frame.ball.angle);
    for (const p of frame.players) this.players.get(p.number)?.setPosition(p.x * METRE, p.y * METRE);
    const { result } = this.match;
    if (result) this.banner.setText(`${result.blue > result.red ? 'Blue' : 'Red'} wins!`);
  }

  private createPlayer(p: Player): Phaser.GameObjects.Arc {
    const disc = this.add.circle(0, 0, playerRadius * METRE, p.blue ? BLUE : RED);
    const followed = this.match.viewpoint.player || this.match.player; // an operator may follow a player
    return p.number === followed ? disc.setStrokeStyle(7, WHITE) : disc;
  }

  private createRing(at: { x: number; y: number }): Phaser.GameObjects.Arc {
    const ring = this.add.circle(at.x, at.y, playerRadius * METRE).setStrokeStyle(4, WHITE);
    this.tweens.add({ targets: ring, scale: 2, alpha: 0, duration: 500, onComplete: () => ring.destroy() });
    return ring;
  }

  private controls(): () => Input {
    const keys = this.input.keyboard!.addKeys('W,A,S,D,UP,LEFT,DOWN,RIGHT,SPACE') as
      Record<string, { isDown: boolean }>;
    const held = (...names: string[]) => Number(names.some((name) => keys[name].isDown));
    let kicking = false;
    this.kickButton.onpointerdown = () => (kicking = true);
    this.kickButton.onpointerup = this.kickButton.onpointerleave = () => (kicking = false);
    return () => {
      const kick = kicking || held('SPACE') === 1;
      const pointer = this.input.manager.pointers.find((p) => p.isDown);
      const me = this.players.get(this.match.player);
      if (!pointer || !me) {
        return { x: held('D', 'RIGHT') - held('A', 'LEFT'), y: held('S', 'DOWN') - held('W', 'UP'), kick };
      }
      const distance = Math.max(2 * METRE, Math.hypot(pointer.x - me.x, pointer.y - me.y));
      const steer = (d: number) => Math.round((8 * d) / distance) / 8; // each change is sent to all players
      return { x: steer(pointer.x - me.x), y: steer(pointer.y - me.y), kick };
    };
  }

  private drawLines(): void {
    const [right, bottom] = [WIDTH - CUT, HEIGHT - CUT];
    const outline = [CUT, 0, right, 0, WIDTH, CUT, WIDTH, bottom, right, HEIGHT, CUT, HEIGHT, 0, bottom, 0, CUT];
    this.add.polygon(0, 0, outline, 0x2c7a4b).setOrigin(0);
    this.add.rectangle(WIDTH / 2, HEIGHT / 2, WIDTH, 4, WHITE, 0.4);
    this.add.circle(WIDTH / 2, HEIGHT / 2, 4 * METRE).setStrokeStyle(4, WHITE, 0.4);
    this.add.rectangle(WIDTH / 2, 0, GOAL, METRE, BLUE);
    this.add.rectangle(WIDTH / 2, HEIGHT, GOAL, METRE, RED);
  }
}
