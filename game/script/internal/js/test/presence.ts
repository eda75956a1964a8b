import type { OnlineList, OnlinePlayer, OnlineQuery } from '../server/node.ts';
import { Refused } from './child.ts';
import type { Cluster } from './cluster.ts';

const maxPlayers = 1000;

/** Is `node.presence` for a test's cluster. */
export function presence(cluster: Cluster, ids: readonly string[]): OnlineList {
  if (ids.length > maxPlayers) throw new Refused(`a lookup takes at most ${maxPlayers} ids, got ${ids.length}`);
  const all = connected(cluster);
  return { players: [...new Set(ids)].flatMap((id) => all.get(id) ?? []), partial: false };
}

/** Is `node.online` for a test's cluster, without its cache. */
export function online(cluster: Cluster, { game, after = '', limit }: OnlineQuery): OnlineList {
  limit ||= 100;
  if (!Number.isInteger(limit) || limit < 0 || limit > maxPlayers) {
    throw new Refused(`limit must be from 1 to ${maxPlayers}, got ${limit}`);
  }
  const rest = [...connected(cluster, game).values()].filter(({ id }) => id > after);
  const players = rest.toSorted((a, b) => (a.id < b.id ? -1 : 1)).slice(0, limit);
  return { players, ...(rest.length > limit && { next: players.at(-1)!.id }), partial: false };
}

function connected(cluster: Cluster, game?: string): Map<string, OnlinePlayer> {
  const all = new Map<string, OnlinePlayer>();
  for (const [i, sim] of cluster.matches.entries()) {
    if (sim.finished || (game && sim.gameName !== game)) continue;
    for (const { id, name } of sim.players.filter((p) => p.online && !p.bot && !p.spectator)) {
      const known = all.get(id) ?? { id, name, matches: [] };
      all.set(id, { ...known, matches: [...known.matches, { id: String(i), game: sim.gameName, name: sim.name }] });
    }
  }
  return all;
}
