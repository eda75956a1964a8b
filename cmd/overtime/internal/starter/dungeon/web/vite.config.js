import overtime from 'overtime-client/vite';
import { defineConfig } from 'vite';

export default defineConfig({
  base: './', // a portal serves the page from a folder
  plugins: [overtime()], // runs the game's server
  // main.go embeds this folder.
  build: { outDir: '../page', emptyOutDir: true },
});
