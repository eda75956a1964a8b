// The compiler of a game, with the argument ENTRY. Package bundle starts it in that module's folder, and sends one job
// at a time as a line of JSON.

import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { build, type BuildFailure, context, formatMessages } from 'esbuild';
import { openChannel, writeAll } from '../node/channel.ts';
import { inlineSourceMap } from '../node/inspect.ts';
import { forBrowsers, forLocalMatches, hide, type Import, importsOf } from './browser.ts';
import { Edit } from './edit.ts';
import { logicOptions, wrap } from './logic.ts';
import { copyFiles, nodeOptions, Packages, restoreMeta } from './node.ts';
import { importsOfOthers } from './others.ts';
import { outlineOf } from './outline.ts';
import { checkEncoding, configure, Output } from './output.ts';
import { predictedPart } from './predicted.ts';
import { watchPrivate } from './private.ts';
import { checkRefusals } from './refusals.ts';

const { input, output } = openChannel();
const entry = `./${process.argv[2]}`;
const packages = new Packages();
const logic = context(logicOptions(entry));
const exported = `export { refuse } from 'overtime/game'; import * as s from './server.ts'; export default s.default`;
const server = context(nodeOptions(exported, packages));
const programs: Record<string, Promise<string>> = {};

const compileLogic = async (): Promise<Output> => (packages.logic = new Output(await (await logic).rebuild()));

async function writeProgram(name: string, dir: string): Promise<void> {
  const options = configure(`import 'overtime/node/${name}.ts';`, { format: 'cjs', platform: 'node' });
  programs[name] ??= build({ ...options, target: 'node26', sourcemap: false }).then((r) => r.outputFiles![0]!.text);
  writeFileSync(join(dir, `${name}.cjs`), await programs[name]);
}

async function writeServer(dir: string, link: boolean) {
  if (existsSync(join(dir, 'backend.cjs'))) rmSync(dir, { recursive: true }); // of an earlier build
  if (!existsSync('server.ts')) return { files: [], warnings: [] };
  mkdirSync(dir, { recursive: true });
  const [out] = await all((await server).rebuild().then((r) => new Output(r)), writeProgram('backend', dir));
  checkRefusals(out);
  const edit = new Edit(out);
  const warnings = [...out.warnings, ...copyFiles(out, edit, dir)];
  writeFileSync(join(dir, 'server.mjs'), edit.toString());
  writeFileSync(join(dir, 'server.mjs.map'), JSON.stringify(edit.sourceMap()));
  if (link) packages.link(dir);
  return { files: out.files, warnings, packages: packages.folders };
}

/** Waits for all, so that nothing of a failed job runs into the next. */
async function all<T extends unknown[]>(...work: T): Promise<{ [K in keyof T]: Awaited<T[K]> }> {
  await Promise.allSettled(work);
  return Promise.all(work);
}

const jobs = {
  async write({ out, link, hidden }: { out: string; link: boolean; hidden?: Import[] }) {
    mkdirSync(out, { recursive: true });
    const [game] = await all(compileLogic(), writeProgram('engine', out));
    const watch = (edit: Edit) => watchPrivate(game, edit, process.argv[2]!, hidden ?? []);
    const [{ code, map }, result] = await all(wrap(game, watch), writeServer(join(out, 'server'), link));
    writeFileSync(join(out, 'logic.js'), code);
    writeFileSync(join(out, 'logic.js.map'), map);
    writeFileSync(join(out, 'outline.json'), JSON.stringify(outlineOf(game)));
    return { ...result, files: [...game.files, ...result.files], warnings: [...game.warnings, ...result.warnings] };
  },
  async test({ test, out }: { test: string; out: string }) {
    await compileLogic();
    const options = nodeOptions(`import ${JSON.stringify(test)};`, packages, { 'import.meta': 'overtimeMeta' });
    const module = new Output(await build(options));
    const edit = new Edit(module);
    restoreMeta(module, edit, 'overtimeMeta');
    writeFileSync(out, edit + inlineSourceMap(JSON.stringify(edit.sourceMap())));
    packages.link(dirname(out));
    return {};
  },
  async modules({ file }: { file: string }) {
    const tsconfigRaw = { compilerOptions: { verbatimModuleSyntax: true } }; // keeps unused imports
    const options = { format: 'esm', write: false, metafile: true, logLevel: 'silent' } as const;
    const { metafile } = await build({ ...options, entryPoints: [file], tsconfigRaw });
    return { modules: Object.values(metafile.outputs).flatMap(({ imports }) => imports.map(({ path }) => path)) };
  },
  imports: async () => ({ imports: importsOf(await compileLogic()) }),
  async browser({ game, hidden }: { game: string; hidden?: Import[] }) {
    const without = (more: Import[]) => build(logicOptions(entry, hide([...(hidden ?? []), ...more])));
    const whole = await without([]);
    const others = await importsOfOthers(new Output(whole), game);
    const out = await predictedPart(others.length > 0 ? await without(others) : whole);
    return { code: await forBrowsers(out, game), files: out.files };
  },
  async local() {
    const out = await compileLogic();
    return { ...(await forLocalMatches(out)), files: out.files };
  },
};

const loaderAdvice =
  "Add with { type: 'bytes' } to the import to get a Uint8Array, or with { type: 'json' } if the file has JSON.";

async function explain(thrown: Error & Partial<BuildFailure>): Promise<object> {
  const { errors = [], message } = thrown;
  const files = errors.flatMap(({ location }) => location?.file ?? []);
  for (const note of errors.flatMap(({ notes }) => notes).filter(({ text }) => text.includes('is built into node'))) {
    note.text = 'Game logic cannot use the modules of Node.js: move that code to a service in server.ts.';
  }
  for (const { notes } of errors.filter(({ text }) => text.startsWith('No loader is configured'))) {
    notes.push({ text: loaderAdvice, location: null });
  }
  try {
    files.forEach(checkEncoding);
  } catch (cause) {
    return { error: (cause as Error).message, files };
  }
  const texts = await formatMessages(errors.slice(0, 6), { kind: 'error', color: false });
  return { error: texts.length > 0 ? `esbuild:\n${texts.join('').trim()}` : message, files };
}

createInterface({ input: new Socket({ fd: input, readable: true, writable: false }) })
  .on('line', async (line) => {
    const request = JSON.parse(line);
    const reply = Buffer.from(JSON.stringify(await jobs[request.job as keyof typeof jobs](request).catch(explain)));
    writeAll(output, reply, reply.length);
  })
  .on('close', () => process.exit(0));
