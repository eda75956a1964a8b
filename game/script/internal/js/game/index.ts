/**
 * `overtime/game` declares the state and the rules of a game.
 *
 * Handlers get the state as objects that last for one tick. Only what the declared state holds afterwards is
 * kept, sent to players, and continued on another node.
 * @module
 */
// oxlint-disable-next-line typescript/triple-slash-reference -- an ambient declaration cannot be imported
/// <reference path="./assets.d.ts" />
export * from './clock.ts';
export * from './collection.ts';
export * from './current.ts';
export * from './grants.ts';
export * from './handlers.ts';
export * from './math.ts';
export * from './methods.ts';
export * from './ordered.ts';
export * from './reference.ts';
export * from './rules.ts';
export * from './text.ts';
export * from './tick.ts';
export * from './topics.ts';
export * from './transfers.ts';
export * from './types.ts';
export * from './union.ts';
