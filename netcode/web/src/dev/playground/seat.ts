// One player or spectator: an ordinary web client, and the card that shows what it receives.

import { bind, type Client, connect, type GameMessage, type SocketLike, type TypedMatch } from '../../index.js';
import { call, plain } from './api.js';
import { Forms } from './forms.js';
import type { Game } from './game.js';
import { clientLens } from './lenses.js';
import { at, button, el, labelled, parse, text } from './shared.js';
import { History, teams, withLists } from './sight.js';
import { inline, type Lens, Log, Tree } from './view.js';

/** What the tab remembers of a seat. */
export interface Occupant {
  /** From 1. It has the port and the network of that player of /_dev/players. */
  readonly number: number;
  readonly name: string;
  readonly spectator: boolean;
  readonly team: number;
  resume?: string;
  away?: 'dropped' | 'left';
}

/** What a seat needs of its match. */
export interface Host {
  readonly id: string;
  readonly game: Game;
  /** The options that a player brings now, as JSON; '' for the defaults. */
  optionsFor(game: Game): string;
  /** Has the tab remember the occupants. */
  save(): void;
  /** A seat has received a message, which was sent between two ticks. show makes a line's content. */
  received(seat: Seat, data: string, ticks: [number, number], show: () => (Node | string)[]): void;
}

interface Network {
  url: string;
  latency: number;
  stall: number;
  latencies: number[];
  stalls: number[];
}

/** schema.AnyClientVersion: the page learns the types of each build. */
const ANY_VERSION = 0xffffffff;
/** The labels of the kinds of reliable messages. */
const KINDS = ['message', 'result', 'announcement'];
/** For how long after a welcome a message may be one that was missed, ms. */
const CATCH_UP_MS = 1000;

export class Seat {
  readonly log = new Log();
  history = new History();
  client: Client | undefined;
  private match: TypedMatch | undefined;
  private entering = false;
  private failure = '';
  private welcomedAt = -Infinity;
  /** The last tick before the connection was lost. */
  private lostTick = 0;
  private readonly forms = new Forms((name, argument, failed) => this.send(name, argument, failed));
  private readonly tree = new Tree();
  private readonly roster = new Tree();
  private readonly facts = el('small');
  private readonly status = el('small', 'status');
  private readonly network = el('div', 'network');
  private readonly drop = button('Drop', '', () => this.go('dropped'));
  private readonly leave = button('Leave', '', () => this.go('left'));
  private readonly back = button('Come back', 'main', () => void this.enter());
  readonly controls = el('details', 'controls', el('summary', 'dim', 'Controls'), this.forms.el, this.network);
  readonly el = el('section', 'card seat');

  constructor(readonly who: Occupant, private readonly host: Host) {
    this.el.setAttribute('aria-label', who.name);
    this.drop.title = 'Disconnect, and keep the seat';
    this.leave.title = 'Give up the seat';
    const title = el('div', '', el('h2', '', who.name), ' ', this.facts, ' ', this.status);
    this.el.append(el('header', '', title, this.drop, this.leave, this.back), this.controls, this.tree.el,
      this.roster.el, this.log.el);
    this.learn();
  }

  /** Takes the types of a new build. */
  learn(): void {
    this.forms.show(this.host.game, !this.who.spectator);
    if (this.forms.hasInput) this.match?.input(() => this.forms.input() as Record<string, number | boolean>);
  }

  get isPlaying(): boolean {
    return this.client?.phase === 'playing';
  }

  /** Connects, to the seat that is held or else to a new one. Resolves when the server has answered. */
  async enter(): Promise<void> {
    const { who, host } = this;
    this.entering = true;
    try {
      const id = `playground-${who.number}`;
      const player = { id, name: who.name, team: who.team, spectator: who.spectator };
      const options = host.optionsFor(host.game);
      const renew = async (isNew = true) => {
        // Options never enter a token. The match keeps them for the connection.
        if (host.game.about.options && isNew) {
          await call('POST', `_dev/matches/${host.id}/door`, { ...player, options });
        }
        const path = `v1/matches/${host.id}/tokens`;
        const { tokens } = await call<{ tokens: Record<string, string> }>('POST', path, { players: [player] });
        return { url: network.url, token: tokens[id]! };
      };
      const network = await call<Network>('POST', `seats/${who.number}`);
      this.showNetwork(network);
      const keep = (resume: string) => {
        who.resume = resume;
        host.save();
      };
      const place = await renew(!who.resume);
      if (!this.el.isConnected) return; // another match has begun meanwhile
      delete who.away;
      this.failure = '';
      // Whatever address a server names, as after a reload, the seat's own port leads there.
      const socket = (url: string, protocol: string) => new WebSocket(network.url + new URL(url).search, protocol);
      const client = connect({
        ...place, resume: who.resume, renew, keep, socket: socket as (url: string, protocol: string) => SocketLike,
        clientVersion: ANY_VERSION, rules: false, redundancy: false, log: false,
      });
      this.follow(client);
      this.entering = false;
      await new Promise((done) => client.on('status', done));
    } catch (err) {
      this.failure = (err as Error).message;
    } finally {
      this.entering = false;
    }
  }

  go(away: 'dropped' | 'left'): void {
    if (away === 'left') this.client?.leave();
    else this.client?.close();
    this.who.away = away;
    this.host.save();
  }

