import { bind, connect, describeWait, openReplay, Server } from '/overtime.js';

const field = document.getElementById('field');
const status = document.getElementById('status');
const result = document.getElementById('result');
const again = document.getElementById('again');
const reload = document.getElementById('reload');
const shuffle = document.getElementById('shuffle');
const refusal = document.getElementById('refusal');

// Join a match. After a reload, enter returns the same seat. Under overtime dev, a second tab is a second player.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const server = new Server(location.origin, { playerPerTab });
again.onclick = () => location.assign(location.pathname);
reload.onclick = () => location.reload();
const onStatus = (wait) => (status.textContent = describeWait(wait)); // in line, while the servers are full
const start = () => openReplay(server) ?? server.enter({ onStatus }).then(connect); // #replay=TOKEN opens a replay
const client = await server.useServedVersion().then(start).catch((error) => {
  status.textContent = error.message;
  again.hidden = false;
  throw error;
});
const match = bind(client);

match.client.on('status', (s) => {
  if (s.phase === 'ended' && result.textContent) status.textContent = ''; // the result says it all
  else status.textContent = s.next === 'play' ? 'Connected' : s.text || 'Connecting…';
  status.className = s.next;
  again.hidden = s.phase !== 'ended' || s.outdated;
  reload.hidden = !s.updateAvailable; // a deploy has raised Def.Version
});

match.onResult(({ winner }) => {
  result.textContent = winner === match.player ? 'You win!' : `Player ${winner} wins.`;
});
match.client.on('seek', () => (result.textContent = '')); // in a replay

// Send a command. The call fails if its handler in game.go returns an error.
shuffle.onclick = () => {
  refusal.textContent = '';
  match.call('shuffle', {}).catch((error) => (refusal.textContent = error.message));
};

// Keep one sprite for each player and each coin.
const players = new Map();
const coins = new Map();

function createSprite(className, radius) {
  const create = (name) => document.createElementNS(field.namespaceURI, name);
  const sprite = create('g');
  const circle = create('circle');
  const label = create('text');
  circle.setAttribute('r', radius);
  label.setAttribute('x', radius);
  label.setAttribute('y', -radius);
  sprite.setAttribute('class', className);
  sprite.append(circle, label);
  field.append(sprite);
  return sprite;
}

function removeSprite(sprites, key) {
  sprites.get(key).remove();
  sprites.delete(key);
}

match.onAdd('coins', (coin) => coins.set(coin.id, createSprite('coin', 10)));
match.onAdd('players', ({ number }) => {
  players.set(number, createSprite(number === match.player ? 'player me' : 'player', 20));
});
match.onRemove('coins', (coin) => removeSprite(coins, coin.id));
match.onRemove('players', (player) => removeSprite(players, player.number));

// Move the sprites. The frame is the Match of game.go: other players are interpolated, and the own one is predicted.
const moveTo = (sprite, { x, y }) => sprite.setAttribute('transform', `translate(${x} ${y})`);
let me = { x: 0, y: 0 };
requestAnimationFrame(function draw() {
  requestAnimationFrame(draw);
  const frame = match.frame();
  if (!frame) return;
  for (const coin of frame.coins) moveTo(coins.get(coin.id), coin);
  for (const player of frame.players) {
    const sprite = players.get(player.number);
    moveTo(sprite, player);
    sprite.lastChild.textContent = player.points;
    if (player.number === match.player) me = player;
  }
});

// Read the controls. Key codes name positions on the keyboard, so WASD works with every layout.
const keys = new Set();
addEventListener('keydown', (event) => {
  keys.add(event.code);
  if (event.code.startsWith('Arrow')) event.preventDefault(); // it would scroll the page of a portal
});
addEventListener('keyup', (event) => keys.delete(event.code));
addEventListener('blur', () => keys.clear());
const held = (...codes) => Number(codes.some((code) => keys.has(code)));

let target; // where the pointer is held, in field coordinates
for (const type of ['pointerdown', 'pointermove', 'pointerup', 'pointerleave']) {
  field.addEventListener(type, (event) => {
    const down = event.buttons !== 0 && type !== 'pointerleave';
    const point = new DOMPoint(event.clientX, event.clientY);
    target = down ? point.matrixTransform(field.getScreenCTM().inverse()) : undefined;
  });
}
const toward = (from, to) => Math.max(-1, Math.min(1, (to - from) / 50));

match.input(() => ({
  x: target ? toward(me.x, target.x) : held('ArrowRight', 'KeyD') - held('ArrowLeft', 'KeyA'),
  y: target ? toward(me.y, target.y) : held('ArrowDown', 'KeyS') - held('ArrowUp', 'KeyW'),
}));
