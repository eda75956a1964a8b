// The game's maps. They are read once, while this module loads.
import { Tile } from './level.ts';
import floor1 from './maps/floor1.tmj' with { type: 'json' };
import floor2 from './maps/floor2.tmj' with { type: 'json' };
import floor3 from './maps/floor3.tmj' with { type: 'json' };
import floor4 from './maps/floor4.tmj' with { type: 'json' };
import floor5 from './maps/floor5.tmj' with { type: 'json' };
import tiles from './maps/tiles.tsj' with { type: 'json' };
import town from './maps/town.tmj' with { type: 'json' };
import { load } from './tiled.ts';

/** The tilesets and object templates, by the names under which maps refer to them. */
const files = { 'tiles.tsj': tiles };

export const townMap = load('town', town, files, { one: ['shop', 'gate'] });

export const floors = [floor1, floor2, floor3, floor4, floor5].map((map, i) => {
  const name = `floor${i + 1}`;
  const level = load(name, map, files, { any: ['chest', 'slime', 'bat', 'archer', 'ogre', 'lich'] });
  if (!level.tiles.includes(Tile.stairs)) throw new Error(`map ${name}: no visible tile has the class stairs`);
  return level;
});
