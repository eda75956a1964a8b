import { Avatar } from './Avatar';
import { type Person, useRoom } from './context';
import { rememberName, server } from './server';

/** Everybody in the room. Players can rename themselves here, and the host can remove the others. */
export function People() {
  const { match, state, people, me, host, place, attempt } = useRoom();
  const rename = async () => {
    const name = prompt('Your name', me?.name)?.trim();
    // With def.renames, joining again changes the name. The connection stays as it is.
    if (name && place && (await attempt(server.join({ match: place.matchId, name })))) rememberName(name);
  };
  const kick = (p: Person) => confirm(`Remove ${p.name} from the room?`) && attempt(match.call('kick', p.number));
  return (
    <ul className="card people" aria-label="Players">
      {people.map((p) => {
        const wins = state.wins[p.number] ?? 0;
        return (
          <li key={p.number} className={p.online ? '' : 'away'}>
            <Avatar number={p.number} />
            <bdi>{p.name}</bdi>
            {p.number === host && <small className="tag">host</small>}
            {!p.online && <small className="tag">away</small>}
            {wins > 0 && <small className="tag gold">{wins === 1 ? '1 win' : `${wins} wins`}</small>}
            {p === me && <button className="link" onClick={rename}>Rename</button>}
            {p !== me && me?.number === host && <button className="link" onClick={() => kick(p)}>Remove</button>}
          </li>
        );
      })}
    </ul>
  );
}
