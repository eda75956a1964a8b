import {
  bind, connect, describeWait, openReplay, type Place, type QueueStatus, Server, showAnnouncements,
} from 'overtime-client';
import Phaser from 'phaser';
import { type Game, version } from './game.gen'; // overtime dev rewrites it from game.go
import { HEIGHT, Pitch, WIDTH } from './pitch';

const element = (id: string) => document.getElementById(id)!;

function showStatus(text: string, ended: boolean): void {
  element('status').textContent = text || 'Connected';
  element('status').classList.toggle('online', text === '');
  element('again').hidden = !ended;
  element('kick').hidden = ended;
}
element('again').onclick = () => server.features().then( // while the server is down, the page would not load again
  () => location.assign(location.pathname), (error: Error) => showStatus(error.message, true));
element('reload').onclick = () => location.reload();

// After a reload, enter returns the same seat. Under overtime dev, a second tab is a second player.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const base = new URL(import.meta.env.BASE_URL, location.href); // follows base in vite.config.js
const server = new Server(base, { playerPerTab, clientVersion: version });
const onStatus = (wait: QueueStatus) => showStatus(describeWait(wait), false); // in line, while the servers are full
function play(place: Place) {
  if (place.fallback) element('invitation').textContent = `This is another match: ${place.fallback.text}.`;
  return connect(place);
}
// An address with #replay=TOKEN opens a replay.
const client = openReplay(server) ?? await server.enter({ onStatus }).then(play, (error: Error) => {
  showStatus(error.message, true);
  throw error;
});
const match = bind<Game>(client);
showAnnouncements(client); // from an operator

match.client.on('status', (s) => showStatus(s.text || (s.next === 'play' ? '' : 'Connecting…'), s.phase === 'ended'));
match.client.on('status', (s) => (element('reload').hidden = !s.updateAvailable)); // a deploy has changed Def.Version
match.subscribe((state) => {
  element('red').textContent = String(state.red);
  element('blue').textContent = String(state.blue);
});

export const game = new Phaser.Game({
  parent: 'pitch',
  transparent: true,
  scale: { width: WIDTH, height: HEIGHT, mode: Phaser.Scale.FIT, autoCenter: Phaser.Scale.CENTER_BOTH },
  input: { activePointers: 2 },
  audio: { noAudio: true },
  scene: new Pitch(match, element('kick')),
});
