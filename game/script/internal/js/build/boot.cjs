// Starts the compiler in a game's folder. It is JavaScript, because esbuild has yet to be found.

const { createRequire } = require('node:module');
const { posix, resolve } = require('node:path');

/** @type {Record<string, string>} The files of this library by their paths, which package bundle inserts. */
const sources = {/* sources */};

/** @type {import('esbuild').Plugin} Serves those files as the package overtime. */
const library = {
  name: 'overtime',
  setup(build) {
    const [namespace, home] = ['overtime', 'node_modules/overtime/'];
    build.onResolve({ filter: /^overtime\// }, ({ path }) => {
      const file = [`${path}/index.ts`, path].map((p) => p.slice('overtime/'.length)).find((p) => p in sources);
      return file ? { path: home + file, namespace } : undefined;
    });
    build.onResolve({ filter: /^\./, namespace }, (a) => ({ path: posix.join(a.importer, '..', a.path), namespace }));
    build.onResolve({ filter: /./, namespace }, ({ path }) => {
      const file = `build/third_party/${posix.basename(path)}.js`; // so that a game need not install it
      return file in sources ? { path: home + file, namespace } : undefined;
    });
    build.onLoad({ filter: /./, namespace }, ({ path }) => {
      return { contents: sources[path.slice(home.length)], loader: path.endsWith('.js') ? 'js' : 'ts' };
    });
  },
};

const fromGame = createRequire(resolve('package.json'));
try {
  fromGame.resolve('esbuild');
} catch {
  process.exit(3); // see noEsbuild in package bundle
}
/** @type {typeof import('esbuild')} */ (fromGame('esbuild'))
  .build({
    entryPoints: ['overtime/build/main.ts'], plugins: [library], external: ['esbuild'],
    bundle: true, write: false, platform: 'node', target: 'node26',
  })
  .then(({ outputFiles }) => new Function('require', 'overtimeLibrary', outputFiles[0]?.text ?? '')(fromGame, library));
