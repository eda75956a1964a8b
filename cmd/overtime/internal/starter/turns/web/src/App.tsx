import { describeWait, openReplay, Server, showAnnouncements, type TypedMatch } from 'overtime-client';
import { useMatch, useMessage } from 'overtime-client/react';
import { memo, useEffect, useState } from 'react';
// overtime dev rewrites this file from game.go.
import { type Game, type Player, type Reveal, type State, version } from './game.gen';

// After a reload, enter returns the same seat. Under overtime dev, a second tab is a second player.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const base = new URL(import.meta.env.BASE_URL, location.href); // follows base in vite.config.js
const server = new Server(base, { playerPerTab, clientVersion: version });

export function App() {
  const [wait, setWait] = useState(''); // in line, while the servers are full
  const enter = ({ signal }: { signal: AbortSignal }) =>
    openReplay(server) ?? // if the address has #replay=TOKEN
    server.enter({ signal, onStatus: (s) => setWait(describeWait(s)) }).finally(() => setWait(''));
  const { match, place, state, player, status, result, rejoin } = useMatch<Game>(enter);
  const [notice, setNotice] = useState('');
  useMessage(match, 'notice', (n) => setNotice(n.text));
  useEffect(() => match && showAnnouncements(match.client), [match]); // from an operator

  // A call fails with the error that the handler in game.go has returned.
  const attempt = (call: Promise<void>) => call.then(() => setNotice(''), (error: Error) => setNotice(error.message));
  const connected = status.next === 'play';
  const playAgain = () => {
    history.replaceState(null, '', location.pathname); // without the invitation to the match that is over
    rejoin();
  };

  return (
    <main>
      <header>
        <h1>Liar’s dice</h1>
        <span role="status" className={connected ? 'online' : 'offline'}>
          {connected ? 'Connected' : result ? 'Game over' : status.text || wait || 'Connecting…'}
        </span>
      </header>
      {place?.fallback && <p role="alert">This is another match: {place.fallback.text}.</p>}
      <p className="hint">Bid how many dice on the whole table show a face, or doubt the last bid. Whoever is wrong
        loses a die.</p>
      <ul>
        {state?.players.map((p) => (
          <Seat key={p.number} player={p} isMe={p.number === player} hasTurn={!result && p.number === state.turn} />
        ))}
      </ul>
      {state?.last && <LastRound reveal={state.last} />}
      {result && <h2>{result.winner === player ? 'You win!' : `${result.name} wins.`}</h2>}
      {status.updateAvailable && <button onClick={() => location.reload()}>Load the new version</button>}
      {status.phase === 'ended' && !status.outdated && <button onClick={playAgain}>Play again</button>}
      {match && state && status.phase !== 'ended' && <Moves match={match} state={state} attempt={attempt} />}
      <p role="alert">{notice}</p>
    </main>
  );
}

// A player who has not changed is the same object as before, so memo skips the render.
const Seat = memo(({ player, isMe, hasTurn }: { player: Player; isMe: boolean; hasTurn: boolean }) => (
  <li className={hasTurn ? 'seat turn' : 'seat'}>
    <span>{isMe ? `${player.name} (you)` : player.name}</span>
    <span>{Array.from({ length: player.count }, (_, i) => <Die key={i} face={player.dice[i]} />)}</span>
  </li>
));

function Die({ face, dim }: { face?: number; dim?: boolean }) {
  return <span className={face && !dim ? 'die' : 'die dim'}>{face ?? '?'}</span>;
}

function LastRound({ reveal: { bid, dice, loser } }: { reveal: Reveal }) {
  return (
    <section>
      <p>The doubted bid was {bid.count} × <Die face={bid.face} />. {loser} lost a die.</p>
      <p>{dice.map((face, i) => <Die key={i} face={face} dim={face !== bid.face} />)}</p>
    </section>
  );
}

interface MovesProps {
  match: TypedMatch<Game>;
  state: State;
  attempt: (call: Promise<void>) => void;
}

function Moves({ match, state: { turn, bid, seconds }, attempt }: MovesProps) {
  if (turn === 0 && match.client.welcome?.spectator) return <p>The game has not started.</p>;
  if (turn === 0) return <button onClick={() => attempt(match.call('start'))}>Start the game</button>;
  const myTurn = turn === match.player;
  return (
    <fieldset disabled={!myTurn || !!match.replay}>
      <h2>{bid ? <>Current bid: {bid.count} × <Die face={bid.face} /></> : 'No bid yet'}</h2>
      <p className="hint">{myTurn ? 'Your turn' : 'Waiting'}, {seconds} s left</p>
      <div className="bids">
        {[1, 2, 3, 4, 5, 6].map((face) => {
          const count = !bid ? 1 : face > bid.face ? bid.count : bid.count + 1;
          return (
            <button key={face} onClick={() => attempt(match.call('bid', { count, face }))}>
              {count} × <Die face={face} />
            </button>
          );
        })}
      </div>
      <button className="doubt" disabled={!bid} onClick={() => attempt(match.call('doubt'))}>Doubt it</button>
    </fieldset>
  );
}
