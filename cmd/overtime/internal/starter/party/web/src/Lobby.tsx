import { useRoom } from './context';
import type { Options } from './game.gen';
import { Invite } from './Invite';
import { People } from './People';

export function Lobby() {
  const { match, state: { options }, people, me, host, attempt } = useRoom();
  const isHost = me?.number === host;
  const isAlone = people.filter((p) => p.online).length < 2;

  const choice = <K extends keyof Options>(label: string, key: K, values: Options[K][], texts?: string[]) => (
    <div role="group" aria-label={label} className="choice">
      <span>{label}</span>
      {values.map((value, i) => (
        <button key={i} aria-pressed={options[key] === value}
          onClick={() => attempt(match.call('setOptions', { ...options, [key]: value }))}>
          {texts?.[i] ?? value}
        </button>
      ))}
    </div>
  );

  return (
    <div className="screen">
      <div className="scroll">
        <Invite />
        <People />
        <fieldset className="card" disabled={!isHost}>
          {choice('Rounds', 'laps', [1, 2, 3, 5])}
          {choice('Seconds', 'seconds', [40, 60, 80, 120])}
          {choice('Room', 'locked', [false, true], ['Open', 'Locked'])}
        </fieldset>
      </div>
      <button className="primary" disabled={!isHost || isAlone} onClick={() => attempt(match.call('start'))}>
        {!isHost ? 'The host starts the game' : isAlone ? 'Invite a friend to start' : 'Start the game'}
      </button>
    </div>
  );
}
