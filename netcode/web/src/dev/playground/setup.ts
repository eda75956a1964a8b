// The form for a new match, and for the options of its players.

import { call } from './api.js';
import type { Game } from './game.js';
import { at, byId, Digits, Editor, type Json, members, parse, stringify } from './shared.js';
import type { Sitting } from './table.js';

const field = (id: string) => byId<HTMLInputElement>(id);

/** An editor for JSON that has defaults. */
class Wishes {
  private defaults = '';
  private editor = new Editor(null);

  constructor(private readonly parent: HTMLElement) {}

  /** Keeps what was entered, unless the defaults are other ones. */
  show(defaults: string): void {
    if (defaults === this.defaults) return;
    this.defaults = defaults;
    this.editor = new Editor(parse(defaults));
    this.parent.replaceChildren(this.editor.el);
  }

  /** What differs from the defaults, as a player would ask for it; '' if nothing does. */
  asked(): string {
    const [value, defaults] = [this.editor.read(), parse(this.defaults)];
    if (!(value instanceof Map)) return stringify(value);
    const changed = members(value).filter(([name, x]) => stringify(x) !== stringify(at(defaults, name) ?? null));
    return changed.length > 0 ? stringify(new Map(changed)) : '';
  }
}

export class Setup {
  private games: Game[] = [];
  private readonly settings = new Wishes(byId('editor'));
  private readonly options = new Wishes(byId('options-editor'));
  private readonly menu = byId<HTMLSelectElement>('game');

  constructor() {
    this.menu.onchange = field('room').onchange = () => this.refresh();
  }

  get game(): Game {
    return this.games[this.menu.selectedIndex]!;
  }

  /** Offers the games of a build, and keeps the choice. */
  show(games: Game[], chosen = this.menu.value): void {
    this.games = games;
    this.menu.replaceChildren(...games.map(({ about: { name } }) => new Option(name, name, false, name === chosen)));
    this.menu.parentElement!.hidden = games.length < 2;
    this.refresh();
  }

  private get isRoom(): boolean {
    return this.game.about.rooms && field('room').checked;
  }

  private refresh(): void {
    const { about } = this.game;
    for (const id of ['players', 'bots']) field(id).max = String(about.seats);
    field('players').value = String(Math.min(+field('players').value, about.seats));
    field('room').parentElement!.hidden = !about.rooms;
    field('name').parentElement!.hidden = !about.named;
    const ofRoom = this.isRoom && about.room_settings !== '{}' && about.room_settings;
    const defaults = ofRoom || about.settings || '{}';
    byId('settings').hidden = defaults === '{}' && !!about.shown && !about.rooms;
    this.settings.show(defaults);
    byId('options').hidden = !about.options;
    this.options.show(about.options ?? '{}');
  }

  /** The options of the next player who sits down in a game, as JSON; '' for the defaults. */
  readonly optionsFor = (game: Game): string => (game.about.name === this.game.about.name ? this.options.asked() : '');

  /** Creates the match, and returns it with the numbers of players and spectators that are to sit down. */
  async create(): Promise<[Sitting, players: number, spectators: number]> {
    const { name: game, seats, named } = this.game.about;
    const [players = 0, spectators = 0, bots = 0, teams = 0] =
      ['players', 'spectators', 'bots', 'teams'].map((id) => +field(id).value);
    if (players + bots > seats) throw new Error(`${game} has ${seats} seats for players and bots together`);
    if (bots > 0 && players === 0) throw new Error('bots join only a match with a player');
    const name = named ? field('name').value : '';
    let settings = name ? '' : this.settings.asked();
    if (this.isRoom && !name) {
      ({ settings } = await call<{ settings: string }>('POST', `_dev/games/${game}/room`, { settings }));
    }
    const labels = new Map([['overtime.playground.bots', `${bots} after ${players}`]]); // see cluster/bots.go
    const spec = new Map<string, Json>([['game', game], ['labels', labels]]);
    if (name) spec.set('name', name);
    else spec.set('seats', new Digits(String(seats))); // whatever --seats says
    if (settings) spec.set('settings', parse(settings));
    const { match_id: id } = await call<{ match_id: string }>('POST', 'v1/matches', stringify(spec));
    return [{ id, game, teams, named: name !== '', occupants: [] }, players, spectators];
  }
}
