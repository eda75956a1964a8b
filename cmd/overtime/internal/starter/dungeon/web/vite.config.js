import { existsSync } from 'node:fs';
import { defineConfig } from 'vite';

// overtime dev runs the server. Set GAME_SERVER if it listens elsewhere.
// It gets every request that is not for Vite or for a file of this folder, so the game's own routes work too.
const gameServer = {
  target: process.env.GAME_SERVER ?? 'http://127.0.0.1:8080',
  ws: true,
  bypass({ url }) {
    const path = decodeURI(url.split('?')[0]);
    if (existsSync(`.${path}`) || existsSync(`public${path}`)) return url;
  },
};

export default defineConfig({
  base: './', // a portal serves the page from a folder
  server: { proxy: { '^/(?!$|[?@]|__|src/|node_modules/)': gameServer } },
  // main.go embeds this folder.
  build: { outDir: '../page', emptyOutDir: true },
});
