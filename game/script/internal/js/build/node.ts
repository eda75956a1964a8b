// Compiles what runs in an ordinary process of Node.js: server.ts, and tests.

import { cpSync, existsSync, mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { AnyNode } from 'acorn';
import type { BuildOptions, Plugin } from 'esbuild';
import { importsOf } from './browser.ts';
import type { Edit } from './edit.ts';
import { configure, isOwn, type Output } from './output.ts';
import { isName, keyOf, stringOf } from './syntax.ts';

/**
 * Leaves packages out of a bundle: native modules, data files and computed imports work only where their package has
 * put them. Those of the game's logic are bundled as they are there, since Node.js itself may be unable to load them.
 */
export class Packages {
  /** The real folders of those that are left out, by the names under which the bundle imports them. */
  folders: Record<string, string> = {};
  logic!: Output;

  readonly setup: Plugin['setup'] = (build) => {
    build.onStart(() => void (this.folders = {}));
    build.onResolve({ filter: /^[^./]/ }, async ({ path, importer, resolveDir, kind, pluginData }) => {
      if (pluginData === this || isBuiltin(path) || !isOwn(importer)) return undefined;
      const found = await build.resolve(path, { resolveDir, kind, pluginData: this });
      if (found.errors.length > 0) { // the logic may have it under a condition for browsers
        const same = importsOf(this.logic).find(({ from, written }) => written === path && resolve(from) === importer);
        return same && { path: resolve(same.to) };
      }
      if (isOwn(found.path)) return undefined;
      const name = path.split('/', path.startsWith('@') ? 2 : 1).join('/');
      const link = createRequire(importer).resolve.paths(name)?.map((dir) => join(dir, name)).find(existsSync);
      const folder = link && realpathSync(link);
      const inLogic = (input: string): boolean => resolve(input).startsWith(folder ? folder + sep : found.path);
      if (Object.keys(this.logic.inputs).some(inLogic)) return undefined;
      if (!folder && process.versions['pnp']) throw new Error('set nodeLinker: node-modules in .yarnrc.yml');
      if (!folder) return undefined; // it has another name, as in the paths of tsconfig.json
      let alias = name; // the packages of a workspace may need different versions
      while ((this.folders[alias] ??= folder) !== folder) alias += '_';
      return { path: alias + path.slice(name.length), external: true };
    });
  };

  /** Lets a bundle in a folder find them where they are. */
  link(dir: string): void {
    for (const [name, folder] of Object.entries(this.folders)) {
      mkdirSync(dirname(join(dir, 'node_modules', name)), { recursive: true });
      symlinkSync(folder, join(dir, 'node_modules', name), 'junction');
    }
    this.folders = {};
  }
}

// A bundled CommonJS module calls require for the modules of Node.js.
const js = `import * as overtimeModule from 'module'; const require = overtimeModule.createRequire(import.meta.url);`;

export const nodeOptions = (entry: string, packages: Packages, define: Record<string, string> = {}): BuildOptions =>
  configure(entry, {
    platform: 'node', target: 'node26', banner: { js }, define,
    plugins: [{ name: 'packages', setup: packages.setup }],
  });

/** Gives each of the author's modules in a test its own import.meta, which the bundle calls `marker`. */
export function restoreMeta(out: Output, edit: Edit, marker: string): void {
  for (const node of out.find((each) => isName(each, marker))) {
    const { file } = out.position(node)!;
    const own = JSON.stringify({ url: pathToFileURL(file), filename: resolve(file), dirname: resolve(file, '..') });
    edit.update(node.start, node.end, `Object.assign({}, import.meta, ${own})`);
  }
  edit.prepend(`const ${marker} = import.meta; `); // for packages
}

const isMeta = (node: AnyNode): boolean => node.type === 'MetaProperty' && node.meta.name === 'import';

const isModuleURL = (node: AnyNode | undefined): boolean =>
  node?.type === 'MemberExpression' && isMeta(node.object) && keyOf(node) === 'url';

/**
 * Copies what the author's modules name with new URL('./file', import.meta.url) to the folder of their bundle, and adds
 * it to its files. It returns a warning for each other way in which a module looks for its own folder.
 */
export function copyFiles(out: Output, edit: Edit, dir: string): string[] {
  const copied = new Set<AnyNode | undefined>();
  const urls = out.find((node) => node.type === 'NewExpression').filter(({ callee }) => isName(callee, 'URL'));
  for (const [i, { arguments: [path, base] }] of urls.entries()) {
    const name = isModuleURL(base) ? stringOf(path) : undefined;
    if (!path || name === undefined || URL.canParse(name) || name.startsWith('/')) continue; // that is on the server
    const { file } = out.position(path)!;
    const from = resolve(fileURLToPath(new URL(name, pathToFileURL(file))));
    // Secrets such as .env, and the whole project, must not get into an image unasked.
    if (!existsSync(from) || basename(from).startsWith('.') || resolve(file).startsWith(join(from, sep))) continue;
    const filter = (each: string): boolean => !basename(each).startsWith('.') && out.files.push(each) > 0;
    cpSync(from, join(dir, 'files', String(i), basename(from)), { recursive: true, dereference: true, filter });
    const to = `./files/${i}/${encodeURIComponent(basename(from))}${name.endsWith('/') ? '/' : ''}`;
    edit.update(path.start, path.end, JSON.stringify(to));
    copied.add(base);
  }
  const others = out.find((node) => (isMeta(node) && !copied.has(out.own.get(node))) || isName(node, '__dirname'));
  const problem = 'import.meta and __dirname do not lead to the files beside this module once it is built. The build ' +
    "copies only those that exist, are not hidden, and are named like new URL('./words.txt', import.meta.url)";
  return [...new Set(others.map((node) => `${out.at(node)}: ${problem}`))];
}
