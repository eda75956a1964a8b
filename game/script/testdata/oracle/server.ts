// The services of game.ts.

import { setTimeout as sleep } from 'node:timers/promises';
import { refuse, serve, server } from 'overtime/server';
import { gossip, helpdesk } from './game.ts';

const backend = process.env.BACKEND_URL;

export const fetchRumor = serve(gossip, async (name, { signal }) => {
  const response = await fetch(`${backend}/rumor?about=${encodeURIComponent(name)}`, { signal });
  return response.ok ? await response.text() : refuse(response.statusText);
});

export const filePetition = serve(helpdesk, async (petition, { key, signal }) => {
  const request = { method: 'POST', headers: { 'Idempotency-Key': key }, body: JSON.stringify(petition), signal };
  for (;;) {
    const response = await fetch(`${backend}/petitions`, request).catch(() => undefined);
    if (response?.ok) return (await response.json()) as number;
    if (response && response.status < 500) return refuse('the help desk has refused it');
    await sleep(1000, undefined, { signal }); // the request may have succeeded, so ask until the backend answers
  }
});

export default server({ services: [fetchRumor, filePetition] });
