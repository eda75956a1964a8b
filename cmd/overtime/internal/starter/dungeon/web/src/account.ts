// The player's name, and sign-in with an OpenID Connect provider.

import type { Server } from 'overtime-client';
import { byId } from './dom';

/** The provider's authorization endpoint, with ?client_id=…; see README.md. Without it, everybody stays a guest. */
const provider: string | undefined = import.meta.env.VITE_SIGN_IN_URL;

/** Reads a value, or with a second argument stores it. Browsers may block the storage of an embedded page. */
function stored(key: string, value?: string): string | undefined {
  try {
    if (value !== undefined) localStorage.setItem(`mygame.${key}`, value);
    return localStorage.getItem(`mygame.${key}`) ?? undefined;
  } catch {
    return value;
  }
}

/** Returns the name from an earlier visit, or asks for one. */
export async function playerName(): Promise<string> {
  const known = stored('name');
  if (known) return known;
  const dialog = byId<HTMLDialogElement>('welcome');
  dialog.showModal();
  await new Promise((done) => (dialog.onclose = done));
  return stored('name', byId<HTMLInputElement>('name').value.trim()) || 'Stranger';
}

/** Returns a function that leaves for the provider's page, or undefined if the player cannot sign in. */
export function signIn(server: Server): (() => Promise<void>) | undefined {
  if (!provider || server.account || top !== self) return undefined; // providers refuse to be shown in a frame
  return async () => {
    const url = new URL(provider);
    // The token gets only the hash of this secret, so it is useless to anybody who intercepts it.
    const secret = new TextEncoder().encode(stored('nonce', crypto.randomUUID()));
    const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', secret));
    const nonce = Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('');
    const request = { response_type: 'id_token', scope: 'openid', redirect_uri: pageAddress(), nonce };
    for (const [key, value] of Object.entries(request)) url.searchParams.set(key, value);
    location.assign(url);
  };
}

/** Signs in if the provider has just sent the player back. The guest's hero then belongs to the account. */
export async function finishSignIn(server: Server): Promise<void> {
  const token = new URLSearchParams(location.hash.slice(1)).get('id_token');
  const nonce = stored('nonce');
  if (!token || !nonce) return;
  history.replaceState(null, '', pageAddress());
  await server.signIn('login', token, { nonce, name: stored('name') });
}

export const pageAddress = (): string => location.origin + location.pathname;
