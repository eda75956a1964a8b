// The content codings of HTTP.

import { brotliDecompressSync, gunzipSync, inflateSync, zstdDecompressSync } from 'node:zlib';

/** Those that `fetch` decodes. */
const decoders = new Map<string, (bytes: Uint8Array, options: { maxOutputLength: number }) => Uint8Array>([
  ['gzip', gunzipSync], ['x-gzip', gunzipSync], ['deflate', inflateSync], ['br', brotliDecompressSync],
  ['zstd', zstdDecompressSync],
]);

/** Returns the codings of a body, in the order in which they were applied. */
function codingsOf(headers: Headers): string[] {
  return headers.get('Content-Encoding')?.toLowerCase().split(',').map((coding) => coding.trim()) ?? [];
}

/** Returns the text of a body, unless it cannot be decoded, or exceeds `maxOutputLength` bytes when it is. */
export function decodedText(body: Uint8Array, headers: Headers, maxOutputLength: number): string | undefined {
  try {
    const decode = (bytes: Uint8Array, coding: string) => decoders.get(coding)!(bytes, { maxOutputLength });
    return new TextDecoder().decode(body.length > 0 ? codingsOf(headers).reduceRight(decode, body) : body);
  } catch {
    return undefined;
  }
}

/**
 * Returns a `fetch` whose responses lack the encoding and the length of a body that it has decoded. With them, a route
 * that passes a copy on would send plain bytes as compressed ones.
 */
export function withoutStaleHeaders(original: typeof fetch): typeof fetch {
  return async function fetch(input, init) {
    const response = await original(input, init);
    const codings = codingsOf(response.headers);
    const decoded = response.body && codings.length > 0 && codings.every((coding) => decoders.has(coding));
    return decoded ? asDecoded(response) : response;
  };
}

/** The headers of a fetched response are immutable, and a new response would lose `url` and `redirected`. */
function asDecoded(response: Response): Response {
  const headers = new Headers(response.headers);
  headers.delete('Content-Encoding');
  headers.delete('Content-Length');
  const clone = () => asDecoded(Response.prototype.clone.call(response));
  return Object.defineProperties(response, { headers: { value: headers }, clone: { value: clone } });
}
