// A mock of Discord: its app, its proxy and its API. It enforces the rules of
// https://discord.com/developers/docs/activities/overview.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { BrowserContext, Frame } from 'playwright-core';
import { type Internet, page } from './internet.js';

export const APP = '123456789012345678';
export const SECRET = 'the-client-secret';
export const BOT_TOKEN = 'the-bot-token';
export const PROXY = `${APP}.discordsays.com`;

/** The Activity reaches nothing but the proxy. */
const POLICY = `default-src 'self' wss://${PROXY}; script-src 'self' 'unsafe-eval'; style-src 'self' 'unsafe-inline';` +
  " img-src 'self' data: blob:";

/** Answers the commands of the Embedded App SDK. It runs in the page of the app. A second handshake ends that. */
function runApp(): void {
  const ask = (globalThis as unknown as { command(name: string, args: unknown): Promise<unknown> }).command;
  let handshakes = 0;
  addEventListener('message', async ({ source, origin, data: [opcode, { cmd, args, nonce }] }) => {
    const send = (frame: object, as = 1) => (source as Window).postMessage([as, frame], origin);
    const config = { api_endpoint: '//discord.com/api', environment: 'production' };
    if (opcode === 0) handshakes++;
    if (handshakes > 1) send({ code: 1003, message: 'Already connected' }, 2);
    else if (opcode === 0) send({ cmd: 'DISPATCH', evt: 'READY', nonce: null, data: { v: 1, config } });
    else send({ cmd, nonce, evt: null, data: await ask(cmd, args) });
  });
}

export class Discord {
  /** The users who are connected to each instance. */
  private readonly instances = new Map<string, string[]>();
  /** The user of each unused code, and of each access token. */
  private readonly codes = new Map<string, string>();
  private readonly tokens = new Map<string, string>();
  /** How many of the next requests to the API fail. */
  failures = 0;
  readonly api = http.createServer(async (request, response) => {
    const [status, body] = this.answer(request, new URLSearchParams(await text(request)));
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  });

  /** Maps the prefix / of the application to a server. */
  constructor(internet: Internet, host: string, port: () => number) {
    internet.hosts.set('discord.com', page(`<script>(${String(runApp)})()</script>`));
    internet.hosts.set(PROXY, { host, port, respond: (headers) => (headers['content-security-policy'] = POLICY) });
  }

  /** Starts the API, and returns its URL. */
  async listen(): Promise<string> {
    await once(this.api.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.api.address() as AddressInfo).port}`;
  }

  /** Opens the Activity as a user who is connected to one instance. Their app may claim another. */
  async open(browser: BrowserContext, user: string, instance: string, claimed = instance): Promise<Frame> {
    this.instances.set(instance, [...(this.instances.get(instance) ?? []), user]);
    const tab = await browser.newPage();
    await tab.exposeFunction('command', this.command.bind(this, user));
    await tab.goto('https://discord.com/channels/1/2');
    const attached = tab.waitForEvent('frameattached');
    await tab.evaluate((src) => {
      const frame = Object.assign(document.createElement('iframe'), { src, width: 800, height: 600 });
      frame.setAttribute('sandbox', 'allow-scripts allow-same-origin allow-forms allow-pointer-lock');
      document.documentElement.append(frame);
    }, `https://${PROXY}/?instance_id=${claimed}&frame_id=${randomUUID()}&platform=desktop`);
    return attached;
  }

  private command(user: string, name: string, args: Record<string, unknown>): object | null {
    if (name === 'AUTHORIZE' && args['client_id'] === APP && String(args['scope']).includes('identify')) {
      const code = randomUUID();
      this.codes.set(code, user);
      return { code };
    }
    if (name !== 'AUTHENTICATE' || this.tokens.get(String(args['access_token'])) !== user) return null;
    const application = { id: APP, name: 'mygame', description: '' };
    const who = { id: user, username: `user${user}`, discriminator: '0', public_flags: 0 };
    return { access_token: args['access_token'], user: who, scopes: ['identify'], expires: '', application };
  }

  private answer({ method, url = '', headers }: http.IncomingMessage, form: URLSearchParams): [number, object] {
    if (!/^DiscordBot \(.+, .+\)/.test(headers['user-agent'] ?? '')) return [403, {}];
    if (this.failures-- > 0) return [503, {}];
    if (method === 'POST' && url === '/oauth2/token') {
      if (headers['content-type'] !== 'application/x-www-form-urlencoded') return [400, {}];
      if (form.get('client_id') !== APP || form.get('client_secret') !== SECRET) return [401, {}];
      const user = this.codes.get(form.get('code') ?? '');
      if (!user || form.get('grant_type') !== 'authorization_code') return [400, { error: 'invalid_grant' }];
      const token = randomUUID();
      this.codes.delete(form.get('code')!);
      this.tokens.set(token, user);
      return [200, { access_token: token, token_type: 'Bearer' }];
    }
    if (url === '/oauth2/@me') {
      const id = this.tokens.get(headers.authorization?.replace('Bearer ', '') ?? '');
      const user = { id, username: `user${id}`, global_name: null };
      return id ? [200, { application: { id: APP }, user }] : [401, {}];
    }
    if (headers.authorization !== `Bot ${BOT_TOKEN}`) return [401, {}];
    const users = this.instances.get(url.replace(`/applications/${APP}/activity-instances/`, ''));
    return users ? [200, { users }] : [404, {}];
  }
}
