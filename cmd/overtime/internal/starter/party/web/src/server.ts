import { Server } from 'overtime-client';
import { version } from './game.gen'; // overtime dev rewrites that file from game.ts

// Under overtime dev, a second tab is a second player.
const playerPerTab = document.getElementById('overtime-dev') !== null;
const base = new URL(import.meta.env.BASE_URL, location.href); // follows base in vite.config.js

export const server = new Server(base, { playerPerTab, clientVersion: version });

/** Returns the name that the player has used last, after storing a new one. */
export function rememberName(name?: string): string {
  try {
    const storage = playerPerTab ? sessionStorage : localStorage;
    if (name) storage.setItem('name', name);
    return storage.getItem('name') ?? '';
  } catch {
    return name ?? ''; // the browser blocks storage
  }
}
