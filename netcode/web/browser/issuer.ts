// An OpenID Connect provider on loopback that signs everybody in at once, by the implicit flow.

import { generateKeyPairSync, sign } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import { freePort } from './rig.js';

export interface Issuer {
  readonly url: string;
  readonly server: Server;
}

export async function startIssuer(subject: string): Promise<Issuer> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const documents: Record<string, object> = {
    '/.well-known/openid-configuration': { issuer: url, jwks_uri: `${url}/keys` },
    '/keys': { keys: [{ ...publicKey.export({ format: 'jwk' }), alg: 'ES256', kid: '1' }] },
  };
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const server = createServer((request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? '', url);
    if (pathname !== '/authorize') return void response.end(JSON.stringify(documents[pathname]));
    const exp = Math.floor(Date.now() / 1000) + 3600;
    const claims = { iss: url, sub: subject, aud: query.get('client_id'), nonce: query.get('nonce'), exp };
    const signed = `${encode({ alg: 'ES256', kid: '1' })}.${encode(claims)}`;
    const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
    const location = `${query.get('redirect_uri')}#id_token=${signed}.${signature.toString('base64url')}`;
    response.writeHead(302, { location }).end();
  });
  await new Promise<void>((done) => server.listen(port, '127.0.0.1', done));
  return { url, server };
}
