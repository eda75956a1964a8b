// Accounts, and what a server offers.

/** A player who has signed in. */
export interface Account {
  readonly playerId: string;
  readonly name: string;
}

export interface SignInResult extends Account {
  /** See Profile.stableId. */
  readonly stableId: string;
  /** Whether the guest's progress now belongs to the account. */
  kept: boolean;
  /** Discord's access token, for the authenticate command of its SDK. */
  readonly accessToken?: string;
}

export interface SignInOptions {
  /** Name to show; by default the stored one, the provider's or the guest's. */
  name?: string;
  /** The secret whose SHA-256 the ID token was requested with. */
  nonce?: string;
  /** Whether the account gets the guest's seats, and their progress if it has none; true by default. */
  keepProgress?: boolean;
  signal?: AbortSignal;
}

export interface Features {
  readonly guests: boolean;
  readonly rooms: boolean;
  /** Whether leaderboards, ratings and saves are stored. */
  readonly progress: boolean;
  readonly queues: readonly string[];
  /** For signIn. */
  readonly providers: readonly string[];
  /** The server's games with their Def.Version; the first is the default. */
  readonly games?: readonly { readonly name: string; readonly version: number }[];
}
