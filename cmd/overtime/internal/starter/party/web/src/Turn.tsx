import { Avatar } from './Avatar';
import { Board } from './Board';
import { useRoom } from './context';
import { Countdown } from './Countdown';

/** One player's turn: they choose a word and draw it, and then it is revealed. */
export function Turn() {
  const { match, state, people, me, attempt } = useRoom();
  const drawer = people.find((p) => p.number === state.drawer);
  const isMine = me !== undefined && me === drawer;
  const drawing = isMine ? 'Draw this' : me?.solved ? 'You got it!' : `${drawer?.name} draws`;
  const title = state.phase === 'choose' ? 'Up next' : state.phase === 'draw' ? drawing : 'The word was';
  const word = me?.word || state.clue; // the server has sent the word only to those who may know it

  return (
    <div className="screen turn">
      <header className="card">
        <div>
          <h2>{title}</h2>
          <p className={word.includes('_') ? 'word clue' : 'word'}>{word || drawer?.name}</p>
        </div>
        <Countdown />
      </header>
      <Board key={`${state.lap} ${state.drawer}`} canDraw={isMine && state.phase === 'draw'}>
        {state.phase === 'choose' && (
          <div className="cover">
            {!isMine && <Avatar number={state.drawer} />}
            <p>{isMine ? 'Your turn! Choose a word:' : `${drawer?.name} is choosing a word`}</p>
            {me?.choices.map((choice, i) => (
              <button key={choice} onClick={() => attempt(match.call('choose', i))}>{choice}</button>
            ))}
          </div>
        )}
      </Board>
      <ul className="scores" aria-label="Scores">
        {people.map((p) => (
          <li key={p.number} className={!p.online ? 'away' : p === drawer ? 'drawer' : p.solved ? 'solved' : ''}>
            <Avatar number={p.number} />
            <div><bdi>{p.name}</bdi><b>{p.score}</b></div>
            {p.gained > 0 && <small key={p.gained} className="tag gold">+{p.gained}</small>}
          </li>
        ))}
      </ul>
    </div>
  );
}
