import { describeWait, invitation, type Place, type QueueStatus, ServerError } from 'overtime-client';
import { type ReactNode, useRef, useState } from 'react';
import { Avatar } from './Avatar';
import { rememberName, server } from './server';

interface Props {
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
const explain = (error: Error) => (error instanceof ServerError && refusals[error.type]) || error.message;

/** Asks for a name, and then creates a room, or joins that of a code or of the invitation in the address. */
export function Home({ onEnter, onDecline }: Props) {
  const [invited, setInvited] = useState(() => invitation());
  const [name, setName] = useState(rememberName);
  const [code, setCode] = useState('');
  const [words, setWords] = useState('');
  const [busy, setBusy] = useState(false);
  const [notice, setNotice] = useState('');
  const nameField = useRef<HTMLInputElement>(null);

  const onStatus = (wait: QueueStatus) => setNotice(describeWait(wait)); // in line, while the servers are full
  const options = { name: name.trim(), onStatus };
  const settings = { words: words.split(/[,\n]/).filter((word) => word.trim() !== '') };
  const create = () => server.createRoom({ ...options, settings });
  // Unlike enter, join never falls back to another match: it fails, and its error says why.
  const join = () => server.join(invited ? { ...options, match: invited } : { ...options, code });

  const form = (find: () => Promise<Place>, fields: ReactNode) => (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        if (!nameField.current!.reportValidity()) return;
        rememberName(options.name);
        setBusy(true);
        find().then(onEnter, (error: Error) => setNotice(explain(error))).finally(() => setBusy(false));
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
  const nameInput = (
    <label>
      Your name
      <input ref={nameField} value={name} onChange={(e) => setName(e.target.value)} required pattern=".*\S.*"
        maxLength={16} autoComplete="nickname" enterKeyHint="go" />
    </label>
  );

  return (
    <main className="home">
      <header>
        <div className="crowd">{[1, 2, 3].map((number) => <Avatar key={number} number={number} />)}</div>
        <h1>Doodle<br />Party</h1>
        <p>{invited ? 'You are invited to play!' : 'One draws, the others guess. For 2 to 10 friends.'}</p>
      </header>
      <div className="card">
        {invited ? form(join, <>
          {nameInput}
          <button className="primary">Join the room</button>
        </>) : <>
          {form(create, <>
            {nameInput}
            <button className="primary">Create a room</button>
            <details>
              <summary>Play with your own words</summary>
              <textarea value={words} onChange={(e) => setWords(e.target.value)} rows={3} aria-label="Your own words"
                placeholder="At least ten, with commas between them" />
            </details>
          </>)}
          <hr />
          {form(join, <div className="row">
            <input className="code" value={code} onChange={(e) => setCode(e.target.value)} required
              placeholder="Room code" aria-label="Room code" autoCapitalize="characters" autoComplete="off" />
            <button>Join</button>
          </div>)}
        </>}
        <p role="alert" className="notice">{notice}</p>
        {invited && <button className="link" onClick={decline}>Create or join another room</button>}
      </div>
    </main>
  );
}
