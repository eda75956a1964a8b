// The twin of fair_game_test.go, with one game for each way to keep the heroes.

import {
  answer, anyOf, awaiting, bool, collection, command, grant, int32, list, map, type Of, playerSave, receive, refuse,
  rules, service, string, struct, type Tick, timer, type Type, uint32,
} from 'overtime/game';

const Purse = struct('Purse', { gold: int32.show('all'), items: int32 });
type Purse = Of<typeof Purse>;
const Order = struct('Order', { id: uint32, words: string, buyer: string, at: uint32 });
type Order = Of<typeof Order>;
const Seat = struct('Seat', { name: string, number: uint32 });
const Goods = grant('goods', Purse);
const shop = service('shop', Order, bool);

/** Keeps the heroes in a `C`. A new hero that is given no purse does not name its save. */
interface Heroes<C> {
  type: Type<C>;
  find(all: C, number: number): Purse | undefined;
  add(all: C, number: number, purse?: Purse): void;
  remove(all: C, number: number): void;
  replace(all: C, number: number, purse?: Purse): void;
  move(all: C, number: number): void;
  /** Adds or removes an element that belongs to nobody. */
  rat?(all: C): void;
  /** The player leaves. */
  forget?(all: C, number: number): void;
}

function fair<C>(name: string, heroes: Heroes<C>, turns: boolean) {
  const Fair = struct('Fair', {
    heroes: heroes.type as Type<unknown>, seats: list(Seat), pile: int32.show('all'), inStep: list(Order),
    storm: bool, spoiled: bool, mended: bool,
  });
  type Fair = Omit<Of<typeof Fair>, 'heroes'> & { heroes: C };

  const numberOf = (m: Fair, who: string) => m.seats.find((s) => s.name === who)?.number ?? 0;
  const nameOf = (m: Fair, number: number) => m.seats.find((s) => s.number === number)!.name;
  const tell = (m: Fair, t: Tick, words: string, ids: number[] = [], rolls: number[] = []) =>
    t.emit('ran', { words, ids, rolls, pile: m.pile });

  function act(m: Fair, t: Tick, words: string, ids: number[]) {
    const made = new Set<number>();
    const blank = new Set<number>();
    const rolls: number[] = [];
    const purseOf = (n: number) => (n === 0 || blank.has(n) ? undefined : heroes.find(m.heroes, n));
    for (const word of words.split(', ')) {
      const [verb, who = '', other = ''] = word.split(' ');
      const n = numberOf(m, who);
      const purse = purseOf(n);
      const old = n !== 0 && !made.has(n) && heroes.find(m.heroes, n) !== undefined;
      const take = (gold: number) => {
        if (!purse) return;
        purse.gold += gold;
        m.pile -= gold;
      };
      switch (verb) {
        case 'earn':
          take(5);
          break;
        case 'drop':
          take(-(purse?.gold ?? 0));
          break;
        case 'roll':
          rolls.push(t.rand.range(1, 3));
          take(rolls.at(-1)!);
          break;
        case 'deal':
          rolls.push(t.shuffle([1, 2, 3])[0]!);
          take(rolls.at(-1)!);
          break;
        case 'pay': {
          const to = purseOf(numberOf(m, other));
          if (!purse || !to) break;
          purse.gold -= 2;
          to.gold += 2;
          break;
        }
        case 'gift':
          if (!purse) break;
          purse.gold -= 3;
          Goods.sendFrom(t, who, other, Purse({ gold: 3 }));
          break;
        case 'order':
          t.call(shop, Order({ buyer: who }));
          break;
        case 'item':
          if (purse) purse.items++;
          else Goods.sendFrom(t, '', who, Purse({ items: 1 }));
          break;
        case 'remove':
          if (old) heroes.remove(m.heroes, n);
          break;
        case 'create':
          if (n === 0 || heroes.find(m.heroes, n)) break;
          heroes.add(m.heroes, n);
          made.add(n);
          blank.add(n);
          break;
        case 'replace':
          if (!old) break;
          heroes.replace(m.heroes, n);
          made.add(n);
          blank.add(n);
          break;
        case 'copy':
          if (!old) break;
          heroes.replace(m.heroes, n, { ...purse! });
          made.add(n);
          break;
        case 'move':
          if (n !== 0 && heroes.find(m.heroes, n)) heroes.move(m.heroes, n);
          break;
        case 'rat':
          heroes.rat?.(m.heroes);
          break;
        case 'storm':
          m.storm = !m.mended;
          break;
        case 'spoil':
          m.spoiled = true;
          break;
        case 'mend':
          m.mended = true;
          m.storm = false;
          break;
        case 'throw':
          if (!m.mended) throw new Error('a bug');
          break;
        case 'refuse':
          tell(m, t, words, ids, rolls);
          return refuse('no');
      }
    }
    tell(m, t, words, ids, rolls);
    return undefined;
  }

  return rules(Fair as unknown as Type<Fair>, {
    def: { name: turns ? `${name}-turns` : name, version: 1, saves: true, saveName: 'fair' },
    ...(turns && { nextDeadline: () => 0 }),
    join(m, t, p) {
      m.seats.push({ name: p.id, number: p.number });
      heroes.add(m.heroes, p.number, Purse({ gold: 10 }));
      tell(m, t, `join ${p.id}`);
    },
    leave(m, t, number) {
      tell(m, t, `leave ${nameOf(m, number)}`);
      if (heroes.find(m.heroes, number)) heroes.remove(m.heroes, number);
      heroes.forget?.(m.heroes, number);
      m.seats = m.seats.filter((s) => s.number !== number);
    },
    step(m, t) {
      for (let i = 0; m.storm && i <= m.seats.length; i++) {
        if (t.rand.chance(1, 10)) throw new Error('the storm');
      }
      if (m.spoiled) throw new Error('spoiled');
      const due = m.inStep.filter((o) => o.at === t.n || (o.at < t.n && !o.words.includes('throw')));
      m.inStep = m.inStep.filter((o) => o.at > t.n);
      if (due.length > 0) act(m, t, due.map((o) => o.words).join(', '), due.map((o) => o.id));
    },
    commands: {
      command: command(Order, (m, t, _, o) => act(m, t, o.words, [o.id])),
      timer: command(Order, (_m, t, _, o) => void t.after(0, Order, o)),
      step: command(Order, (m, t, _, o) => void m.inStep.push({ ...o, at: t.n + 1 })),
      buy: awaiting(Order, shop, (m, _, number, o) => ({ ...o, buyer: nameOf(m, number) })),
    },
    handlers: [
      playerSave(Purse),
      timer(Order, (m, t, o) => void act(m, t, o.words, [o.id])),
      answer(shop, (m, t, o) => act(m, t, `item ${o.buyer}, ${o.words}`, [o.id])),
      receive(Goods, (m, t, number, goods) => {
        const purse = heroes.find(m.heroes, number);
        if (!purse) return refuse('no hero');
        purse.gold += goods.gold;
        purse.items += goods.items;
        tell(m, t, `receive ${nameOf(m, number)}`, [], [goods.gold, goods.items]);
        return undefined;
      }),
    ],
  });
}

