// Accounts, and what a server offers.

/** A player who has signed in. */
export interface Account {
  readonly playerId: string;
  readonly name: string;
}

export interface SignInOptions {
  /** Name to show; by default the one from the provider, or the guest's. */
  name?: string;
  /** Whether the guest's progress moves to an account that has none; true by default. Ask on a shared device. */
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
}
