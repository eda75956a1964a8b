// Finds the overtime command in the package for this platform, and runs it.
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import path from 'node:path';

const require = createRequire(import.meta.url);

/** @type {{ version: string, optionalDependencies?: Record<string, string> }} */
const { version, optionalDependencies: published } = require('../package.json');
const platform = `${process.platform}-${process.arch}`;
const name = `@overtime-server/${platform}`;

export { version };

/** Returns how to get the program. A game's own copy of this package names no published ones. */
function remedy() {
  if (!published) {
    return (
      `This game has its own copies of Overtime's packages. In the clone that they are from (${version}), run\n\n` +
      `  make npm GAME=FOLDER PLATFORMS=${platform}\n\n` +
      `with the game's folder. Then run there\n\n` +
      `  npm install --save-optional ./third_party/overtime-server-${platform}.tgz`
    );
  }
  if (!(name in published)) {
    const others = Object.keys(published).map((other) => path.posix.basename(other));
    return `There are programs for ${others.join(', ')}. For another platform, build the command with Go.`;
  }
  return (
    'Optional dependencies were left out, or node_modules or the lock file is from another platform. Run\n\n' +
    `  npm install --include=optional --save-optional --save-exact ${name}@${version}`
  );
}

/** Returns the path of the program. The error says what to install. */
export function findProgram() {
  let manifest;
  try {
    manifest = require.resolve(`${name}/package.json`);
  } catch {
    throw new Error(`the package ${name}, which has the program for this machine, is not installed.\n${remedy()}`);
  }
  const found = require(manifest).version;
  if (found !== version) throw new Error(`${name} has version ${found}, but overtime has ${version}.\n${remedy()}`);
  return path.join(path.dirname(manifest), 'bin', process.platform === 'win32' ? 'overtime.exe' : 'overtime');
}

/**
 * Calls stop if a package manager's script has started this process, and has ended before it. npm passes a signal only
 * to the script's shell, which may die without passing it on. Returns the timer.
 * @param {() => void} stop
 */
function watchScript(stop) {
  if (!process.env['npm_lifecycle_event']) return undefined;
  const shell = process.ppid;
  return setInterval(() => process.ppid === shell || stop(), 50);
}

/**
 * Runs the program with the standard streams of this process, which then ends with its exit code.
 * @param {readonly string[]} args
 */
export function launch(args) {
  /** @param {unknown} error */
  const fail = (error) => {
    console.error(`overtime: ${error instanceof Error ? error.message : error}`);
    process.exit(2);
  };
  try {
    const child = spawn(findProgram(), args, { stdio: 'inherit' });
    /** @param {NodeJS.Signals} signal */
    const forward = (signal) => {
      if (signal !== 'SIGHUP') clearInterval(watch); // a second signal would cut the drain short
      // The program ignores the duplicate of a terminal's Ctrl-C. On Windows, kill would end it without a drain.
      if (process.platform !== 'win32') child.kill(signal);
    };
    const watch = watchScript(() => forward('SIGTERM'));
    for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) process.on(signal, forward);
    child.on('error', fail);
    child.on('exit', (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));
  } catch (error) {
    fail(error);
  }
}
