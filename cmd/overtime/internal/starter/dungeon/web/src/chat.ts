// The chat of the town and the crypts, whispers, and who is online.

import type { Server, TypedMatch } from 'overtime-client';
import type { Game as Crypt } from './crypt.gen';
import { byId, element, notify, onChange } from './dom';
import type { Game as Town, Line, Said } from './town.gen';

/** As the server's route `online` lists them. */
interface OnlinePlayer {
  readonly id: string;
  readonly name: string;
  readonly game: string;
}

/** Its time is by the device's clock. */
type Entry = Said & { readonly time: number };

export function setUpChat(town: TypedMatch<Town>, crypt: TypedMatch<Crypt>, server: Server): void {
  const add = setUpLines(town);
  town.on('said', add);
  crypt.on('said', add);

  const say = byId<HTMLInputElement>('say');
  let recipient: OnlinePlayer | undefined;
  const address = (to?: OnlinePlayer): void => {
    recipient = to;
    say.placeholder = to ? `Whisper to ${to.name}` : 'Say something';
    byId('to-all').hidden = !to;
  };
  address();
  byId('to-all').onclick = () => address();
  setUpOnline(server, (player) => {
    address(player);
    say.focus();
  });

  async function send(text: string, to?: OnlinePlayer): Promise<void> {
    const here: Pick<TypedMatch<Town | Crypt>, 'call'> = document.body.className === 'crypt' ? crypt : town;
    if (!to) return here.call('say', text);
    await here.call('whisper', { to: to.id, text });
    add({ name: `To ${to.name}`, text, private: true });
  }
  byId('chat').onsubmit = (event) => {
    event.preventDefault();
    if (say.value.trim()) send(say.value, recipient).catch(notify);
    say.value = '';
    say.blur();
  };
}

/** Shows the town's history. Returns a function that adds a line which is not part of that. */
function setUpLines(town: TypedMatch<Town>): (line: Said) => void {
  let history: Entry[] = [];
  let heard: Entry[] = [];
  const show = (): void => {
    const newest = [...history, ...heard].sort((a, b) => a.time - b.time).slice(-6);
    const lines = newest.map(({ name, text, private: isWhisper }) => {
      const className = isWhisper ? 'whisper' : name ? '' : 'news';
      return element('li', { className }, element('b', {}, name && `${name}: `), text);
    });
    byId('lines').replaceChildren(...lines);
  };

  const showHistory = onChange((chat: readonly Line[]) => {
    const offset = Date.now() - town.client.now(); // the device's own date may be wrong
    history = chat.map(({ name, text, time }) => ({ name, text, time: time + offset, private: false }));
    heard = heard.filter((entry) => entry.private); // the history also has what the player has heard in a crypt
    show();
  });
  town.subscribe((state) => showHistory(state.chat));
  return (line) => {
    const name = line.private ? `${line.name} (whisper)` : line.name;
    const time = Math.max(Date.now(), history.at(-1)?.time ?? 0);
    heard = [...heard.slice(-40), { ...line, name, time }];
    show();
  };
}

function setUpOnline(server: Server, choose: (player: OnlinePlayer) => void): void {
  const row = (player: OnlinePlayer): HTMLElement => {
    const onclick = (): void => {
      byId<HTMLDialogElement>('online').close();
      choose(player);
    };
    const place = element('small', {}, player.game === 'crypt' ? 'in a crypt' : 'in town');
    return element('li', {}, element('span', {}, player.name), place, element('button', { onclick }, 'Whisper'));
  };
  async function load(after = ''): Promise<void> {
    const route = `online?after=${encodeURIComponent(after)}`;
    const { players, next } = await server.fetch<{ players: OnlinePlayer[]; next?: string }>(route);
    byId('players').replaceChildren(...players.map(row));
    byId('alone').hidden = players.length > 0 || after !== '';
    Object.assign(byId('more'), { hidden: !next, onclick: () => load(next).catch(notify) });
  }
  document.querySelector<HTMLElement>('[data-opens=online]')!.onclick = () => load().catch(notify);
}
