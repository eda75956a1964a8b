// The tutorial's game, drawn with PixiJS. netcode/web/browser/pixi.test.ts checks its types, builds it and plays it.
import { bind, connect, Server, type TypedMatch } from 'overtime-client';
import { Application, Container, Graphics, Sprite, Text, type Texture } from 'pixi.js';
import type { Game, State } from './game.gen.ts';

async function main(): Promise<void> {
  const app = new Application();
  await app.init({ resizeTo: window, background: 0x10151c, antialias: true });
  document.body.append(app.canvas);

  const world = app.stage.addChild(new Container()); // in the game's units; the camera moves it
  world.addChild(new Graphics().rect(0, 0, 1000, 1000).fill(0x24323f));
  const hud = app.stage.addChild(new Text({ x: 12, y: 12, style: { fill: 0xffffff } })); // in pixels
  const disc = app.renderer.generateTexture(new Graphics().circle(0, 0, 64).fill(0xffffff));

  const match = bind<Game>(connect(await new Server(location.origin).enter()));
  const players = addSprites(match, world, disc);
  readKeyboard(match);

  app.ticker.add(() => {
    const state = match.frame();
    if (state) movePlayers(state, players, match.player);
    const me = state?.players.find((p) => p.number === match.player);
    if (me) follow(app, world, me);
    hud.text = match.client.status.text || `Points: ${me?.points ?? 0}`;
  });
}

/** Keeps a sprite for each coin and player, and returns those of the players, by number. */
function addSprites(match: TypedMatch<Game>, world: Container, texture: Texture): Map<number, Sprite> {
  const add = (size: number) => world.addChild(new Sprite({ texture, anchor: 0.5, width: size, height: size }));
  const remove = (sprites: Map<number, Sprite>, key: number) => {
    sprites.get(key)?.destroy();
    sprites.delete(key);
  };

  const coins = new Map<number, Sprite>();
  match.onAdd('coins', ({ id, x, y }) => coins.set(id, Object.assign(add(24), { x, y, tint: 0xffcc33 })));
  match.onRemove('coins', ({ id }) => remove(coins, id));

  const players = new Map<number, Sprite>();
  match.onAdd('players', ({ number }) => players.set(number, add(46)));
  match.onRemove('players', ({ number }) => remove(players, number));
  return players;
}

function movePlayers(state: State, sprites: Map<number, Sprite>, own: number): void {
  for (const p of state.players) {
    const sprite = sprites.get(p.number)!;
    sprite.position.set(p.x, p.y);
    sprite.tint = p.number === own ? 0xff5544 : 0x55aaff;
  }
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
