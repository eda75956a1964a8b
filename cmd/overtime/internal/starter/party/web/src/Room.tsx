import { type Client, type Place, showAnnouncements } from 'overtime-client';
import { useMatch, useRoster } from 'overtime-client/react';
import { useEffect, useRef, useState } from 'react';
import { Chat } from './Chat';
import { RoomContext, type RoomView } from './context';
import type { Game } from './game.gen';
import { Invite } from './Invite';
import { Lobby } from './Lobby';
import { People } from './People';
import { Podium } from './Podium';
import { Settings } from './Settings';
import { Turn } from './Turn';

const replaced = 4005; // a close code

/** Connects to a room, and shows the screen of its phase. All of it comes from the state, so a reload loses nothing. */
export function Room(props: { place: Place | Client; onExit: (leftMatch?: string) => void }) {
  const { match, state, player, place, status, reconnect } = useMatch<Game>(() => props.place);
  const roster = useRoster(match);
  const [toast, setToast] = useState<{ text: string }>();
  const menu = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const timer = setTimeout(() => setToast(undefined), 4000);
    return () => clearTimeout(timer);
  }, [toast]);
  useEffect(() => match && showAnnouncements(match.client), [match]); // from an operator

  const reload = <button onClick={() => location.reload()}>Load the new version</button>;
  if (!match || !state || status.phase === 'ended') {
    const verdict = status.code === replaced ? 'You are playing in another tab.' : status.text;
    return (
      <main className="home">
        <div className="card">
          <p role="status" className="verdict">{verdict || 'Connecting…'}</p>
          {status.canReconnect && <button className="primary" onClick={reconnect}>Back to the game</button>}
          {status.outdated ? reload : <button onClick={() => props.onExit()}>Back to the start</button>}
        </div>
      </main>
    );
  }

  const people = state.players.map((p) => {
    const online = roster.some((member) => member.number === p.number && member.online);
    return { ...p, ...state.profiles[p.number]!, online };
  });
  const notify = (text: string) => setToast({ text });
  const view: RoomView = {
    match, state, people, place, notify,
    host: people.find((p) => p.online)?.number ?? 0,
    me: people.find((p) => p.number === player),
    attempt: (call) => call.then(() => true, (error: Error) => (notify(error.message), false)),
  };
  const leave = () => {
    if (view.me && !confirm('Leave the room? You lose your points and your wins.')) return;
    match.client.leave();
    props.onExit(place?.matchId);
  };
  const notice = <p role="alert" className="toast">{status.text || toast?.text}</p>;
  return (
    <RoomContext value={view}>
      <main className="room" data-phase={state.phase}>
        <nav>
          <strong>{['lobby', 'podium'].includes(state.phase) ? 'Doodle Party' :
            `Round ${state.lap} of ${state.options.laps}`}</strong>
          {status.updateAvailable && reload}
          {state.phase === 'lobby' ? <button onClick={leave}>Leave</button> :
            <button className="menu" data-lap={`${state.lap}/${state.options.laps}`}
              onClick={() => menu.current!.showModal()}>Room {place?.code}</button>}
        </nav>
        {state.phase === 'lobby' ? <Lobby /> : state.phase === 'podium' ? <Podium /> : <Turn />}
        <Chat />
        {notice}
        {state.phase !== 'lobby' && (
          <dialog ref={menu}>
            <Invite />
            <People />
            <Settings />
            <form method="dialog" className="row">
              <button type="button" onClick={leave}>Leave</button>
              <button className="primary">Back to the game</button>
            </form>
            {notice}
          </dialog>
        )}
      </main>
    </RoomContext>
  );
}
