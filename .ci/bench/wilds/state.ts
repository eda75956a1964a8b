import {
  bool, collection, float, int16, int32, list, type Of, oneOf, struct, uint16, uint32, uint8,
} from 'overtime/game';

const place = { x: float.show('linear,scale=100,jump=4'), y: float.show('linear,scale=100,jump=4') };

const Bag = struct('Bag', { wood: int32.show('all'), stone: int32.show('all'), kills: int32.show('all') });

export const Player = struct('Player', {
  number: uint32.show('player'), ...place, aim: float.show('angle,linear'),
  hp: int16.show('all'), cooldown: uint8.show('own'), bag: Bag.show('own'),
});

/** The next tile of its path is the last. */
export const Monster = struct('Monster', {
  id: uint32.show('id'), ...place, hp: int16.show('all'), path: list(uint16),
});

/** That of a monster has the owner 0. */
const Bullet = struct('Bullet', {
  id: uint32.show('id'), owner: uint32.show('owner'), ...place,
  vx: float.show('scale=100'), vy: float.show('scale=100'), ttl: uint8.show('all'),
});

/** It blocks its tile until it has been harvested, and regrows. */
const Thing = struct('Thing', {
  id: uint32.show('id'), x: int16.show('all'), y: int16.show('all'),
  kind: oneOf('tree', 'rock').show('all'), hp: uint8.show('all'),
});

export const Crate = struct('Crate', {
  id: uint32.show('id'), ...place, angle: float.show('angle,linear'), vx: float, vy: float, spin: float,
});

export const Match = struct('Match', {
  players: list(Player).show('predict,near,past'),
  bullets: list(Bullet).show('predict,near'),
  monsters: list(Monster).show('near,past'),
  things: collection(uint32, Thing).show('near'),
  crates: list(Crate).show('near'),
});

export const Input = struct('Input', {
  x: float, y: float, aim: float.input('angle'), fire: bool, rail: bool.input('press'),
});
export const Rail = struct('Rail', { player: uint32, x: float, y: float, x2: float, y2: float, hit: bool });
export const Regrow = struct('Regrow', { id: uint32 });

export type Match = Of<typeof Match>;
export type Player = Of<typeof Player>;
export type Thing = Of<typeof Thing>;
export type Input = Of<typeof Input>;
export type Point = { x: number; y: number };
