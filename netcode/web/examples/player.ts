// Rooms, options, the line, sign-in, leaderboards and reports, as the manual shows them. In your project, import from
// 'overtime-client'.
import { type Client, connect, describeWait, type Member, Server, ServerError } from '../src/index.js';

export async function playWithFriends(url: string, code?: string): Promise<Client> {
  const server = new Server(url);
  const place = await (code ? server.join({ code }) : server.createRoom());
  console.log(`Room code: ${place.code}`);
  return connect(place);
}

export async function playInTeams(server: Server, color: string): Promise<Client> {
  const place = await server.quickplay({ game: 'club', settings: { mode: 'teams' }, options: { color } });
  return connect(place);
}

export async function playWithPassword(server: Server, password: string, code?: string): Promise<Client> {
  const options = { password };
  const place = await (code ? server.join({ code, options }) : server.createRoom({ settings: { password }, options }));
  return connect(place);
}

interface Listing {
  phase: 'lobby' | 'playing';
  locked: boolean;
}

export async function showWaitingRooms(server: Server): Promise<void> {
  const page = await server.rooms<Listing>({ listing: { phase: 'lobby' }, settings: { mode: 'teams' } });
  for (const room of page.rooms) console.log(room.code, room.listing?.locked ? 'needs a password' : 'is open');
}

export function followWaitingRooms(server: Server, show: (codes: string[]) => void): () => void {
  const stop = server.followRooms<Listing>({ listing: { phase: 'lobby' } }, (page) => {
    show(page.rooms.map((room) => room.code));
  });
  return stop;
}

export async function playWhenThereIsRoom(server: Server, signal: AbortSignal): Promise<Client> {
  const place = await server.enter({ signal, onStatus: (status) => console.log(describeWait(status)) });
  return connect(place);
}

export async function signIn(server: Server, idToken: string): Promise<void> {
  try {
    const account = await server.signIn('google', idToken);
    console.log(`Signed in as ${account.name}.`);
    if (account.kept) console.log('Your progress as a guest now belongs to this account.');
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    console.log(error.message);
  }
}

export async function showBoard(server: Server, name: string): Promise<void> {
  try {
    const top = await server.board(name, { limit: 10 });
    for (const entry of top.entries) console.log(`${entry.rank}. ${entry.name}: ${entry.points}`);
    if (!top.me) return; // the player has no score yet

    const nearby = await server.board(name, { around: 'me', limit: 5 });
    for (const entry of nearby.entries) console.log(`Near you: ${entry.name}: ${entry.points}`);
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    console.log(error.message);
  }
}

export async function showRating(server: Server, matchId: string): Promise<void> {
  try {
    const rating = await server.rating(matchId);
    console.log(rating.state === 'rated' ? `Rating: from ${rating.before} to ${rating.after}` : rating.text);
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    console.log(error.message);
  }
}

export async function report(server: Server, matchId: string, suspect: Member, text: string): Promise<void> {
  try {
    await server.report(matchId, suspect.number, 'cheating', { text });
    console.log(`You have reported ${suspect.name}.`);
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    console.log(error.message);
  }
}