const named = (purse?: Purse) => purse && { purse };

const Hero = struct('Hero', { number: uint32.show('player'), purse: Purse });
type Hero = Of<typeof Hero>;
const at = (all: Hero[], n: number) => all.findIndex((h) => h.number === n);

const inList: Heroes<Hero[]> = {
  type: list(Hero).show('all'),
  find: (all, n) => all[at(all, n)]?.purse,
  add: (all, number, purse) => void all.push(Hero({ number, ...named(purse) })),
  remove: (all, n) => void all.splice(at(all, n), 1),
  replace: (all, number, purse) => void (all[at(all, number)] = Hero({ number, ...named(purse) })),
  move: (all, n) => void all.push(...all.splice(at(all, n), 1)),
};

class Owner extends struct('Owner', { hp: int32.show('all'), purse: Purse }) {}

const inMap: Heroes<Map<number, Owner>> = {
  type: map(uint32, Owner).show('player'),
  find: (all, n) => all.get(n)?.purse,
  add: (all, n, purse) => void all.set(n, new Owner(named(purse))),
  remove: (all, n) => void all.delete(n),
  replace: (all, n, purse) => void all.set(n, new Owner(named(purse))),
  move(all, n) {
    const owner = all.get(n)!;
    all.delete(n);
    all.set(n, owner);
  },
};

