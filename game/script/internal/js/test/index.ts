/**
 * `overtime/test` plays a match of a game in a test, one tick at a time, without a network or a clock.
 *
 * The match runs in the overtime command, with the server's own code. No method needs `await`.
 * @module
 */
export { Refused } from './child.ts';
export * from './sim.ts';
