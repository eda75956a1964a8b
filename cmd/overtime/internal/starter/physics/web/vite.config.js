import { defineConfig } from 'vite';

export default defineConfig({
  // overtime dev runs the server. Set GAME_SERVER if it listens elsewhere.
  server: { proxy: { '/v1': { target: process.env.GAME_SERVER ?? 'http://127.0.0.1:8080', ws: true } } },
  // main.go embeds this folder.
  build: { outDir: '../page', emptyOutDir: true, chunkSizeWarningLimit: 2000 },
});
