import type { Room } from 'overtime-client';
import { useRooms } from 'overtime-client/react';
import { useState } from 'react';
import type { State } from './game.gen';
import { server } from './server';

/** What listing returns in logic/door.ts. */
export interface Listing {
  phase: State['phase'];
  hasPassword: boolean;
}

const phases: Partial<Record<Listing['phase'], string>> = { lobby: 'Waiting', podium: 'Finished' };

/** The public rooms with a free seat. The list follows the server for as long as it is shown. */
export function PublicRooms({ onPick }: { onPick: (room: Room<Listing>) => void }) {
  const [onlyWaiting, setOnlyWaiting] = useState(false);
  const page = useRooms<Listing>(server, { listing: onlyWaiting ? { phase: 'lobby' } : {} });
  return (
    <section className="card rooms">
      <h2>Public rooms</h2>
      <label className="check">
        <input type="checkbox" checked={onlyWaiting} onChange={(e) => setOnlyWaiting(e.target.checked)} />
        Only those that have not started
      </label>
      <ul aria-label="Public rooms">
        {page?.rooms.map((room) => (
          <li key={room.code}>
            <button onClick={() => onPick(room)}>
              <bdi>{room.host}</bdi>
              {room.listing?.hasPassword && <small className="tag">Password</small>}
              {room.listing && <small className={room.listing.phase === 'lobby' ? 'tag gold' : 'tag'}>
                {phases[room.listing.phase] ?? 'Playing'}
              </small>}
              <small>{room.players}/{room.seats}</small>
            </button>
          </li>
        ))}
      </ul>
      {!page?.rooms.length && <p role="status">{page ? 'There are none at the moment.' : 'Looking for rooms…'}</p>}
    </section>
  );
}