// A collection cannot have saves, so those are beside it.
const Body = struct('Body', { number: uint32, moves: uint32 });
const Bodies = struct('Bodies', { bodies: collection(uint32, Body), purses: map(uint32, Purse).show('player') });

const inCollection: Heroes<Of<typeof Bodies>> = {
  type: Bodies.show('all'),
  find: (all, n) => (all.bodies.has(n) ? all.purses.get(n) : undefined),
  add(all, number, purse) {
    all.bodies.set(number, Body({ number }));
    if (purse) all.purses.set(number, purse);
  },
  remove: (all, n) => void all.bodies.delete(n),
  replace: (all, number, purse) => inCollection.add(all, number, purse),
  move: (all, n) => void all.bodies.update(n, (body) => void body.moves++),
  forget: (all, n) => void all.purses.delete(n),
};

class Entity extends struct('Entity', { owner: uint32.show('owner') }) {}
class Knight extends Entity.extend('Knight', { purse: Purse }) {}
class Rat extends Entity.extend('Rat', {}) {}
const Anybody = anyOf(Rat, Knight.player());
const knight = (owner: number, purse?: Purse) => new Knight({ owner, ...named(purse) });
const index = (all: Entity[], n: number) => all.findIndex((e) => e.owner === n);

const inAnyOfList: Heroes<Entity[]> = {
  type: list(Anybody).show('all'),
  find: (all, n) => (all[index(all, n)] as Knight | undefined)?.purse,
  add: (all, n, purse) => void all.push(knight(n, purse)),
  remove: (all, n) => void all.splice(index(all, n), 1),
  replace: (all, n, purse) => void (all[index(all, n)] = knight(n, purse)),
  move: (all, n) => void all.push(...all.splice(index(all, n), 1)),
  rat: (all) => void (index(all, 0) < 0 ? all.unshift(new Rat()) : all.splice(index(all, 0), 1)),
};

const keyOf = (all: Map<number, Entity>, n: number) => [...all].find(([, e]) => e.owner === n)?.[0] ?? 0;
const put = (all: Map<number, Entity>, e: Entity) => void all.set(Math.max(1, ...all.keys()) + 1, e);

const inAnyOfMap: Heroes<Map<number, Entity>> = {
  type: map(uint32, Anybody).show('all'),
  find: (all, n) => (all.get(keyOf(all, n)) as Knight | undefined)?.purse,
  add: (all, n, purse) => put(all, knight(n, purse)),
  remove: (all, n) => void all.delete(keyOf(all, n)),
  replace: (all, n, purse) => void all.set(keyOf(all, n), knight(n, purse)),
  move(all, n) {
    const key = keyOf(all, n);
    put(all, all.get(key)!);
    all.delete(key);
  },
  rat: (all) => void (all.delete(1) || all.set(1, new Rat())),
};

export default [false, true].flatMap((turns) => [
  fair('ts-list', inList, turns),
  fair('ts-map', inMap, turns),
  fair('ts-collection', inCollection, turns),
  fair('ts-anyof-list', inAnyOfList, turns),
  fair('ts-anyof-map', inAnyOfMap, turns),
]);
