// A game for benchmarks. Players and monsters move in every tick. Props and trees rest, but one of each
// changes in a second. Each monster may look at a tree in every tick.

import {
  collection, input, int32, int8, list, rules, settings, struct, type Tick, uint16, uint32, uint8,
} from 'overtime/game';

const body = { x: int32.show('linear'), y: int32.show('linear'), hp: uint8.show('all'), dx: int32, dy: int32 };
const Player = struct('Player', { number: uint32.show('player'), angle: uint8.show('all'), ...body });
const Monster = struct('Monster', { id: uint32.show('id'), ...body });
const Prop = struct('Prop', {
  id: uint32.show('id'),
  x: uint16.show('all'),
  y: uint16.show('all'),
  hp: uint8.show('all'),
});
const Size = struct('Size', { monsters: uint32, props: uint32, trees: uint32, looks: uint32 });
const Match = struct('Match', {
  players: list(Player).show('all'),
  monsters: list(Monster).show('all'),
  props: list(Prop).show('all'),
  trees: collection(uint32, Prop).show('all'),
  size: Size,
});

const anywhere = (t: Tick) => ({ x: t.rand.intN(1 << 16), y: t.rand.intN(1 << 16), hp: 100 });

function move(e: { x: number; y: number; dx: number; dy: number }): void {
  e.x = (e.x + e.dx) & 0xffff;
  e.y = (e.y + e.dy) & 0xffff;
}

export default rules(Match, {
  def: { name: 'world', version: 1, seats: 16 },
  settings: settings(Size, { monsters: 0 }, (m, size) => {
    m.size = size;
  }),
  join(m, t, { number }) {
    m.players.push(Player({ number, ...anywhere(t), dx: 100, dy: 60 }));
  },
  leave(m, _, number) {
    m.players = m.players.filter((p) => p.number !== number);
  },
  input: input(struct('Input', { x: int8, y: int8 }), (m, _, number, { x, y }) => {
    const p = m.players.find((p) => p.number === number);
    if (!p || (x === 0 && y === 0)) return;
    p.dx = x;
    p.dy = y;
    p.angle = x & 0xff;
  }),
  step(m, t) {
    while (m.props.length < m.size.props) m.props.push({ id: m.props.length + 1, ...anywhere(t) });
    for (let id = m.trees.size + 1; id <= m.size.trees; id++) m.trees.set(id, { id, ...anywhere(t) });
    while (m.monsters.length < m.size.monsters) m.monsters.push({ id: t.newID(), ...anywhere(t), dx: 20, dy: 20 });
    m.players.forEach(move);
    for (const e of m.monsters) {
      if (t.rand.intN(30) === 0) {
        e.dx = t.rand.range(-50, 50);
        e.dy = t.rand.range(-50, 50);
      }
      move(e);
      if (m.size.looks) e.hp = m.trees.get(1 + Math.floor((e.x * m.size.trees) / 2 ** 16))!.hp;
    }
    if (m.props.length > 0 && t.n % 30 === 0) m.props[t.rand.intN(m.props.length)]!.hp ^= 1;
    if (m.trees.size > 0 && t.n % 30 === 0) m.trees.update(1 + t.rand.intN(m.trees.size), (tree) => (tree.hp ^= 1));
  },
});
