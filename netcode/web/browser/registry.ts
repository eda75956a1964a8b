// An npm registry on loopback with the tarballs of make npm, and a machine without Go that installs from it.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';

export interface Registry {
  readonly url: string;
  close(): void;
}

/** Serves the tarballs in a folder. Requests for other packages are redirected to the registry that npm uses. */
export async function serveTarballs(folder: string, port = 0): Promise<Registry> {
  const upstream = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim().replace(/\/$/, '');
  const answers = new Map<string, string | Buffer>();
  const server = createServer((request, response) => {
    const name = decodeURIComponent(request.url ?? '').slice(1);
    const answer = answers.get(name);
    if (answer) response.writeHead(200, typeof answer === 'string' ? { 'Content-Type': 'application/json' } : {});
    else if (name.includes('overtime')) response.writeHead(404);
    else response.writeHead(307, { Location: upstream + request.url });
    response.end(answer);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  for (const file of readdirSync(folder)) {
    const content = readFileSync(path.join(folder, file));
    const text = execFileSync('tar', ['-xzOf', path.join(folder, file), 'package/package.json'], { encoding: 'utf8' });
    const manifest = JSON.parse(text) as { name: string; version: string };
    const { name, version } = manifest;
    const dist = { tarball: url + file, integrity: `sha512-${createHash('sha512').update(content).digest('base64')}` };
    const versions = { [version]: { ...manifest, dist } };
    const time = { [version]: new Date(0).toISOString() }; // package managers avoid a release of the last day
    answers.set(file, content).set(name, JSON.stringify({ name, 'dist-tags': { latest: version }, versions, time }));
  }
  return { url, close: () => server.close().closeAllConnections() };
}

/** Returns an environment whose PATH is a new folder, with Node.js, npm and what their shell scripts need. */
export function withoutGo(bin: string, registry: Registry): NodeJS.ProcessEnv {
  mkdirSync(bin);
  const folders = (process.env['PATH'] ?? '').split(path.delimiter);
  for (const name of ['node', 'npm', 'npx', 'sh', 'sed', 'dirname', 'uname']) {
    const program = folders.map((folder) => path.join(folder, name)).find((file) => existsSync(file));
    if (!program) throw new Error(`${name} is not in PATH`);
    symlinkSync(program, path.join(bin, name));
  }
  // An npm script passes on its project, and the test runner how to report to it. In CI, Yarn writes no lock file.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_TEST_|OVERTIME_|CI$)/.test(name));
  return {
    ...Object.fromEntries(inherited),
    PATH: bin,
    npm_config_registry: registry.url,
    pnpm_config_registry: registry.url,
    YARN_NPM_REGISTRY_SERVER: registry.url,
    YARN_UNSAFE_HTTP_WHITELIST: '127.0.0.1',
    YARN_ENABLE_TELEMETRY: '0',
    DO_NOT_TRACK: '1', // for Bun
    npm_config_ignore_scripts: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    npm_config_yes: 'true',
  };
}
