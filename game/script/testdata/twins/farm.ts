// The example of docs/persistence/updates.md.
import { list, migration, rules, struct, timer, uint32 } from 'overtime/game';

const Farm = struct('Farm', { crops: list(struct('Crop', { id: uint32.show('id') })).show('all') });
const Wither = struct('Wither', { crop: uint32 });

export default rules(Farm, {
  def: { name: 'farm', version: 2, loads: [1] },
  handlers: [
    timer(Wither, (m, _, { crop }) => void (m.crops = m.crops.filter(({ id }) => id !== crop))),
    migration(2, (m, t) => {
      for (const crop of m.crops) t.after(3600, Wither, { crop: crop.id });
    }),
  ],
});
