import type { Def } from 'overtime/game';

/** What the town and the crypt have in common. They share their version, because one client plays both. */
export const common = {
  version: 1,
  loads: [], // the earlier versions whose matches the games continue; those can also take them back
  saves: true,
  saveName: 'mygame',
  renames: true,
} satisfies Partial<Def>;
