// The client that is tested: its sources, or the module that pages load.
import type * as client from '../src/index.js';
import type * as live from '../src/live.js';
import { repo } from './repo.js';

const bundled = process.env['OVERTIME_CLIENT'] === 'dist';
const from = bundled ? repo('netcode/web/dist/overtime.js') : '../src/index.js';
export const { bind, connect, describeWait, invitation, quickplay, Server, ServerError } =
  (await import(from)) as typeof client;
export type ServerError = client.ServerError;
export const { liveState } =
  (await import(bundled ? repo('netcode/web/dist/overtime-live.js') : '../src/live.js')) as typeof live;