  private follow(client: Client): void {
    this.client = client;
    this.history = new History();
    this.match = this.host.game.about.shown && bind(client);
    client.on('frame', () => this.history.add(client.state.received, this.state()));
    client.on('message', (m) => this.receive(client, m));
    client.on('moved', (to) => this.log.add('dim', `transferred to match ${to.matchId} of ${to.game}`));
    client.on('phase', (phase) => phase !== 'playing' && (this.lostTick = client.state.received));
    client.on('welcome', () => (this.welcomedAt = performance.now()));
    this.learn();
  }

  private state(): unknown {
    const { client, match } = this;
    if (match || !client?.welcome) return withLists(match?.state);
    return Object.fromEntries(client.welcome.kinds.filter((k) => !k.name.startsWith('overtime.')).map((k) => {
      const rows = client.state.each(k.name) as Record<string, number | string>[];
      for (const row of rows) for (const f of k.fields) if (f.text) row[f.name] = client.text(row[f.name] as number);
      return [k.name, rows];
    }));
  }

  private send(name: string, argument: unknown, failed: (why: string) => void): void {
    const { game } = this.host;
    const outcome = el('span', 'dim', 'waiting');
    const lens = clientLens(game, `commands.${name}`);
    const shown = inline(argument, lens);
    this.log.add('command', el('b', '', name), ' ', shown.textContent === '{}' ? '' : shown, ' → ', outcome);
    const settle = (style: string, content: Node | string) => {
      outcome.className = style;
      outcome.replaceChildren(content);
    };
    const fail = (why: string) => {
      settle('bad', why);
      failed(why);
    };
    if (!this.client || this.client.phase === 'ended') return fail('not sent: this seat is not connected');
    if (!this.match) return settle('dim', this.client.command(String(argument)) ? 'sent' : 'not sent');
    const hasReply = game.type(`replies.${name}`) !== '';
    this.match.call(name, argument).then(
      (reply) => settle('good', hasReply ? inline(reply, clientLens(game, `replies.${name}`)) : 'ok'),
      (err: Error & { code?: string }) => fail(`${err.code ?? 'failed'}: ${err.message}`),
    );
  }

  private receive(client: Client, m: GameMessage): void {
    const data = new TextDecoder().decode(m.data);
    let [label, path, value]: [string, string, unknown] = [KINDS[m.kind] ?? 'message', KINDS[m.kind] ?? '', data];
    try {
      const json = parse(data);
      const type = at(json, 'type');
      const isEnvelope = m.kind === 0 && this.match !== undefined;
      if (isEnvelope && (at(json, 'id') ?? at(json, 'pending')) !== undefined) return; // send shows replies
      value = plain(json);
      if (isEnvelope && typeof type === 'string') {
        [label, path, value] = [type, `messages.${type}`, plain(at(json, 'value'))];
      }
    } catch {
      // it is shown as text
    }
    if (m.missed) this.log.add('dim', `${m.missed} lost while this seat was away`);
    const slack = Math.max(client.welcome!.hz / 4, 2 * client.welcome!.every);
    const catchingUp = performance.now() - this.welcomedAt < CATCH_UP_MS;
    // A message follows its frame. In an idle match, client.tick is only a guess.
    const now = Math.max(client.state.received, client.welcome!.tick);
    const show = () => [el('b', '', label), ' ', inline(value, clientLens(this.host.game, path))];
    this.host.received(this, `${m.kind} ${data}`, [(catchingUp && this.lostTick || now) - slack, now + slack], show);
  }

  private showNetwork(network: Network): void {
    const menu = (values: number[], now: number) => {
      const select = el('select', '', ...values.map((ms) => new Option(`${ms} ms`, String(ms), false, ms === now)));
      select.onchange = () => {
        const body = new URLSearchParams({ latency: latency.value, stall: stall.value });
        const path = `/_dev/playground/seats/${this.who.number}/network`;
        fetch(path, { method: 'POST', body }).catch(() => {}); // the page reports that
      };
      return select;
    };
    const [latency, stall] = [menu(network.latencies, network.latency), menu(network.stalls, network.stall)];
    this.network.replaceChildren(labelled('Round trip', latency), labelled('Stalls', stall));
  }

  /** What the roster tells this seat of the teams. */
  get teams(): object {
    return teams(this.client?.roster);
  }

  /** Shows the newest state, and the teams. */
  draw(lens: Lens, teamsLens: Lens, matchEnded: boolean): void {
    const { client, who } = this;
    const member = client?.roster.find((m) => m.number === client.player);
    text(this.facts, (client?.player ? `#${client.player}` : '') + (member?.team ? `, team ${member.team}` : ''));
    const trouble = this.failure || who.away || client?.status.text || (this.isPlaying ? '' : 'connecting');
    text(this.status, matchEnded ? '' : trouble);
    const isOut = !client || client.phase === 'ended';
    this.el.classList.toggle('out', isOut && !matchEnded);
    this.drop.hidden = this.leave.hidden = isOut;
    this.back.hidden = !isOut || this.entering || matchEnded;
    this.tree.show(this.history.at(Infinity), lens);
    this.roster.show(this.teams, teamsLens);
  }
}
