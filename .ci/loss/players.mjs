// Plays seats with the TypeScript client, in Node or in a page, and returns what each screen had. The script run bundles it with the client's sources.
import { connect } from 'product/index.ts';
import { move } from 'product/page/rules.ts';

export { Timeline } from 'product/client/timeline.ts';

export async function play(run, client, WebSocket) {
  const hashes = new Map(); // of complete states, by match and tick
  const from = run.from - Date.now() + performance.now();
  const players = run.seats
    .filter((s) => s.client === client)
    .map((seat) => {
      const socket = (url, protocol) => new WebSocket(Object.assign(new URL(url), { hostname: seat.host }), protocol);
      const c = connect({ url: seat.url, token: seat.token, rules: false, log: false, socket });
      const p = {
        seat,
        c,
        input: { axes: [0, 0, 0], buttons: 0 },
        turn: 0,
        frames: 0,
        corrections: 0,
        copying: 0,
        tick: 0,
        screens: [],
        afterGap: [],
      };
      c.controls(() => ({ axes: [...p.input.axes], buttons: p.input.buttons }));
      c.on('end', (e) => console.error(`path ${seat.path} ended: ${e.code} ${e.text}`));
      c.on('tick', (v) => {
        if (p.frames++ === 0 && !run.plain) {
          void c
            .predict('body', {
              mine: (b) => b.id === c.state.one('self')?.body,
              step: (is, before, controls) => move(run.maps[seat.match], run.hz, is, before, controls),
            })
            .then(() => countCorrections(p));
        }
        if (v.tick === p.tick + 1) hashes.set(seat.match + v.tick, v.hash);
        else if (p.first) p.afterGap.push([seat.match + v.tick, v.hash, v.tick - p.tick]);
        p.tick = v.tick;
      });
      return p;
    });
  const counts = ({ c, frames, corrections }) => {
    const s = c.stats();
    return {
      ...c.state.one('overtime.ack'),
      frames,
      corrections,
      reconnects: s.reconnects,
      errors: s.hashMismatches + s.decodeErrors,
    };
  };
  while (players.length > 0 && Date.now() < run.to) {
    await new Promise((done) => setTimeout(done, 16));
    for (const p of players) {
      const { c, input } = p;
      if (Math.random() < 1 / 24) {
        // another direction every 0.4 s
        const a = (Math.floor(Math.random() * 8) * Math.PI) / 4;
        input.axes = [Math.round(32767 * Math.cos(a)), Math.round(32767 * Math.sin(a)), input.axes[2]];
        input.buttons = Math.random() < 0.25 ? 1 : 0;
        p.turn = Math.round(Math.random() * 800 - 400);
      }
      input.axes[2] = ((input.axes[2] + p.turn) << 16) >> 16;
      const [now, at] = [performance.now(), c.moment()];
      if (now < from || p.tick === 0) continue;
      p.copying += c.connection.redundancy?.working > 0;
      p.first ??= counts(p);
      p.screens.push([now - from, p.tick, at, c.clock.inputTick(now)]);
    }
  }
  return players.map((p) => {
    const partial = p.afterGap.reduce(
      (n, [key, hash, ticks]) => n + ((hashes.get(key) ?? hash) === hash ? 0 : ticks),
      0,
    );
    return {
      path: p.seat.path,
      first: { ...p.first, partial: 0 },
      last: { ...counts(p), partial, copying: p.copying },
      screens: p.screens,
    };
  });
}

/** Counts the frames that move the predicted body by a pixel or more. The client's own counter includes the aim, which the step does not predict. */
function countCorrections(p) {
  const f = p.c.foresight;
  const update = f.update.bind(f);
  f.update = (view, ahead, now, was) => {
    update(view, ahead, now, was);
    const is = f.was(ahead);
    if (was && is && Math.hypot(was.x - is.x, was.y - is.y) >= 4) p.corrections++;
  };
}
