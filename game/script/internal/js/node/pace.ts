/**
 * Returns a function whose promises are fulfilled in order, one in each turn of the event loop. So however many wait,
 * timers and other messages are handled in between.
 */
export function pacer(): () => Promise<void> {
  let last = Promise.resolve();
  return () => (last = last.then(() => new Promise((resolve) => setImmediate(resolve))));
}
