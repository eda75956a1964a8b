// The arena as the page shows it at one moment, read from rows by the names of their fields.

import type { Client, Member, RowOf, View } from '../index.js';
import type { Arena } from './arena.js';

/** A row of the arena's. */
type Of<K extends keyof Arena> = RowOf<Arena, K>;

export interface Body {
  readonly id: number;
  readonly player: number;
  readonly name: string;
  readonly color: string;
  readonly me: boolean;
  readonly x: number;
  readonly y: number;
  /** Radians, 0 along +x, growing towards +y. */
  readonly aim: number;
  readonly health: number;
  readonly shots: number;
  readonly hits: number;
}

export interface ScoreLine {
  readonly player: number;
  readonly name: string;
  readonly color: string;
  readonly team: number;
  readonly score: number;
  readonly deaths: number;
  /** Who killed them last, and with what (1 rifle, 2 rocket). */
  readonly by: number;
  readonly with: number;
  readonly me: boolean;
  readonly online: boolean;
}

export interface Scene {
  readonly tick: number;
  readonly hz: number;
  readonly bodies: readonly Body[];
  readonly me: Body | undefined;
  readonly rockets: readonly Of<'rocket'>[];
  readonly pickups: readonly Of<'pickup'>[];
  readonly scores: readonly ScoreLine[];
  /** In a crowd: how many players are alive in each quarter of the map. */
  readonly crowd: readonly Of<'crowd'>[];
  /** The row of the round's rules and standing, that of the server, and the player's own. */
  readonly match: Of<'match'> | undefined;
  readonly phase: Of<'overtime.match'> | undefined;
  readonly self: Of<'self'> | undefined;
}

/** Ticks after which what does not move is read anew. */
const TICKS = 2;
/** Full circle of the aim field. */
const CIRCLE = 1024;
const TEAMS = ['', '#ff5d6c', '#5aa2ff', '#6fe3a1', '#ffcf5c'];
const OWN = '#57e0ff';

/** Color of a player: their team's, or their own in a free for all. */
export function colorOf(player: number, team: number, me: boolean): string {
  if (team > 0) return TEAMS[team] ?? TEAMS[1]!;
  if (me) return OWN;
  const hue = (player * 137.508 + 20) % 360; // golden angle: neighbours differ most
  return `hsl(${hue.toFixed(0)} 78% 64%)`;
}

/** What does not move: it is looked at less often than frames are drawn. */
interface Standing extends Pick<Scene, 'pickups' | 'scores' | 'crowd' | 'match' | 'phase' | 'self'> {
  /** Who has a body, by its id. */
  readonly owners: ReadonlyMap<number, ScoreLine>;
}

let standing: Standing | undefined;
/** What it was read from. */
let from: { readonly client: Client<Arena>; readonly roster: readonly Member[]; readonly tick: number; readonly bodies: number } | undefined;
/** A replay has another one after every seek. */
let readView: View | undefined;
/** The roster by number, made anew when it changes: a thousand entries are too many for every tick. */
let members = new Map<number, Member>();

/** The player whose view the client has. */
const followed = (client: Client<Arena>) => client.viewpoint.player || client.player;

/** Reads the scene at a moment (ticks with fraction). */
export function readScene(client: Client<Arena>, at: number): Scene {
  const { roster } = client;
  const tick = Math.min(Math.floor(at), client.tick);
  const moving = client.rows('body', at);
  if (from?.roster !== roster) members = new Map(roster.map((m) => [m.number, m]));
  if (readView !== client.state || client.replay?.ended) standing = undefined;
  readView = client.state;
  if (!standing || from?.client !== client || from.roster !== roster || stale(from, tick, moving)) {
    standing = readStanding(client, at);
    from = { client, roster, tick, bodies: moving.length };
  }
  const { owners, pickups, scores, crowd, match, phase, self } = standing;
  const bodies = moving.map((r) => body(r, owners.get(r.id)));
  return { tick: at, hz: client.welcome?.hz ?? 30, bodies, me: bodies.find((b) => b.me), rockets: client.rows('rocket', at), pickups, scores, crowd, match, phase, self };
}

/** Whether what does not move is to be read anew: when ticks have passed, at once when somebody has come or gone. */
function stale(then: { readonly tick: number; readonly bodies: number }, tick: number, now: readonly Of<'body'>[]): boolean {
  if (tick === then.tick) return false;
  return tick < then.tick || tick >= then.tick + TICKS || now.length !== then.bodies || now.some((r) => !standing!.owners.has(r.id));
}

function readStanding(client: Client<Arena>, at: number): Standing {
  const me = followed(client);
  const scores = client.rows('score', at).map((r) => ({ body: r.body, line: scoreLine(r, members, me) }));
  const near = new Set(scores.map((s) => s.line.player));
  const crowded = client.welcome?.kinds.some((k) => k.name === 'crowd'); // a node of before this page knows no crowds
  const leaders = !crowded ? [] : client.rows('leader', at).filter((r) => !near.has(r.player))
    .map((r) => scoreLine({ ...r, body: 0, by: 0, with: 0 }, members, me));
  return {
    owners: new Map(scores.map((s) => [s.body, s.line])),
    pickups: client.rows('pickup', at),
    crowd: crowded ? client.rows('crowd', at) : [],
    scores: [...scores.map((s) => s.line), ...leaders].sort((a, b) => b.score - a.score || a.deaths - b.deaths || a.player - b.player),
    match: client.rows('match', at)[0],
    phase: client.rows('overtime.match', at)[0],
    self: client.rows('self', at)[0],
  };
}

function scoreLine(r: Of<'score'>, members: Map<number, Member>, me: number): ScoreLine {
  const m = members.get(r.player);
  return {
    player: r.player,
    name: m?.name || `player ${r.player}`,
    color: colorOf(r.player, r.team, r.player === me),
    team: r.team,
    score: r.score,
    deaths: r.deaths,
    by: r.by,
    with: r.with,
    me: r.player === me,
    online: m?.online ?? true,
  };
}

function body(r: Of<'body'>, owner: ScoreLine | undefined): Body {
  return {
    id: r.id,
    player: owner?.player ?? 0,
    name: owner?.name ?? '',
    color: owner?.color ?? colorOf(0, r.team, false),
    me: owner?.me ?? false,
    x: r.x,
    y: r.y,
    aim: (r.aim * 2 * Math.PI) / CIRCLE,
    health: r.health,
    shots: r.shots,
    hits: r.hits,
  };
}
