// A game.ts with several games. The manual quotes it.

import { cave, garden, town } from './caves.ts';
import { islands } from './islands.ts';
import { market } from './market.ts';
import { tag } from './tag.ts';

export default [town, cave, garden, islands, market, tag];
