/**
 * `overtime/test` plays matches in a test, one tick at a time, without a network or a clock.
 *
 * They run in the overtime command, with the server's own code. No method needs `await`.
 * @module
 */
export { Refused } from './child.ts';
export * from './cluster.ts';
export * from './routes.ts';
export * from './sim.ts';
