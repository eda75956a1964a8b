// Runs the handler of server.ts, for a node (http.ts) and for overtime/test.

import type { Connection, Server } from '../server/index.ts';
import { refusalOf } from '../server/link.ts';

/** Reports whether an exception only says that the request has been aborted. */
export function isAbort(thrown: unknown, { signal }: Request): boolean {
  return signal.aborted && thrown instanceof Error && thrown.name === 'AbortError';
}

/** Returns the response to a request, also after a refusal or an exception. */
export async function respond({ config, fail }: Server, request: Request, connection: Connection): Promise<Response> {
  try {
    const result: unknown = await config.handler!(request, connection);
    if (result === undefined) return new Response(null, { status: 404 });
    const response = refusalOf(result) === undefined ? result : fail(result);
    if (!(response instanceof Response) || response.status < 200) {
      throw new TypeError('handler must return a Response, refuse(...), or nothing for a path that it does not know');
    }
    return response;
  } catch (thrown) {
    return isAbort(thrown, request) ? new Response(null, { status: 503 }) : fail(thrown);
  }
}
