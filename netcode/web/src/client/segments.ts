// Downloads and checks the index and the segments of a replay; see schema/REPLAYS.md.

import { type Call, call, ServerError } from './http.js';
import { open } from './messages.js';
import type { ReplayIndex, Segment, SegmentRecord, Span } from './playhead.js';
import type { Fetch } from './reach.js';

const MAX_SEGMENT_BYTES = 64 << 20;
const HEADER_BYTES = 8;
/** The timeout of a whole download, ms. */
const DOWNLOAD_MS = 30_000;
/** After so many ms at another node, the link's own host is tried again, which may be a cache. */
const AWAY_MS = 60_000;
/** The server, which a bare token lacks, and the token. */
const LINK = /^(?:(https?:\/\/[^?#]+\/)v1\/replays\/)?([\w-][\w.~-]*)$/;

export const damaged = (position: number): ServerError =>
  new ServerError(`the replay is damaged at ${position.toFixed(0)} s`, 500, 'replay-damaged', 0);

/** Its downloads throw a ServerError. */
export class ReplaySource {
  private readonly token: string | undefined;
  /** Base addresses. The first one is the link's own. */
  private servers: string[];
  private current: string;
  private switchedAt = 0;
  /** Asks for segments whose fields have the names that the page knows. */
  private query = '';

  constructor(
    private readonly fetcher: Fetch,
    server: string,
    link: string,
    private readonly singleUrl: boolean,
    private readonly clientVersion?: number,
  ) {
    const [, named = server, token] = LINK.exec(/[#&]replay=([\w.~-]+)(?:&|$)/.exec(link)?.[1] ?? link) ?? [];
    this.servers = [(this.current = singleUrl ? server : named)];
    this.token = token;
  }

  /** Chooses the server of the next downloads, at a time in ms. */
  choose(now: number): string {
    if (now - this.switchedAt > AWAY_MS) this.current = this.servers[0]!;
    return this.current;
  }

  /** Goes on to the next server, unless another download has done so. */
  avoid(server: string, now: number): void {
    if (server !== this.current) return;
    this.current = this.servers[this.servers.indexOf(server) + 1] ?? this.servers[0]!;
    this.switchedAt = now;
  }

  async fetchIndex(signal: AbortSignal): Promise<ReplayIndex> {
    const body = await this.download('', signal);
    try {
      const json = JSON.parse(new TextDecoder().decode(body)) as Json;
      const others = ((json['alternatives'] ?? []) as string[]).flatMap((link) => LINK.exec(link)?.[1] ?? []);
      if (!this.singleUrl) this.servers = [...new Set([this.servers[0]!, ...others])];
      if (json['game_version']) this.query = `?version=${this.clientVersion || Number(json['game_version'])}`;
      return readIndex(json);
    } catch {
      throw new ServerError('the link does not lead to a valid replay', 0, '', 0);
    }
  }

  async fetchSegment(segment: Segment, signal: AbortSignal): Promise<SegmentRecord[]> {
    const body = await this.download(`/${segment.path}${this.query}`, signal);
    try {
      return readRecords(await inflate(body), segment);
    } catch {
      throw damaged(segment.from);
    }
  }

  private async download(path: string, signal: AbortSignal): Promise<ArrayBuffer> {
    if (!this.token) throw new ServerError('the link to the replay is malformed', 0, '', 0);
    const request = new AbortController();
    const abort = () => request.abort();
    const timer = setTimeout(abort, DOWNLOAD_MS);
    signal.addEventListener('abort', abort);
    try {
      // The index of a running match grows, and a CDN may have told the browser to keep it for hours.
      const options: Call = { signal: request.signal, once: true, cache: path ? undefined : 'no-store' };
      return await (await call(this.fetcher, this.current, `v1/replays/${this.token}${path}`, options)).arrayBuffer();
    } catch (err) {
      const refusal = err instanceof ServerError && err.status !== 0 ? err : undefined;
      throw refusal ?? new ServerError('the server is not responding', 0, '', 1000);
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', abort);
    }
  }
}

/** It is read by quoted names, which the bundler leaves alone. */
type Json = Record<string, unknown>;

function readIndex(json: Json): ReplayIndex {
  const number = (of: Json, name: string, min = 0, max = 2 ** 32) => {
    const value = Number(of[name] ?? 0);
    if (!(value >= min && value <= max)) throw new RangeError(name);
    return value;
  };
  const span = (s: Json): Span => ({
    epoch: number(s, 'epoch'),
    first: number(s, 'first', 1),
    last: number(s, 'last', number(s, 'first')),
    at: number(s, 'at'),
    hz: number(s, 'hz', 1, 255),
    length: number(s, 'length', 1),
    minClient: number(s, 'min_client'),
  });
  const viewpoint = (v: Json) =>
    ({ id: String(v['id']), name: String(v['name'] ?? ''), from: number(v, 'from'), to: number(v, 'to') });
  return {
    live: json['live'] === true,
    start: number(json, 'start'),
    viewpoints: ((json['viewpoints'] ?? []) as Json[]).map(viewpoint),
    spans: ((json['spans'] ?? []) as Json[]).map(span),
  };
}

/** The stream checks the CRC and the size. */
function inflate(gzip: ArrayBuffer): Promise<ArrayBuffer> {
  let size = 0;
  const limited = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, out) {
      if ((size += chunk.length) > MAX_SEGMENT_BYTES) throw new RangeError('the segment is too large');
      out.enqueue(chunk);
    },
  });
  const inflated = new Response(gzip).body!.pipeThrough(new DecompressionStream('gzip'));
  return new Response(inflated.pipeThrough(limited)).arrayBuffer();
}

function readRecords(body: ArrayBuffer, { first, last }: Segment): SegmentRecord[] {
  const data = new DataView(body);
  const records: SegmentRecord[] = [];
  for (let at = 0; at < body.byteLength; ) {
    const [tick, length] = [data.getUint32(at, true), data.getUint32(at + 4, true)];
    const message = open(new Uint8Array(body, at + HEADER_BYTES, length));
    const isInOrder = tick >= (records.at(-1)?.tick ?? first) && tick <= last && (at > 0 || message.welcome);
    if (!isInOrder) throw new RangeError('a record is out of order');
    records.push({ tick, message, isState: message.isFrame && message.channel() === 0 });
    at += HEADER_BYTES + length;
  }
  return records;
}
