// The example of docs/logic/matches.md.
import { bool, type Of, rules, string, struct, type Tick } from 'overtime/game';

const Siege = struct('Siege', { begun: bool.show('all') });

function step(m: Of<typeof Siege>, t: Tick): void {
  if (m.begun) return;
  const lineup = t.lineup();
  if (lineup.some(({ status }) => status === 'absent')) t.callOffMatch({ why: 'a player never came' });
  m.begun = lineup.every(({ status }) => status === 'playing');
}

export default rules(Siege, {
  def: { name: 'siege', version: 1, hz: 10, lineup: true },
  step,
  result: struct('Result', { why: string }),
});
