import { useEffect } from 'react';
import { Avatar } from './Avatar';
import { useRoom } from './context';

export function Podium() {
  const { match, state, people, me, attempt } = useRoom();
  const ranked = Object.entries(state.podium)
    .map(([number, standing]) => ({ ...standing, number, isMe: Number(number) === me?.number }))
    .sort((a, b) => b.score - a.score);
  const rankOf = (score: number) => ranked.findIndex((p) => p.score === score) + 1;
  const [winner, tied] = ranked.filter((p) => p.score > 0 && rankOf(p.score) === 1);
  const online = people.filter((p) => p.online);
  const votes = `${online.filter((p) => p.wantsRematch).length} of ${online.length}`;
  const agreed = !!me && online.every((p) => p.wantsRematch);
  // No timer runs on the podium. So if the last player to vote loses their connection, the others vote again.
  useEffect(() => void (agreed && match.call('rematch').catch(() => {})), [agreed, match]);
  const cheer = winner?.isMe ? 'You win!' : <><bdi>{winner?.name}</bdi> wins!</>;
  const you = <small className="tag you">you</small>;
  return (
    <div className="screen">
      <div className="scroll">
        <h1>{!winner ? 'Nobody has scored' : tied ? 'It’s a tie!' : cheer}</h1>
        <ol className="podium">
          {ranked.slice(0, 3).map((p) => (
            <li key={p.number}>
              <Avatar face={p.face} />
              <p><bdi>{p.name}</bdi> {p.isMe && you}</p>
              <div data-rank={rankOf(p.score)}><b>{rankOf(p.score)}</b> {p.score} points</div>
            </li>
          ))}
        </ol>
        <ol className="scores">
          {ranked.slice(3).map((p) => (
            <li key={p.number} aria-current={p.isMe}>
              <span>{rankOf(p.score)}.</span> <Avatar face={p.face} /> <bdi>{p.name}</bdi> {p.isMe && you}
              <b>{p.score}</b>
            </li>
          ))}
        </ol>
      </div>
      <button className="primary" disabled={!me || me.wantsRematch} onClick={() => attempt(match.call('rematch'))}>
        {me?.wantsRematch ? 'Waiting for the others' : 'Play again'} <small>{votes}</small>
      </button>
    </div>
  );
}
