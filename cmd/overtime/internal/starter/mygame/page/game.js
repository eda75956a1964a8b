import { connect, Server } from '/overtime.js';

const field = document.getElementById('field');
const status = document.getElementById('status');
const result = document.getElementById('result');
const again = document.getElementById('again');

// Join a match. After a reload, enter returns the same seat. With playerPerTab, a second tab is a second player.
const server = new Server(location.origin, { playerPerTab: true });
again.onclick = () => location.assign(location.pathname);
const place = await server.enter().catch((error) => {
  status.textContent = error.message;
  again.hidden = false;
  throw error;
});
const match = connect(place);

match.on('status', (s) => {
  status.textContent = s.text; // empty while the connection is fine
  again.hidden = s.next !== 'join' && s.next !== 'stop';
});

const RESULT = 1; // the kind of message that carries what the game passed to Finish
match.on('message', (message) => {
  if (message.kind !== RESULT) return;
  const { winner } = JSON.parse(new TextDecoder().decode(message.data));
  result.textContent = winner === match.player ? 'You win!' : `Player ${winner} wins.`;
});

// Keep one sprite for each row.
const sprites = new Map();

function addSprite(id, className, radius) {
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
  sprites.set(id, sprite);
}

function removeSprite(_row, id) {
  sprites.get(id).remove();
  sprites.delete(id);
}

match.onAdd('coin', (_coin, id) => addSprite(id, 'coin', 10));
match.onAdd('player', (player, id) => addSprite(id, player.number === match.player ? 'player me' : 'player', 20));
match.onRemove('coin', removeSprite);
match.onRemove('player', removeSprite);

// Move the sprites. Other players are interpolated, and the own player is predicted.
let me = { x: 0, y: 0 };
requestAnimationFrame(function draw() {
  requestAnimationFrame(draw);
  const now = match.moment();
  for (const row of [...match.each('coin', now), ...match.each('player', now)]) {
    const sprite = sprites.get(row.id);
    if (!sprite) continue;
    sprite.setAttribute('transform', `translate(${row.x} ${row.y})`);
    sprite.lastChild.textContent = row.points ?? '';
    if (row.number === match.player) me = row;
  }
});

// Read the controls. Key codes name positions on the keyboard, so WASD works with every layout.
const keys = new Set();
addEventListener('keydown', (event) => keys.add(event.code));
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

match.controls(() => {
  const x = target ? toward(me.x, target.x) : held('ArrowRight', 'KeyD') - held('ArrowLeft', 'KeyA');
  const y = target ? toward(me.y, target.y) : held('ArrowDown', 'KeyS') - held('ArrowUp', 'KeyW');
  return { axes: [Math.round(x * 32767), Math.round(y * 32767)] };
});
