import { useEffect } from 'react';
import { Avatar } from './Avatar';
import { useRoom } from './context';

export function Podium() {
  const { match, people, me, attempt } = useRoom();
  const ranked = people.toSorted((a, b) => b.score - a.score);
  const rankOf = (score: number) => ranked.findIndex((p) => p.score === score) + 1;
  const winners = ranked.filter((p) => p.score > 0 && rankOf(p.score) === 1);
  const online = people.filter((p) => p.online);
  const votes = `${online.filter((p) => p.wantsRematch).length} of ${online.length}`;
  const agreed = !!me && online.every((p) => p.wantsRematch);
  // No timer runs on the podium. So if the last player to vote loses their connection, the others vote again.
  useEffect(() => void (agreed && match.call('rematch').catch(() => {})), [agreed, match]);
  const winner = winners[0] === me ? 'You win!' : `${winners[0]?.name} wins!`;
  return (
    <div className="screen">
      <div className="scroll">
        <h1>{winners.length === 0 ? 'Nobody has scored' : winners.length > 1 ? 'It’s a tie!' : winner}</h1>
        <ol className="podium">
          {ranked.slice(0, 3).map((p) => (
            <li key={p.number}>
              <Avatar number={p.number} />
              <bdi>{p.name}</bdi>
              <div data-rank={rankOf(p.score)}><b>{rankOf(p.score)}</b>{p.score} points</div>
            </li>
          ))}
        </ol>
        {ranked.length > 3 && (
          <ol className="card people">
            {ranked.slice(3).map((p) => (
              <li key={p.number}>
                {rankOf(p.score)} <Avatar number={p.number} /> <bdi>{p.name}</bdi> <b>{p.score}</b>
              </li>
            ))}
          </ol>
        )}
      </div>
      <button className="primary" disabled={!me || me.wantsRematch} onClick={() => attempt(match.call('rematch'))}>
        {me?.wantsRematch ? 'Waiting for the others' : 'Play again'} <small>{votes}</small>
      </button>
    </div>
  );
}
