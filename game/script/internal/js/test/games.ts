// What a match and a cluster look up in the rules of a game.

import { withTexts } from '../game/json.ts';
import type { Game } from '../game/rules.ts';
import type { AnyType } from '../game/types.ts';
import { Program } from '../runtime/declare.ts';
import { revive } from './values.ts';

const programs = new WeakMap<object, Program>();

/** Returns a game as its engine has it. @internal */
export function programOf(game: Game<unknown>): Program {
  if (!programs.has(game)) programs.set(game, new Program(game));
  return programs.get(game)!;
}

/** Returns the value that JSON stands for. @internal */
export const parse = (type: AnyType | undefined, text: string): unknown =>
  type ? revive(type.shape, JSON.parse(text)) : JSON.parse(text);

/** Returns a value as a client sends it. @internal */
export const asSent = (type: AnyType | undefined, value: unknown): unknown => withTexts(type?.shape, value);

/** Returns the type of a game's settings, if it has those. @internal */
export const settingsOf = ({ rules }: Game<unknown>): AnyType | undefined => rules.settings?.details.argument;

/** Returns the type of a game's saves, if it has those. @internal */
export const saveOf = (game: Game<unknown>): AnyType | undefined =>
  programOf(game).handlers.find((h) => h.role === 'playerSave')?.argument;

/** Returns `undefined` for no save. @internal */
export function parseSave(game: Game<unknown>, text: string | undefined): unknown {
  return text ? parse(saveOf(game), text) : undefined;
}

/** Returns a player's options as a client sends them. @internal */
export const sentOptions = ({ rules }: Game<unknown>, options: object | undefined): unknown =>
  asSent(rules.options?.details.argument, options);
