// What the compiler must infer without an annotation.
import { command, input, int32, list, nothing, request, rules, struct, timer } from 'overtime/game';
import mesh from './rink.json' with { type: 'bytes' };

export const bytes: Uint8Array = mesh;

export const inPlace = rules(struct('Match', { hp: int32.show('all'), hits: list(struct('Hit', { by: int32 })) }), {
  def: { name: 'place', version: 1 },
  commands: {
    hit: command(struct('Blow', { force: int32 }), (m, _t, by, { force }) => {
      m.hp -= force;
      m.hits.push({ by });
    }),
    // @ts-expect-error: the state has no such field
    wrong: command(nothing, (m) => void m.mana),
    ask: request(nothing, struct('Health', { hp: int32 }), (m) => ({ hp: m.hp })),
  },
  handlers: [timer(struct('Heal', { by: int32 }), (m, _t, { by }) => void (m.hp += by))],
  input: input(struct('Input', { x: int32 }), (m, _t, _player, { x }) => void (m.hp += x)),
  step: (m) => void m.hp++,
});

export const extended = rules(struct('Base', { hp: int32 }).extend('Match', { mana: int32 }), {
  def: { name: 'extended', version: 1 },
  commands: { hit: command(nothing, (m) => void (m.hp -= m.mana)) },
});
