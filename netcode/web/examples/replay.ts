// Replays, as the manual shows them. In your project, import from 'overtime-client'.
import { bind, connect, openReplay, type Server, showReplayBar, type TypedMatch } from '../src/index.js';

export async function watchReplay(server: Server, matchId: string, draw: (match: TypedMatch) => void): Promise<void> {
  const link = await server.replayLink(matchId);
  const match = bind(server.replay(link));
  showReplayBar(match.client); // pause, speed, position and viewpoint
  draw(match); // the code that draws a live match
}

export async function playOrWatch(server: Server): Promise<TypedMatch> {
  const client = openReplay(server) ?? connect(await server.enter());
  return bind(client);
}
