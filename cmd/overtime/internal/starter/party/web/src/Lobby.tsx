import { useRoom } from './context';
import { Invite } from './Invite';
import { People } from './People';
import { Settings } from './Settings';

export function Lobby() {
  const { match, people, me, host, attempt } = useRoom();
  const isHost = me?.number === host;
  const isAlone = people.filter((p) => p.online).length < 2;

  return (
    <div className="screen">
      <div className="scroll">
        <Invite />
        <People />
        <Settings />
      </div>
      <button className="primary" disabled={!isHost || isAlone} onClick={() => attempt(match.call('start'))}>
        {!isHost ? 'The host starts the game' : isAlone ? 'Invite a friend to start' : 'Start the game'}
      </button>
    </div>
  );
}
