import { startTransition, useOptimistic } from 'react';
import { useRoom } from './context';
import type { Options } from './game.gen';

/** What the host chooses. Once the game has started, that is only the lock. */
export function Settings() {
  const { match, state: { options: confirmed, phase }, me, host, attempt } = useRoom();
  // A second tap builds on the first, also before the server has answered.
  const [options, show] = useOptimistic(confirmed);
  const change = (next: Options) => startTransition(async () => {
    show(next);
    await attempt(match.call('setOptions', next));
  });

  const choice = <K extends keyof Options>(label: string, key: K, values: Options[K][], texts?: string[]) => (
    <div role="group" aria-label={label} className="choice">
      <span>{label}</span>
      {values.map((value, i) => (
        <button key={i} aria-pressed={options[key] === value} onClick={() => change({ ...options, [key]: value })}>
          {texts?.[i] ?? value}
        </button>
      ))}
    </div>
  );

  return (
    <fieldset className="card" disabled={me?.number !== host}>
      {phase === 'lobby' && choice('Rounds', 'laps', [1, 2, 3, 5])}
      {phase === 'lobby' && choice('Seconds', 'seconds', [40, 60, 80, 120])}
      {choice('Room', 'locked', [false, true], ['Open', 'Locked'])}
    </fieldset>
  );
}
