import overtime from 'overtime-client/vite';
import { defineConfig } from 'vite';

export default defineConfig({
  root: 'web',
  base: './', // a portal serves the page from a folder
  plugins: [overtime({ args: ['--', '--data', 'data'] })], // runs the game's server, and keeps the town and the saves
  build: { outDir: '../page', emptyOutDir: true }, // overtime build ships this folder
});
