// What the players of wilds get. Places and speeds are in hundredths of a tile, and angles in hundredths of a radian.
import { schema, t } from '@colyseus/schema';

/** The tag of the fields that only their own player sees. */
export const own = 1;

const place = () => ({ x: t.uint16(), y: t.uint16() });

export const Player = schema({
  ...place(), number: t.uint8(), aim: t.int16(), hp: t.int16(),
  cooldown: t.uint8().view(own), wood: t.int32().view(own), stone: t.int32().view(own), kills: t.int32().view(own),
}, 'Player');
export const Monster = schema({ ...place(), hp: t.int16() }, 'Monster');
export const Bullet = schema({ ...place(), owner: t.uint8(), vx: t.int8(), vy: t.int8(), ttl: t.uint8() }, 'Bullet');
export const Thing = schema({ x: t.uint8(), y: t.uint8(), isTree: t.boolean(), hp: t.uint8() }, 'Thing');
export const Crate = schema({ ...place(), angle: t.int16() }, 'Crate');

export const World = schema({
  players: t.map(Player).view(),
  monsters: t.map(Monster).view(),
  bullets: t.map(Bullet).view(),
  things: t.map(Thing).view(),
  crates: t.map(Crate).view(),
}, 'World');

export const Input = schema({
  x: t.int8(), y: t.int8(), aim: t.float32(), fire: t.boolean(), rail: t.boolean(),
}, 'Input');
