import overtime from 'overtime-client/vite';
import { defineConfig } from 'vite';

export default defineConfig({
  root: 'web',
  base: './', // a portal serves the page from a folder
  plugins: [overtime()], // runs the game's server
  build: { outDir: '../page', emptyOutDir: true }, // overtime build ships this folder
});
