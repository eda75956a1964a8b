import {
  bind, connect, describeWait, hasServer, local, openReplay, preloadLocal, Server, showAnnouncements,
} from './overtime.js';

const ids = ['field', 'scores', 'status', 'result', 'nickname', 'again', 'reload', 'shuffle', 'invite', 'notice'];
const [field, scores, status, result, nickname, again, reload, shuffle, invite, notice] =
  ids.map((id) => document.getElementById(id));
const [offer, mode] = ['offer', 'mode'].map((id) => document.getElementById(id));

let noticeTimer;
function notify(text, seconds = 4) {
  notice.textContent = text;
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => (notice.textContent = ''), 1000 * seconds);
}

// Join a match. A reloaded or reopened tab gets its seat back. Under overtime dev, each tab is a player of its own.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const server = new Server(location.href, { playerPerTab });
const name = (nickname.value = history.state ?? new URLSearchParams(location.search).get('name') ?? storedName());
const online = new AbortController(); // it ends the wait for the server
const hasLocalGame = false; // true offers practice in the browser; see "Play without a server" in the manual
const files = './overtime-local'; // of the local game; relative, so that the page works under any path
let match;
let solo; // the local match, while the player practises

async function playOnline() {
  const onStatus = (wait) => (status.textContent = describeWait(wait)); // in line, while the servers are full
  const { signal } = online;
  await server.useServedVersion();
  const client = await (openReplay(server) ?? server.enter({ name, onStatus, signal }).then(play)); // #replay=TOKEN
  if (signal.aborted) return client.leave();
  show(client);
  // Download the local game now, so that it is there if the connection is lost.
  if (hasLocalGame && !navigator.connection?.saveData) preloadLocal({ files }).catch(() => {});
}

// The same game runs in this browser, and continues after a reload.
async function practise() {
  offer.disabled = mode.disabled = true;
  const tell = match ? notify : (text) => (status.textContent = text);
  const onProgress = (share) => tell(`Downloading the game: ${Math.round(100 * share)}%`);
  try {
    solo = await local({ bots: 3, files, onProgress, onTrouble: ({ text }) => notify(text, 10) });
    show(connect(await solo.enter({ id: 'me', name: nickname.value })));
  } finally {
    offer.disabled = mode.disabled = false;
  }
  online.abort();
  history.replaceState(nickname.value, '', '#practise');
  mode.textContent = 'Play online';
  mode.hidden = !hasServer();
  offer.hidden = again.hidden = invite.hidden = true;
}

async function startOver() {
  await server.features(); // it fails while the server is down, when a reload would show the browser's error page
  history.replaceState(nickname.value, '', location.pathname); // the name outlasts a reload, and the address has none
  location.reload();
}

function fail(error) {
  if (match) return notify(error.message);
  status.textContent = error.message;
  again.hidden = false;
}

offer.onclick = () => practise().catch(fail);
mode.onclick = () => (solo ? startOver().catch(fail) : offer.onclick());
again.onclick = () => (solo || !hasServer() ? offer.onclick() : startOver().catch(fail));
reload.onclick = () => location.reload();
offer.hidden = mode.hidden = !hasLocalGame;
if (hasLocalGame && (location.hash === '#practise' || !hasServer())) offer.onclick();
else playOnline().catch((error) => solo || fail(error));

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

// A frame loses its history when the page around it is reloaded, so the name is also stored. Browsers may block that.
function storedName(newName) {
  try {
    const storage = playerPerTab ? sessionStorage : localStorage;
    if (newName !== undefined) storage.setItem('mygame.name', newName);
    return storage.getItem('mygame.name') ?? '';
  } catch {
    return '';
  }
}

// The game sets Def.Renames, so entering again with a name renames the player.
nickname.onchange = () => {
  history.replaceState(nickname.value, '');
  storedName(nickname.value);
  if (match?.client.phase !== 'playing' || match.replay || match.client.welcome.spectator) return;
  (solo ? solo.enter({ id: 'me', name: nickname.value }) : server.enter({ name: nickname.value }))
    .then((place) => place.nameRefused && notify(place.nameRefused), (error) => notify(error.message));
};
nickname.addEventListener('keydown', (event) => {
  if (event.key === 'Enter') again.hidden ? nickname.blur() : again.click();
});

// Show a client's match, in place of the one before.
function show(client) {
  match?.client.leave();
  for (const elements of [coins, players, rows]) for (const key of elements.keys()) remove(elements, key);
  result.textContent = '';
  match = bind(client);
  showAnnouncements(client); // from an operator
  match.client.on('status', showStatus);
  match.client.on('seek', () => (result.textContent = '')); // in a replay
  match.onResult(showResult);
  match.onAdd('coins', (coin) => coins.set(coin.id, createSprite('coin', 19)));
  match.onAdd('players', addPlayer);
  match.onRemove('coins', (coin) => remove(coins, coin.id));
  match.onRemove('players', ({ number }) => [players, rows].forEach((elements) => remove(elements, number)));
  match.input(readControls);
}

function showStatus(s) {
  if (s.phase === 'ended' && result.textContent) status.textContent = ''; // the result says it all
  else if (s.next === 'play') status.textContent = solo ? 'Practising' : 'Connected';
  else status.textContent = s.text || 'Connecting…';
  status.className = s.next;
  again.hidden = s.phase !== 'ended' || s.outdated;
  offer.hidden = !hasLocalGame || solo !== undefined || !s.text; // it is offered while the server has trouble
  shuffle.disabled = s.phase === 'ended';
  reload.hidden = !s.updateAvailable; // a deploy has changed Def.Version
}

// The roster lists everybody in the match. All who have not chosen a name are called Guest.
function nameOf(number) {
  const name = match.client.roster.find((member) => member.number === number)?.name ?? 'Guest';
  return name === 'Guest' ? `Guest ${number}` : name;
}

function showResult({ winner }) {
  result.textContent = winner === match.player ? 'You win!' : `${nameOf(winner)} wins.`;
}

// Send a command. The call fails if the game's handler refuses it.
shuffle.onclick = () => match?.call('shuffle', {}).catch((error) => notify(error.message));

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
  elements.get(key)?.remove();
  elements.delete(key);
}

function addPlayer({ number }) {
  const isMe = number === (match.viewpoint.player || match.player); // an operator may follow a player
  const sprite = createSprite('player', 28);
  const row = scores.appendChild(document.createElement('li'));
  sprite.classList.toggle('me', isMe);
  row.classList.toggle('mine', isMe);
  sprite.style.color = row.style.color = isMe ? '#ff6b6b' : `hsl(${100 + ((number * 77) % 200)} 70% 70%)`;
  players.set(number, sprite);
  rows.set(number, row);
}

// Move the sprites. The frame is the game's Match: other players are interpolated, and the own one is predicted.
const moveTo = (sprite, { x, y }) => sprite.setAttribute('transform', `translate(${x} ${y})`);
let me = { x: 0, y: 0 };
requestAnimationFrame(function draw() {
  requestAnimationFrame(draw);
  const frame = match?.frame();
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

const readControls = () => ({
  x: target ? toward(me.x, target.x) : held('ArrowRight', 'KeyD') - held('ArrowLeft', 'KeyA'),
  y: target ? toward(me.y, target.y) : held('ArrowDown', 'KeyS') - held('ArrowUp', 'KeyW'),
});
