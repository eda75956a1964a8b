// A mock of the internet: one HTTPS listener on loopback, to which a browser resolves every host name.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { BrowserContext } from 'playwright-core';
import { launchProfile } from './tab.js';

/** Passes requests and WebSockets on to a port, as a proxy that ends TLS does. */
export interface Proxy {
  port(): number;
  /** The Host header that the port gets; by default the browser's. */
  host?: string;
  /** A prefix, such as /game, that the proxy removes. It serves nothing outside of it. */
  prefix?: string;
  /** Changes the headers of a response. */
  respond?(headers: http.IncomingHttpHeaders): void;
}

export class Internet {
  readonly hosts = new Map<string, http.RequestListener | Proxy>();
  /** Host and path of every request. */
  readonly requests: string[] = [];
  private readonly dir = mkdtempSync(path.join(tmpdir(), 'overtime-internet-'));
  private readonly sockets = new Set<net.Socket>();
  private readonly browsers: BrowserContext[] = [];
  private readonly server: https.Server;

  constructor() {
    const go = (...args: string[]) => execFileSync('go', args, { cwd: this.dir, encoding: 'utf8', stdio: 'pipe' });
    go('run', path.join(go('env', 'GOROOT').trim(), 'src/crypto/tls/generate_cert.go'), '--host', 'example.com');
    const [key, cert] = ['key.pem', 'cert.pem'].map((name) => readFileSync(path.join(this.dir, name)));
    this.server = https.createServer({ key, cert }, (request, response) => this.serve(request, response));
    this.server.on('upgrade', (request, socket, head) => this.upgrade(request, socket as net.Socket, head));
    this.server.on('connection', (socket: net.Socket) => this.sockets.add(socket));
    this.server.listen(0, '127.0.0.1');
  }

  /** Starts a browser whose settings block cookies and storage for all sites, unless it is to allow them. */
  async browser(allowStorage = false): Promise<BrowserContext> {
    if (!this.server.listening) await once(this.server, 'listening');
    const profile = mkdtempSync(path.join(this.dir, 'profile-'));
    const allowed = { cookie_controls_mode: 0, block_third_party_cookies: false }; // also in frames
    const settings = { profile: allowStorage ? allowed : { default_content_setting_values: { cookies: 2 } } };
    mkdirSync(path.join(profile, 'Default'));
    writeFileSync(path.join(profile, 'Default/Preferences'), JSON.stringify(settings));
    const { port } = this.server.address() as net.AddressInfo;
    const flags = [`--host-resolver-rules=MAP * 127.0.0.1:${port}`, '--no-proxy-server', '--ignore-certificate-errors'];
    const browser = await launchProfile(profile, flags);
    this.browsers.push(browser);
    return browser;
  }

  async close(): Promise<void> {
    await Promise.all(this.browsers.map((browser) => browser.close()));
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 });
  }

  private find(request: http.IncomingMessage): http.RequestListener | Proxy | undefined {
    const target = this.hosts.get(request.headers.host ?? '');
    if (target) this.requests.push(`${request.headers.host}${request.url}`);
    return target;
  }

  private serve(request: http.IncomingMessage, response: http.ServerResponse): void {
    const target = this.find(request);
    if (!target) return void response.writeHead(502).end();
    if (typeof target === 'function') return target(request, response);
    const { method } = request;
    const url = onwardPath(request, target);
    if (!url) return void response.writeHead(404).end();
    const options = { host: '127.0.0.1', port: target.port(), method, path: url, agent: false };
    const onward = http.request({ ...options, headers: forwarded(request, target) }, (answer) => {
      target.respond?.(answer.headers);
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
    });
    request.pipe(onward.on('error', () => response.destroy()));
  }

  private upgrade(request: http.IncomingMessage, socket: net.Socket, head: Buffer): void {
    const target = this.find(request);
    if (!target || typeof target === 'function' || !onwardPath(request, target)) return void socket.destroy();
    const onward = net.connect(target.port(), '127.0.0.1').setNoDelay();
    const lines = Object.entries(forwarded(request, target)).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    const start = `GET ${onwardPath(request, target)} HTTP/1.1\r\n`;
    onward.write(Buffer.concat([Buffer.from(`${start}${lines.join('')}\r\n`), head]));
    socket.on('error', () => onward.destroy()).pipe(onward);
    onward.on('error', () => socket.destroy()).pipe(socket);
  }
}

function onwardPath({ url = '' }: http.IncomingMessage, { prefix = '' }: Proxy): string | undefined {
  return url.startsWith(`${prefix}/`) ? url.slice(prefix.length) : undefined;
}

function forwarded({ headers }: http.IncomingMessage, proxy: Proxy): http.IncomingHttpHeaders {
  return { ...headers, host: proxy.host ?? headers.host, 'x-forwarded-proto': 'https' };
}

/** Returns a handler that always serves one page. */
export const page = (html: string): http.RequestListener => (_, response) =>
  response.writeHead(200, { 'Content-Type': 'text/html' }).end(`<!doctype html><link rel=icon href=data:,>${html}`);
