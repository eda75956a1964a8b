import '@fontsource-variable/fredoka';
import { type Client, invitation, openReplay, type Place } from 'overtime-client';
import { StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { Home } from './Home';
import { Room } from './Room';
import { server } from './server';
import './style.css';

/** After a reload, the tab returns to its seat, unless the address invites it to another room. */
async function findSeat(): Promise<Place | undefined> {
  const place = await server.resume();
  return (invitation() ?? place?.matchId) === place?.matchId ? place : undefined;
}

function App({ first }: { first: Place | Client | undefined }) {
  const [place, setPlace] = useState(first);
  const [left, setLeft] = useState<string>();
  const enter = (found: Place) => {
    history.replaceState(null, '', found.link); // so that the browser's own menu shares the room
    setPlace(found);
  };
  const exit = (leftMatch?: string) => {
    history.replaceState(null, '', location.pathname);
    setPlace(undefined);
    setLeft(leftMatch);
  };
  return place ? <Room place={place} onExit={exit} /> : <Home left={left} onEnter={enter} onDecline={() => exit()} />;
}

// A phone's keyboard covers a part of the page. The game fits itself into the rest.
visualViewport?.addEventListener('resize', () => {
  if (visualViewport!.scale > 1) return;
  document.body.style.height = `${visualViewport!.height}px`;
  scrollTo(0, 0);
});

const first = openReplay(server) ?? (await findSeat()); // the operator's console links to #watch= and #replay=
createRoot(document.getElementById('root')!).render(
  <StrictMode>
    <App first={first} />
  </StrictMode>,
);
