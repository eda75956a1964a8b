// A game that calls two services. Their functions are in server.ts. The manual quotes it.

import { answer, awaiting, cutText, int32, refuse, rules, service, string, struct } from 'overtime/game';

export const gossip = service('gossip', string, string, { timeout: 5, readOnly: true });

const Petition = struct('Petition', { player: string, text: string });
export const helpdesk = service('helpdesk', Petition, int32);

const Tavern = struct('Tavern', { rumor: string.show('all') });

export default rules(Tavern, {
  def: { name: 'tavern', version: 1 },
  join(_, t, p) {
    t.call(gossip, p.name);
  },
  handlers: [
    answer(gossip, (m, t, name, outcome) => {
      if (outcome.ok) m.rumor = cutText(outcome.reply, 200);
      else t.log(`no rumor about ${name}: ${outcome.error}`);
    }),
  ],
  commands: {
    petition: awaiting(string, helpdesk, (_, t, player, text) => {
      if (text === '') return refuse('describe your problem');
      return { player: t.player(player)!.id, text };
    }),
  },
});
