// The lobby of the manual: rooms, queues and parties. In your project, import from 'overtime-client'.
import { type Client, connect, describeWait, type Place, Server, ServerError, type WaitOptions } from '../src/index.js';

export class Lobby {
  readonly server: Server;
  name = 'Ada';
  place: Place | undefined; // where the player is, or was last
  client: Client | undefined;
  private readonly show: (text: string) => void;
  private wait: AbortController | undefined;

  constructor(url: string, show: (text: string) => void) {
    // Only under overtime dev is each tab a player, so that you can test with two tabs.
    const playerPerTab = !!globalThis.document?.getElementById('overtime-dev');
    this.server = new Server(url, { playerPerTab });
    this.show = show;
  }

  cancel(): void {
    this.wait?.abort();
  }

  /** Asks the server for a place, and plays there. */
  private async find(ask: (options: WaitOptions & { name: string }) => Promise<Place>): Promise<void> {
    if (this.wait) return; // one request at a time
    this.wait = new AbortController();
    const { signal } = this.wait;
    try {
      this.play(await ask({ name: this.name, signal, onStatus: (status) => this.show(describeWait(status)) }));
    } catch (error) {
      if (signal.aborted) this.show('Cancelled.');
      else if (error instanceof ServerError) this.show(error.message);
      else throw error;
    } finally {
      this.wait = undefined;
    }
  }

  private play(place: Place): void {
    if (this.client && this.client.phase !== 'ended') {
      if (place.matchId === this.place?.matchId) return;
      this.client.leave(); // frees the seat in the previous match
    }
    this.place = place;
    this.client = connect(place);
    this.client.on('status', (status) => this.show(status.text || status.phase));
    this.client.on('roster', (members) => this.show(`Players: ${members.map((m) => m.name).join(', ')}`));
    if (place.code) this.show(`Room code: ${place.code}`);
  }

  async createRoom(): Promise<void> {
    await this.find((options) => this.server.createRoom({ ...options, seats: 4 }));
  }

  async joinRoom(code: string): Promise<void> {
    await this.find((options) => this.server.join({ ...options, code }));
  }

  isHost(): boolean {
    const host = this.client?.roster.find((m) => m.online && !m.bot && !m.spectator);
    return host !== undefined && host.number === this.client?.player;
  }

  async createRoomOn(map: string): Promise<void> {
    await this.find((options) => this.server.createRoom({ ...options, settings: { map } }));
  }

  async createPublicRoom(): Promise<void> {
    await this.find((options) => this.server.createRoom({ ...options, public: true }));
  }

  async listRooms(): Promise<void> {
    try {
      const page = await this.server.rooms();
      for (const room of page.rooms) this.show(`${room.code}: ${room.host}, ${room.players} of ${room.seats}`);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      this.show(error.message);
    }
  }

  async watchRoom(code: string): Promise<void> {
    await this.find((options) => this.server.watch({ ...options, code }));
  }

  async queue(): Promise<void> {
    await this.find((options) => this.server.queue('casual', options));
  }

  /** Your buttons "Accept" and "Decline" call this. */
  answer: (accepts: boolean) => void = () => {};

  async queueRanked(): Promise<void> {
    await this.find((options) => this.server.queue('ranked', {
      ...options,
      accept: (check, over) => {
        this.show(`Match found. Accept within ${Math.round(check.leftMs / 1000)} s.`); // open your prompt
        over.addEventListener('abort', () => this.show('The ready check is over.')); // close it
        return new Promise((resolve) => (this.answer = resolve));
      },
    }));
  }

  async queueAsHealer(): Promise<void> {
    await this.find(async (options) => {
      const place = await this.server.queue('raid', {
        ...options,
        roles: ['healer', 'tank'],
        choices: { map: ['dust', 'mill'] },
      });
      this.show(`You play ${place.role} on ${place.choices?.map}.`);
      return place;
    });
  }

  async queueAsParty(): Promise<void> {
    const party = this.place?.code;
    if (party) await this.find((options) => this.server.queue('doubles', { ...options, party }));
    else this.show('Create or join a room first.');
  }
}
