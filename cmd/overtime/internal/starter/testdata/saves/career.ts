// The tutorial adds this file to a new game. netcode/web/browser/journey.test.ts runs the result.
import { int32, struct } from 'overtime/game';

/** What a player keeps from one match to the next. */
export const Career = struct('Career', { coins: int32.show('all') });
