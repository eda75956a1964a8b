// The client that is tested: its sources, or the module that pages load.
import type * as client from '../src/index.js';
import { repo } from './repo.js';

const from = process.env['OVERTIME_CLIENT'] === 'dist' ? repo('netcode/web/dist/overtime.js') : '../src/index.js';
export const { bind, connect, describeWait, invitation, quickplay, Server, ServerError } =
  (await import(from)) as typeof client;
export type ServerError = client.ServerError;
