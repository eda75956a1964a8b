import { bind, connect, describeWait, openReplay, Server } from './overtime.js';

const ids = ['field', 'scores', 'status', 'result', 'nickname', 'again', 'reload', 'shuffle', 'invite', 'notice'];
const [field, scores, status, result, nickname, again, reload, shuffle, invite, notice] =
  ids.map((id) => document.getElementById(id));

let noticeTimer;
function notify(text, seconds = 4) {
  notice.textContent = text;
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => (notice.textContent = ''), 1000 * seconds);
}

// Join a match. A reloaded or reopened tab gets its seat back. Under overtime dev, each tab is a player of its own.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const server = new Server(location.href, { playerPerTab });
const name = (nickname.value = history.state ?? new URLSearchParams(location.search).get('name') ?? '');
again.onclick = () => {
  history.replaceState(nickname.value, '', location.pathname); // the name outlasts a reload, and the address has none
  location.reload();
};
reload.onclick = () => location.reload();
const onStatus = (wait) => (status.textContent = describeWait(wait)); // in line, while the servers are full
const start = () => openReplay(server) ?? server.enter({ name, onStatus }).then(play); // #replay=TOKEN is a replay
const client = await server.useServedVersion().then(start).catch((error) => {
  status.textContent = error.message;
  again.hidden = false;
  throw error;
});
const match = bind(client);

function play(place) {
  if (place.fallback) notify(`${place.fallback.text}, so you are in another match.`, 15); // a friend's link has failed
  invite.hidden = false;
  invite.onclick = async () => {
    try {
      await navigator.clipboard.writeText(place.link);
      notify('The link is copied. Send it to a friend.');
    } catch {
      prompt('Send this link to a friend:', place.link); // the clipboard needs HTTPS
    }
  };
  return connect(place);
}

// The game sets Def.Renames, so entering again with a name renames the player.
nickname.onchange = () => {
  history.replaceState(nickname.value, '');
  if (client.phase !== 'playing' || match.replay) return;
  server.enter({ name: nickname.value })
    .then((place) => place.nameRefused && notify(place.nameRefused), (error) => notify(error.message));
};
nickname.addEventListener('keydown', (event) => {
  if (event.key === 'Enter') again.hidden ? nickname.blur() : again.click();
});

match.client.on('status', (s) => {
  if (s.phase === 'ended' && result.textContent) status.textContent = ''; // the result says it all
  else status.textContent = s.next === 'play' ? 'Connected' : s.text || 'Connecting…';
  status.className = s.next;
  again.hidden = s.phase !== 'ended' || s.outdated;
  shuffle.disabled = s.phase === 'ended';
  reload.hidden = !s.updateAvailable; // a deploy has changed Def.Version
});

// The roster lists everybody in the match. All who have not chosen a name are called Guest.
function nameOf(number) {
  const name = match.client.roster.find((member) => member.number === number)?.name ?? 'Guest';
  return name === 'Guest' ? `Guest ${number}` : name;
}

match.onResult(({ winner }) => {
  result.textContent = winner === match.player ? 'You win!' : `${nameOf(winner)} wins.`;
});
match.client.on('seek', () => (result.textContent = '')); // in a replay

// Send a command. The call fails if the game's handler refuses it.
shuffle.onclick = () => match.call('shuffle', {}).catch((error) => notify(error.message));

// Keep one sprite for each coin and each player, and one row of the scoreboard for each player.
const coins = new Map();
const players = new Map();
const rows = new Map();

function createSprite(kind, radius) {
  const create = (name) => document.createElementNS(field.namespaceURI, name);
  const sprite = create('g');
  const circle = create('circle');
  const artwork = create('use');
  const label = create('text');
  circle.setAttribute('r', radius);
  artwork.setAttribute('href', `#${kind}`); // in index.html
  label.setAttribute('y', -radius - 12);
  sprite.classList.add(kind);
  sprite.append(circle, artwork, label);
  field.append(sprite);
  return sprite;
}

function remove(elements, key) {
  elements.get(key).remove();
  elements.delete(key);
}

match.onAdd('coins', (coin) => coins.set(coin.id, createSprite('coin', 19)));
match.onAdd('players', ({ number }) => {
  const isMe = number === match.player;
  const sprite = createSprite('player', 28);
  const row = scores.appendChild(document.createElement('li'));
  sprite.classList.toggle('me', isMe);
  row.classList.toggle('mine', isMe);
  sprite.style.color = row.style.color = isMe ? '#ff6b6b' : `hsl(${100 + ((number * 77) % 200)} 70% 70%)`;
  players.set(number, sprite);
  rows.set(number, row);
});
match.onRemove('coins', (coin) => remove(coins, coin.id));
match.onRemove('players', ({ number }) => [players, rows].forEach((elements) => remove(elements, number)));

// Move the sprites. The frame is the game's Match: other players are interpolated, and the own one is predicted.
const moveTo = (sprite, { x, y }) => sprite.setAttribute('transform', `translate(${x} ${y})`);
let me = { x: 0, y: 0 };
requestAnimationFrame(function draw() {
  requestAnimationFrame(draw);
  const frame = match.frame();
  if (!frame) return;
  for (const coin of frame.coins) moveTo(coins.get(coin.id), coin);
  for (const player of frame.players) {
    const sprite = players.get(player.number);
    const row = rows.get(player.number);
    moveTo(sprite, player);
    sprite.lastChild.textContent = nameOf(player.number);
    row.textContent = `${nameOf(player.number)}: ${player.points}`;
    row.style.order = -player.points; // the leader comes first
    row.style.setProperty('--points', player.points);
    if (player.number === match.player) me = player;
  }
});

// Read the controls. Key codes name positions on the keyboard, so WASD works with every layout.
const keys = new Set();
addEventListener('keydown', (event) => {
  if (event.target === nickname) return;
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
