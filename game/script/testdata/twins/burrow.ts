// A game whose prediction needs a class, a union and collections. Moles dig through rocks, and then rest.

import { bool, collection, input, int32, list, rules, struct, uint32, uint8, union } from 'overtime/game';

class Digging extends struct('Digging', { depth: int32.show('all') }) {
  get done(): boolean {
    return this.depth >= 3;
  }
}
const Task = union('Task', {}, { walk: {}, dig: Digging, rest: { ticks: int32.show('all') } });
const Hole = struct('Hole', { at: int32.show('all') });

class Mole extends struct('Mole', {
  number: uint32.show('player'),
  x: int32.show('linear'),
  task: Task.show('all'),
  holes: collection(uint8, Hole).show('all'),
}) {
  advance(blocked: boolean): void {
    const { task } = this;
    if (task.kind === 'dig') {
      task.depth++;
      if (!task.done) return;
      this.holes.set(this.x % 8, { at: this.x });
      this.task = { kind: 'rest', ticks: 2 };
    } else if (task.kind === 'rest' && task.ticks > 0) {
      task.ticks--;
    } else {
      this.task = blocked && task.kind === 'walk' ? Task({ kind: 'dig' }) : { kind: 'walk' };
      if (this.task.kind === 'walk') this.x = (this.x + 1) % 1000;
    }
  }
}

const Burrow = struct('Burrow', { moles: list(Mole).show('predict'), rocks: collection(int32, bool).show('all') });

export default rules(Burrow, {
  def: { name: 'burrow', version: 1 },
  start(m) {
    for (let x = 3; x < 1000; x += 5) m.rocks.set(x, true);
  },
  join(m, _, { number }) {
    m.moles.push(new Mole({ number }));
  },
  leave(m, _, number) {
    m.moles = m.moles.filter((mole) => mole.number !== number);
  },
  input: input(struct('Input', { go: bool }), (m, _, number, { go }) => {
    const mole = m.moles.find((other) => other.number === number);
    if (go) mole?.advance(m.rocks.has(mole.x));
  }),
});
