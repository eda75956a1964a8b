import { describeWait, invitation, type Place, type QueueStatus, ServerError } from 'overtime-client';
import { useHeldSeats } from 'overtime-client/react';
import { type ReactNode, useRef, useState } from 'react';
import { Avatar } from './Avatar';
import { rememberName, server } from './server';

interface Props {
  /** The room that the player has just left, which the server may list for another moment. */
  left: string | undefined;
  onEnter: (place: Place) => void;
  /** Removes the invitation from the address. */
  onDecline: () => void;
}

const refusals: Record<string, string> = {
  'not-found': 'There is no such room, or it has closed.',
  'match-over': 'This room has closed.',
  'match-locked': 'The host has locked this room.',
  'match-full': 'This room is full.',
  'player-removed': 'The host has removed you from this room.',
};
/** The commas and semicolons of several scripts, and what lies between the cells of a spreadsheet. */
const separator = /[,;，；、､،؛፣\t\n]/;
const explain = (error: Error) => (error instanceof ServerError && refusals[error.type]) || error.message;

/** Asks for a name, and then creates a room, or joins that of a code or of the invitation in the address. */
export function Home({ left, onEnter, onDecline }: Props) {
  const [invited, setInvited] = useState(() => invitation());
  const [name, setName] = useState(rememberName);
  const [code, setCode] = useState('');
  const [words, setWords] = useState('');
  const [busy, setBusy] = useState(false);
  const [notice, setNotice] = useState('');
  const seats = useHeldSeats(server).filter(({ match }) => match !== left && match === (invited ?? match));
  const nameField = useRef<HTMLInputElement>(null);

  const onStatus = (wait: QueueStatus) => setNotice(describeWait(wait)); // in line, while the servers are full
  const options = { name: name.trim(), onStatus };
  const settings = { words: words.split(separator).filter((word) => word.trim() !== '') };
  const create = () => server.createRoom({ ...options, settings });
  // Unlike enter, join never falls back to another match: it fails, and its error says why.
  const join = () => server.join(invited ? { ...options, match: invited } : { ...options, code });

  const go = (place: Promise<Place>) => {
    setBusy(true);
    place.then(onEnter, (error: Error) => setNotice(explain(error))).finally(() => setBusy(false));
  };
  const form = (id: string, find: () => Promise<Place>, fields: ReactNode) => (
    <form
      id={id}
      onSubmit={(event) => {
        event.preventDefault();
        if (!nameField.current!.reportValidity()) return;
        rememberName(options.name);
        go(find());
      }}
    >
      <fieldset disabled={busy}>{fields}</fieldset>
    </form>
  );
  const decline = () => {
    onDecline();
    setInvited(undefined);
    setNotice('');
  };
  const joins = !!invited || code.trim() !== ''; // decides what Enter does in the name's field
  const nameInput = (
    <label>
      Your name
      <input ref={nameField} value={name} onChange={(e) => setName(e.target.value)} required pattern=".*\S.*"
        form={joins ? 'join' : 'create'} dir="auto" maxLength={24} autoComplete="nickname" enterKeyHint="go" />
    </label>
  );

  return (
    <main className="home">
      <header>
        <div className="crowd">{[0, 1, 2].map((face) => <Avatar key={face} face={face} />)}</div>
        <h1>Doodle<br />Party</h1>
        <p>{invited ? 'You are invited to play!' : 'One draws, the others guess. For 2 to 10 friends.'}</p>
      </header>
      <div className="card">
        {seats.map(({ match, code }) => (
          <button key={match} className="primary" disabled={busy}
            onClick={() => go(server.join({ match, name: rememberName(), onStatus }))}>
            Back to room {code}
          </button>
        ))}
        {invited ? seats.length === 0 && form('join', join, <>
          {nameInput}
          <button className="primary">Join the room</button>
        </>) : <>
          {form('create', create, <>
            {nameInput}
            <button className={joins || seats.length > 0 ? '' : 'primary'}>Create a room</button>
            <details>
              <summary>Play with your own words</summary>
              <textarea value={words} onChange={(e) => setWords(e.target.value)} rows={3} aria-label="Your own words"
                dir="auto" placeholder="At least ten, in any language, with commas between them" />
            </details>
          </>)}
          <hr />
          {form('join', join, <div className="row">
            <input className="code" value={code} onChange={(e) => setCode(e.target.value)} required
              placeholder="Room code" aria-label="Room code" autoCapitalize="characters" autoComplete="off" />
            <button className={joins ? 'gold' : ''}>Join</button>
          </div>)}
        </>}
        <p role="alert" className="notice">{notice}</p>
        {invited && <button className="link" onClick={decline}>Create or join another room</button>}
      </div>
    </main>
  );
}
