import { describeWait, invitation, type Place, type QueueStatus, type Room, ServerError } from 'overtime-client';
import { useHeldSeats } from 'overtime-client/react';
import { type ReactNode, useRef, useState } from 'react';
import { Avatar, Faces } from './Avatar';
import { type Listing, PublicRooms } from './PublicRooms';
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
const showModal = (dialog: HTMLDialogElement | null) => dialog?.showModal();
const explain = (error: Error) => (error instanceof ServerError && refusals[error.type]) || error.message;

/** Asks for a name and a color, and then creates a room, or joins one by its code, the list or an invitation. */
export function Home({ left, onEnter, onDecline }: Props) {
  const [invited, setInvited] = useState(() => invitation());
  const [name, setName] = useState(rememberName);
  const [face, setFace] = useState(0);
  const [code, setCode] = useState('');
  const [password, setPassword] = useState<string>(); // undefined until the room to join has asked for one
  const [browses, setBrowses] = useState(false);
  const [own, setOwn] = useState({ isPublic: false, password: '', words: '' }); // of a new room
  const [busy, setBusy] = useState(false);
  const [notice, setNotice] = useState('');
  const seats = useHeldSeats(server).filter(({ match }) => match !== left && match === (invited ?? match));
  const nameField = useRef<HTMLInputElement>(null);

  const onStatus = (wait: QueueStatus) => setNotice(describeWait(wait)); // in line, while the servers are full
  const player = { name: name.trim(), onStatus };
  const create = () => {
    const words = own.words.split(separator).filter((word) => word.trim() !== '');
    const { isPublic, password } = own; // the host passes the door too
    const options = { face, password };
    return server.createRoom({ ...player, public: isPublic, settings: { words, password }, options });
  };
  // Unlike enter, join never falls back to another match: it fails, and its error says why.
  const target = invited ? { match: invited } : { code };
  const join = () => server.join({ ...player, ...target, options: { face, password } });

  const fail = (error: Error) => {
    if (error instanceof ServerError && error.type === 'refused') setPassword(''); // by the game's door
    setNotice(explain(error));
  };
  const go = (place: Promise<Place>) => {
    setBusy(true);
    place.then(onEnter, fail).finally(() => setBusy(false));
  };
  const hasName = () => nameField.current!.reportValidity() && rememberName(player.name);
  const aimAt = (next: string, hasPassword = false) => {
    setCode(next);
    setPassword(hasPassword ? '' : undefined);
    setNotice('');
  };
  const pick = ({ code, listing }: Room<Listing>) => {
    setBrowses(false);
    aimAt(code, listing?.hasPassword);
    if (!listing?.hasPassword) go(server.join({ ...player, code, options: { face } }));
  };
  const form = (id: string, find: () => Promise<Place>, fields: ReactNode) => (
    <form
      id={id}
      onSubmit={(event) => {
        event.preventDefault();
        if (hasName()) go(find());
      }}
    >
      <fieldset disabled={busy}>{fields}</fieldset>
    </form>
  );
  const decline = () => {
    onDecline();
    setInvited(undefined);
    aimAt('');
  };
  const joins = !!invited || code.trim() !== ''; // decides what Enter does in the name's field
  const playerInputs = (
    <>
      <label>
        Your name
        <input ref={nameField} value={name} onChange={(e) => setName(e.target.value)} required pattern=".*\S.*"
          form={joins ? 'join' : 'create'} dir="auto" maxLength={24} autoComplete="nickname" enterKeyHint="go" />
      </label>
      <Faces face={face} onChoose={setFace} />
    </>
  );
  const passwordInput = password !== undefined && (
    <input type="password" value={password} onChange={(e) => setPassword(e.target.value)} required autoFocus
      placeholder="Password" aria-label="Room password" maxLength={32} autoComplete="off" enterKeyHint="go" />
  );

  return (
    <main className="home">
      <header>
        <div className="crowd">{[1, 0, 2].map((n) => <Avatar key={n} face={face + n} />)}</div>
        <h1>Doodle Party</h1>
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
          {playerInputs}
          {passwordInput}
          <button className="primary">Join the room</button>
        </>) : <>
          {form('create', create, <>
            {playerInputs}
            <button className={joins || seats.length > 0 ? '' : 'primary'}>Create a room</button>
            <details>
              <summary>Public, password, your own words</summary>
              <label className="check">
                <input type="checkbox" checked={own.isPublic}
                  onChange={(e) => setOwn({ ...own, isPublic: e.target.checked })} />
                List it as a public room
              </label>
              <input type="password" value={own.password} onChange={(e) => setOwn({ ...own, password: e.target.value })}
                placeholder="Password, if you want one" aria-label="Your password" maxLength={32} autoComplete="off" />
              <textarea value={own.words} onChange={(e) => setOwn({ ...own, words: e.target.value })} rows={3}
                aria-label="Your own words" dir="auto"
                placeholder="At least ten words, in any language, with commas between them" />
            </details>
          </>)}
          <hr />
          {form('join', join, <div className="row">
            <input className="code" value={code} onChange={(e) => aimAt(e.target.value)} required
              placeholder="Room code" aria-label="Room code" autoCapitalize="characters" autoComplete="off" />
            {passwordInput}
            <button className={joins ? 'gold' : ''}>Join</button>
          </div>)}
          <button className="link" disabled={busy} onClick={() => hasName() && setBrowses(true)}>
            Find a public room
          </button>
        </>}
        <p role="alert" className="notice">{notice}</p>
        {invited && <button className="link" onClick={decline}>Create or join another room</button>}
      </div>
      {browses && (
        <dialog ref={showModal} onClose={() => setBrowses(false)}>
          <PublicRooms onPick={pick} />
          <form method="dialog" className="row"><button className="primary">Back</button></form>
        </dialog>
      )}
    </main>
  );
}
