// The tutorial's game, drawn with PixiJS. netcode/web/browser/pixi.test.ts checks its types, builds it and plays it.
import { bind, connect, Server, type TypedMatch } from 'overtime-client';
import { liveState, type LiveState } from 'overtime-client/live';
import { Application, Container, Graphics, Sprite, Text, type Texture } from 'pixi.js';
import type { Coin, Game, Player, State } from './game.gen.ts';

async function main(): Promise<void> {
  const app = new Application();
  await app.init({ resizeTo: window, background: 0x10151c, antialias: true });
  document.body.append(app.canvas);

  const world = app.stage.addChild(new Container()); // in the game's units; the camera moves it
  world.addChild(new Graphics().rect(0, 0, 1000, 1000).fill(0x24323f));
  const hud = app.stage.addChild(new Text({ x: 12, y: 12, style: { fill: 0xffffff } })); // in pixels
  const disc = app.renderer.generateTexture(new Graphics().circle(0, 0, 64).fill(0xffffff));

  const match = bind<Game>(connect(await new Server(location.origin).enter()));
  const live = await liveState(match); // waits for the first state
  addSprites(live, match, world, disc);
  readKeyboard(match);

  app.ticker.add(() => {
    match.frame(); // updates the live objects, and calls their callbacks
    const me = live.state.players.find((p) => p.number === match.player);
    if (me) follow(app, world, me);
    hud.text = match.client.status.text || `Points: ${me?.points ?? 0}`;
  });
}

function addSprites(live: LiveState<State>, match: TypedMatch<Game>, world: Container, texture: Texture): void {
  /** Adds a sprite that follows an element, and goes with it. */
  const add = (element: Player | Coin, size: number, tint: number) => {
    const sprite = world.addChild(new Sprite({ texture, anchor: 0.5, width: size, height: size, tint }));
    live.onField(element, 'x', (x) => (sprite.x = x));
    live.onField(element, 'y', (y) => (sprite.y = y));
    live.onGone(element, () => sprite.destroy());
  };

  live.onAdd(live.state.coins, (coin) => add(coin, 24, 0xffcc33));
  live.onAdd(live.state.players, (player) => add(player, 46, player.number === match.player ? 0xff5544 : 0x55aaff));
}

function readKeyboard(match: TypedMatch<Game>): void {
  const held = new Set<string>();
  addEventListener('keydown', (e) => held.add(e.code));
  addEventListener('keyup', (e) => held.delete(e.code));
  addEventListener('blur', () => held.clear()); // another window gets the keyup

  const axis = (less: string, more: string) => Number(held.has(more)) - Number(held.has(less));
  match.input(() => ({ x: axis('ArrowLeft', 'ArrowRight'), y: axis('ArrowUp', 'ArrowDown') }));
}

function follow(app: Application, world: Container, target: { x: number; y: number }): void {
  const { width, height } = app.screen;
  world.pivot.set(target.x, target.y);
  world.position.set(width / 2, height / 2);
  world.scale.set(Math.max(width, height) / 1400); // the longer side of any screen shows 1,400 units
}

main().catch((error: Error) => document.body.replaceChildren(error.message));
