import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';

/** The bytes that are received before a route asks for them. */
const readAhead = 64 << 10;

/** The body of a request, with back-pressure. Unlike with `Readable.toWeb`, canceling it keeps the socket. */
export class Upload {
  readonly stream: ReadableStream<Uint8Array>;

  private controller: ReadableStreamDefaultController<Uint8Array> | undefined; // until the stream has ended
  private unbounded = false;
  private readonly received: Promise<void>;

  constructor(private readonly message: IncomingMessage) {
    this.stream = new ReadableStream<Uint8Array>({
      start: (controller) => void (this.controller = controller),
      pull: () => void message.resume(),
      cancel: () => void this.detach(),
    }, { highWaterMark: readAhead, size: (chunk) => chunk.length });
    message.on('data', (chunk: Buffer) => {
      this.controller?.enqueue(chunk);
      if (this.controller && this.controller.desiredSize! <= 0 && !this.unbounded) message.pause();
    });
    this.received = finished(message).then(
      () => this.detach()?.close(),
      () => this.detach()?.error(new DOMException('the body of the request is incomplete', 'AbortError')),
    );
  }

  /**
   * Prepares for the end of the response, after which the node passes on no more. It waits for the rest of a body that
   * is small, or that the route has begun to read, since the route may go on in the background.
   */
  async finish(request: Request): Promise<void> {
    const small = Number(request.headers.get('Content-Length') ?? Infinity) <= readAhead;
    if (this.controller && (small || request.bodyUsed || this.message.complete)) {
      this.unbounded = true;
      this.message.resume();
      await this.received;
    }
    this.detach()?.error(new TypeError('begin to read the body of a request before its response ends'));
  }

  /** Discards what still arrives. */
  private detach(): ReadableStreamDefaultController<Uint8Array> | undefined {
    const { controller } = this;
    this.controller = undefined;
    this.message.resume();
    return controller;
  }
}
