// Serves the routes of server.ts to its node, on a loopback port. The other halves are transport.go of package
// backend, and routes.go of package scripted, which has the limits.

import { timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Server } from '../server/index.ts';
import { decodedText } from './encodings.ts';
import { pacer } from './pace.ts';
import type { Questions } from './questions.ts';
import { isAbort, respond } from './routes.ts';
import { Upload } from './upload.ts';

const callHeader = 'overtime-call';
const unroutedHeader = 'overtime-unrouted';

/** The headers that concern one connection, and not the message. */
const ofConnection = new Set([
  'connection', 'keep-alive', 'proxy-connection', 'trailer', 'transfer-encoding', 'upgrade', callHeader, unroutedHeader,
]);

/** Matches the body of a 404 that has no words of its own, with which routers say that they have no route. */
const unrouted = /^((404 )?not found)?\s*$/i;

/** The bytes of a response that are read before its headers are sent. */
const readAhead = 16 << 10;

/** The ms after its abort from which a route counts as one that never returns; see overdueAfter in package backend. */
const overdueAfter = 10_000;

export class Listener {
  private readonly turn = pacer();
  private readonly secret: Buffer;
  private readonly running = new Set<Exchange>(); // whose handler has not returned

  constructor(
    private readonly server: Server,
    secret: string,
    private readonly questions: Questions,
    private readonly report: (thrown: unknown) => void,
  ) {
    this.secret = Buffer.from(secret);
  }

  /** Returns the port. */
  async listen(): Promise<number> {
    // The node has the time limits. It also closes idle connections, so that no request meets one that is closing.
    const options = { requestTimeout: 0, headersTimeout: 0, keepAliveTimeout: 0, maxHeaderSize: 64 << 10 };
    const http = createServer(options, (message, out) => this.accept(message, out));
    await once(http.listen({ host: '127.0.0.1', port: 0, backlog: 8192 }), 'listening');
    return (http.address() as AddressInfo).port;
  }

  /** Returns the number of handlers that still run long after their signal was aborted. */
  overdue(): number {
    const before = performance.now() - overdueAfter;
    return [...this.running].filter((exchange) => exchange.abortedAt <= before).length;
  }

  private accept(message: IncomingMessage, out: ServerResponse): void {
    const [secret = '', id] = String(message.headers[callHeader]).split(' ');
    const given = Buffer.from(secret);
    if (given.length !== this.secret.length || !timingSafeEqual(given, this.secret)) {
      out.writeHead(403, { Connection: 'close' }).end();
      return;
    }
    this.questions.during(Number(id), 'handler', () => this.serve(message, out)).catch((thrown: unknown) => {
      this.report(thrown);
      out.destroy(); // so that the client does not take a part for the whole
    });
  }

  private async serve(message: IncomingMessage, out: ServerResponse): Promise<void> {
    await this.turn();
    if (out.destroyed) return;
    let exchange: Exchange;
    try {
      exchange = new Exchange(message, out);
    } catch {
      out.writeHead(400).end(); // the standard forbids its method or its host
      return;
    }
    const { request } = exchange;
    this.running.add(exchange);
    const response = await respond(this.server, request, { address: String(message.headers['x-forwarded-for']) });
    this.running.delete(exchange);
    try {
      await exchange.send(response);
    } catch (thrown) {
      if (isAbort(thrown, request)) return;
      if (out.headersSent) throw thrown;
      await exchange.send(this.server.fail(thrown));
    }
  }
}

/** One request and its response. */
class Exchange {
  readonly request: Request; // whose signal follows that of `client` only while it is not collected
  abortedAt = Infinity; // in the ms of `performance`

  private readonly client = new AbortController();
  private readonly upload: Upload | undefined;
  private body: Download | undefined;

