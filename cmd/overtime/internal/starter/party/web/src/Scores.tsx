import { Avatar } from './Avatar';
import { useRoom } from './context';

/** Everybody's points, in the order in which they draw. */
export function Scores() {
  const { state, people, me } = useRoom();
  return (
    <ul className="scores" aria-label="Scores">
      {people.map((p) => (
        <li key={p.number} aria-current={p === me}
          className={!p.online ? 'away' : p.number === state.drawer ? 'drawer' : p.solved ? 'solved' : ''}>
          <Avatar face={p.face} />
          <bdi>{p.name}</bdi>
          {p === me && <small className="tag you">you</small>}
          <b>{p.score}</b>
          {p.gained > 0 && <small className="tag gold gain">+{p.gained}</small>}
        </li>
      ))}
    </ul>
  );
}
