// The example of docs/logic/timers.md.
import {
  command, day, hour, int32, nextTime, nothing, type Of, refuse, rules, struct, time, timer,
} from 'overtime/game';

const Garden = struct('Garden', {
  seeds: int32.show('all'),
  pumpkins: int32.show('all'),
  nextGift: time, // from when the daily reward can be claimed
});
type Garden = Of<typeof Garden>;

const Ripen = struct('Ripen', {});

const claim = command(nothing, (m: Garden, t) => {
  if (t.now < m.nextGift) return refuse('come back tomorrow');
  m.seeds++;
  m.nextGift = nextTime(t.now, day); // midnight UTC
});

const plant = command(nothing, (m: Garden, t) => {
  if (m.seeds === 0) return refuse('you have no seeds');
  m.seeds--;
  t.at(t.now + 8 * hour, Ripen, {});
});

const ripen = timer(Ripen, (m: Garden) => void m.pumpkins++);

export default rules(Garden, {
  def: { name: 'garden', version: 1, clock: true, worlds: true },
  named() {},
  commands: { claim, plant },
  handlers: [ripen],
});
