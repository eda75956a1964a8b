import { Avatar } from './Avatar';
import { Board } from './Board';
import { useRoom } from './context';
import { Countdown } from './Countdown';
import { Scores } from './Scores';

/** One player's turn: they choose a word and draw it, and then it is revealed. */
export function Turn() {
  const { match, state, people, me, attempt } = useRoom();
  const drawer = people.find((p) => p.number === state.drawer);
  const isMine = me !== undefined && me === drawer;
  const name = <bdi>{drawer?.name}</bdi>;
  const drawing = isMine ? 'Draw this' : me?.solved ? 'You got it!' : <>{name} draws</>;
  const title = state.phase === 'draw' ? drawing : state.phase === 'reveal' ? 'The word was' : 'Up next';
  // The server has sent the word only to those who may know it, and to an operator who follows one of them.
  const word = people.find((p) => p.word)?.word || state.clue;
  const waits = state.phase === 'draw' && people.filter((p) => p.online).length < 2 && !people.some((p) => p.solved);

  return (
    <div className="turn">
      <header className="card">
        <div>
          <h2>{title}</h2>
          <p className={word.includes('_') ? 'word clue' : 'word'}>
            {word ? <span dir={state.rightToLeft ? 'rtl' : 'ltr'}>{word}</span> : name}
          </p>
        </div>
        {state.phase !== 'wait' && !waits && <Countdown />}
      </header>
      <Board key={`${state.lap} ${state.drawer}`} canDraw={isMine && state.phase === 'draw'}>
        {state.phase === 'wait' && (
          <div className="cover">
            <div className="crowd">{people.map((p) => !p.online && <Avatar key={p.number} face={p.face} />)}</div>
            <p>The game waits for a second player.</p>
          </div>
        )}
        {waits && <p role="status" className="held">The game waits for a second player. The drawing stays.</p>}
        {state.phase === 'choose' && (
          <div className="cover">
            {drawer && !isMine && <Avatar face={drawer.face} />}
            <p>{isMine ? 'Your turn! Choose a word:' : <>{name} is choosing a word</>}</p>
            {me?.choices.map((choice, i) => (
              <button key={choice} dir="auto" onClick={() => attempt(match.call('choose', i))}>{choice}</button>
            ))}
          </div>
        )}
      </Board>
      <Scores />
    </div>
  );
}
