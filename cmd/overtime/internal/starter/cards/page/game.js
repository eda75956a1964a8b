import { connect, describeWait, openReplay, Server, showAnnouncements } from './overtime.js';

const element = (id) => document.getElementById(id);

const SUITS = ['♣', '♠', '♥', '♦'];
const RANKS = ['7', '8', '9', '10', 'jack', 'queen', 'king', 'ace'];
const cardName = (card) => `${SUITS[card >> 3]} ${RANKS[card & 7]}`;

// Join a match. After a reload, enter returns the same seat. Under overtime dev, a second tab is a second player.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const server = new Server(location.href, { playerPerTab });
element('again').onclick = () => server.features().then( // while the server is down, the page would not load again
  () => location.assign(location.pathname), (error) => (element('status').textContent = error.message));
element('reload').onclick = () => location.reload();
const onStatus = (wait) => (element('status').textContent = describeWait(wait)); // in line, while the servers are full
function play(place) {
  if (place.fallback) element('invitation').textContent = `This is another match: ${place.fallback.text}.`;
  return connect(place);
}
const start = () => openReplay(server) ?? server.enter({ onStatus }).then(play); // #replay=TOKEN opens a replay
const match = await server.useServedVersion().then(start).catch((error) => {
  element('status').textContent = error.message;
  element('again').hidden = false;
  throw error;
});

match.on('status', (s) => {
  element('status').textContent = s.text === 'finished' ? '' : s.text; // empty while all is well
  element('again').hidden = s.phase !== 'ended' || s.outdated;
  element('reload').hidden = !s.updateAvailable; // a deploy has changed Def.Version
});

showAnnouncements(match); // from an operator

const [SENT, RESULT] = [0, 1]; // the kinds of messages that carry what the game passed to Send, and to Finish
match.on('message', (message) => {
  const text = new TextDecoder().decode(message.data);
  if (message.kind === SENT) element('told').textContent = text;
  if (message.kind === RESULT) element('told').textContent = `${JSON.parse(text).name} has won.`;
});
match.on('seek', () => (element('told').textContent = '')); // in a replay

let shown = '';
requestAnimationFrame(function draw() {
  requestAnimationFrame(draw);
  const now = match.moment();
  const [table] = match.each('table', now);
  if (!table) return;
  const cards = match.each('card', now);
  const players = match.each('player', now);

  // Redraw only after a change: a button that is replaced while it is pressed does not fire.
  const state = JSON.stringify([table, cards, players]);
  if (state === shown) return;
  shown = state;

  element('news').textContent = match.text(table.news);
  element('pile').textContent = table.top < 0 ? '' : `On the table: ${cardName(table.top)}`;
  const myTurn = table.turn === match.player;
  element('hand').replaceChildren(
    ...cards.map((card) => button(cardName(card.id), `play ${card.id}`, myTurn && card.fits)),
    button('Draw a card', 'draw', myTurn),
  );
  element('players').replaceChildren(...players.map((player) => {
    const item = document.createElement('li');
    const count = player.cards === 1 ? '1 card' : `${player.cards} cards`;
    const turn = player.id === table.turn && player.cards > 0 ? ' (to play)' : '';
    const who = player.id === match.player ? 'you' : `player ${player.id}`; // all guests have the same name
    item.textContent = `${match.text(player.name)} (${who}): ${count}${turn}`;
    return item;
  }));
});

function button(text, command, enabled) {
  const b = document.createElement('button');
  b.textContent = text;
  b.disabled = !enabled;
  b.onclick = () => match.command(command);
  return b;
}