  constructor(private readonly message: IncomingMessage, private readonly out: ServerResponse) {
    const { headers: given, rawHeaders } = message;
    const headers = new Headers();
    for (let i = 0; i < rawHeaders.length; i += 2) {
      if (!ofConnection.has(rawHeaders[i]!.toLowerCase())) headers.append(rawHeaders[i]!, rawHeaders[i + 1]!);
    }
    // Routers drop the body for HEAD, but only that tells a route's own 404 from a path that belongs to the page.
    const method = message.method === 'HEAD' && given.accept?.includes('text/html') ? 'GET' : message.method!;
    const url = `${given['x-forwarded-proto']}://${given.host}${message.url}`;
    this.upload = given['content-length'] || given['transfer-encoding'] ? new Upload(message) : undefined;
    const body = this.upload?.stream ?? null;
    this.request = new Request(url, { method, headers, body, duplex: 'half', signal: this.client.signal });
    out.on('close', () => out.writableEnded || this.abort());
  }

  /** Throws if the body fails. Unless the headers have been sent by then, it can be called again. */
  async send(response: Response): Promise<void> {
    const { out } = this;
    const body = new Download(response);
    this.body = body;
    try {
      this.request.signal.throwIfAborted();
      const first = await body.readAhead(response.status === 404);
      const whole = body.done;
      const headers = this.headersOf(response, whole ? first : undefined);
      if (whole) await this.upload?.finish(this.request);
      out.strictContentLength = true;
      out.writeHead(response.status, headers);
      if (whole) {
        out.end(first);
      } else if (this.message.method === 'HEAD') {
        out.end();
        this.abort();
      } else {
        await this.stream(first, body);
      }
    } catch (thrown) {
      body.cancel();
      throw thrown;
    }
  }

  /** `whole` is the body, if all of it is known. */
  private headersOf({ headers, status, body }: Response, whole: Buffer | undefined): string[] {
    let list = [...headers].filter(([name]) => !ofConnection.has(name));
    if (whole && (body || this.message.method !== 'HEAD') && status !== 204 && status !== 304) {
      list = [...list.filter(([name]) => name !== 'content-length'), ['content-length', String(whole.length)]];
    }
    // The node takes the last declared byte for the end, and its next request must not wait for the stream's.
    if (!whole && headers.has('Content-Length')) list.push(['connection', 'close']);
    const text = whole && status === 404 ? decodedText(whole, headers, readAhead) : undefined;
    if (text !== undefined && unrouted.test(text)) list.push([unroutedHeader, '1']);
    return list.flat();
  }

  private async stream(first: Uint8Array, body: Download): Promise<void> {
    const { out, client: { signal } } = this;
    for (let chunk: Uint8Array | undefined = first; chunk; chunk = await body.read()) {
      if (out.write(chunk)) continue;
      await once(out, 'drain', { signal });
      await nextTurn(); // with a fast client, nothing else would run
    }
    signal.throwIfAborted();
    await this.upload?.finish(this.request);
    out.end();
  }

  private abort(): void {
    this.abortedAt = performance.now();
    this.client.abort(); // first, since a listener may close the stream
    this.body?.cancel();
  }
}

/** Reads the body of a response. */
class Download {
  done: boolean;

  private readonly reader: ReadableStreamDefaultReader<unknown> | undefined;
  private pending: Promise<Uint8Array | undefined> | undefined; // a read that readAhead has left

  constructor({ body }: Response) {
    this.reader = body?.getReader();
    this.done = !body;
  }

  /** Returns the start: what is there in this turn of the event loop or, if `patient`, whenever it comes. */
  async readAhead(patient: boolean): Promise<Buffer> {
    const chunks: Uint8Array[] = [];
    const timeUp = patient || this.done ? [] : [nextTurn(undefined)];
    // A body in memory is one chunk of any size, whose end only the next read shows.
    for (let size = 0; !this.done && (size <= readAhead || chunks.length < 2); ) {
      const next = this.read();
      this.pending = next;
      const chunk = await Promise.race([next, ...timeUp]);
      if (!chunk) break;
      this.pending = undefined;
      chunks.push(chunk);
      size += chunk.length;
    }
    return Buffer.concat(chunks);
  }

  /** Returns the next chunk, or nothing at the end. */
  async read(): Promise<Uint8Array | undefined> {
    const { pending } = this;
    this.pending = undefined;
    if (pending) return await pending;
    const { done, value } = await this.reader!.read();
    this.done = done;
    if (done || value instanceof Uint8Array) return value as Uint8Array | undefined;
    throw new TypeError('the stream of a response must consist of bytes');
  }

  cancel(): void {
    this.reader?.cancel().catch(() => {}); // it has failed already
  }
}
