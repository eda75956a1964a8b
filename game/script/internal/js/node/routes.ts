// Turns an HTTP request of a node into a call of server.ts's handler, and its Response into the node's response. The
// other half is routes.go of package scripted.

import type { Config, Server } from '../server/index.ts';
import { refusalOf } from '../server/link.ts';
import { pacer } from './pace.ts';

/** The bytes of a body; see maxBody in package scripted. */
const maxBody = 8 << 20;

/** Each character of a header is a byte, and a body is in base64. */
interface Incoming {
  method: string;
  url: string;
  headers: [name: string, value: string][];
  body: string | null;
  address: string;
}

interface Outgoing {
  status: number;
  headers?: [name: string, value: string][];
  body?: string;
}

async function readBody({ body }: Response, signal: AbortSignal): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const write = (chunk: unknown): void => {
    if (!(chunk instanceof Uint8Array)) throw new TypeError('the stream of a response must consist of bytes');
    size += chunk.length;
    if (size > maxBody) throw new RangeError(`the body of a response exceeds ${maxBody >> 20} MiB`);
    chunks.push(chunk);
  };
  await body?.pipeTo(new WritableStream({ write }), { signal });
  return Buffer.concat(chunks).toString('base64');
}

async function outgoing(response: Response, signal: AbortSignal): Promise<Outgoing> {
  // What fetch has returned is decoded, but still has the header.
  const headers = [...response.headers].filter(([name]) => !response.url || name !== 'content-encoding');
  return { status: response.status, headers, body: await readBody(response, signal) };
}

/** Returns the function that a node calls for each request. */
export function route(handler: NonNullable<Config['handler']>, fail: Server['fail']) {
  const turn = pacer();
  return async ({ url, body, address, ...init }: Incoming, signal: AbortSignal): Promise<Outgoing | null> => {
    await turn();
    if (signal.aborted) return null;
    let request: Request;
    try {
      request = new Request(url, { ...init, body: body ? Buffer.from(body, 'base64') : null, signal });
    } catch {
      return { status: 400 }; // the standard forbids its method or its host
    }
    try {
      const result: unknown = await handler(request, { address });
      if (result === undefined) return { status: 404 };
      const response = refusalOf(result) === undefined ? result : fail(result);
      if (!(response instanceof Response) || response.status < 200) {
        throw new TypeError('handler must return a Response, refuse(...), or nothing for a path that it does not know');
      }
      // The request is used again, since its signal follows ours only while it is not collected.
      return await outgoing(response, request.signal);
    } catch (thrown) {
      const expected = signal.aborted && thrown instanceof Error && thrown.name === 'AbortError';
      return expected ? null : outgoing(fail(thrown), new AbortController().signal);
    }
  };
}
