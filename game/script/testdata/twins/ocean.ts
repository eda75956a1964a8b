// The twin of game/structs/example_audiences_test.go, with a vector and a line of sight. The manual quotes it.

import { float, list, map, rules, sees, string, struct, uint32, uint8 } from 'overtime/game';

const Card = uint8;
const Letter = struct('Letter', { id: uint32.show('id'), to: uint32.show('owner'), text: string.show('all') });
const Vector = struct('Vector', { x: float, y: float, z: float });
const Quaternion = struct('Quaternion', { x: float, y: float, z: float, w: float });

const Ship = struct('Ship', {
  number: uint32.show('player'),
  position: Vector.show('vector,linear,scale=100,jump=50'),
  rotation: Quaternion.show('rotation,linear'),
});

const Table = struct('Table', {
  hands: map(uint32, list(Card)).show('own,player'), // each player receives one entry
  letters: list(Letter).show('own'), // Letter has an id field and an owner field
});

export const table = rules(Table, { def: { name: 'table', version: 1 } });

const Submarine = struct('Submarine', { id: uint32.show('id'), depth: float.show('linear') });

const Ocean = struct('Ocean', {
  ships: list(Ship).show('predict,near'),
  submarines: list(Submarine).show('all'),
});

export const ocean = rules(Ocean, {
  def: { name: 'ocean', version: 1, near: { cell: 800, reach: 600 } },

  handlers: [sees(Submarine, (_m, _player, submarine) => submarine.depth < 5)],
  join(m, _, { number }) {
    m.ships.push(Ship({ number }));
  },
  leave(m, _, number) {
    m.ships = m.ships.filter((ship) => ship.number !== number);
  },
});
