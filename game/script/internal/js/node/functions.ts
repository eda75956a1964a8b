// Checks the default export of server.ts, and gives its functions the form in which a node calls them.

import type { Game } from '../game/rules.ts';
import { nothing, type Type } from '../game/types.ts';
import { DeclarationError, Program } from '../runtime/declare.ts';
import type { Call, Config, Result, Served, Server, Visit, Writes } from '../server/index.ts';
import { type Link, refusalOf } from '../server/link.ts';
import { copierOf } from './copier.ts';

/** A function that takes and returns JSON values, or a refusal. */
export interface Callable {
  run(argument: never, signal: AbortSignal): Promise<unknown>;
  /** Stands in for an exception that has none of the author's lines. */
  readonly site: Error;
}

function service({ service, run, site }: Served): Callable {
  return {
    site,
    async run({ request, ...call }: Omit<Call, 'signal'> & { request: string | null }, signal) {
      const reply = await run(copierOf(service.request).read(request ?? '') as never, { ...call, signal });
      return refusalOf(reply) === undefined ? copierOf(service.reply).write(reply, 'the reply') : reply;
    },
  };
}

async function onAuth(config: Config, visit: Visit, signal: AbortSignal): Promise<unknown> {
  const outcome: unknown = await config.onAuth!(visit, signal);
  if (outcome === undefined) return { player: visit.player, skill: visit.skill };
  if (refusalOf(outcome) !== undefined) return outcome;
  throw new TypeError('it must return refuse(...) or nothing'); // false must not let the player in
}

/** Returns the text of an exception, after the author's lines. */
type Explain = (thrown: unknown) => string;

/** The ms after which `onResult` has failed. */
const resultTimeout = 30_000;

/** Returns the writes also after a failure, since those of the last attempt count. */
async function onResult(config: Config, result: Result, signal: AbortSignal, explain: Explain): Promise<unknown> {
  const list: object[] = [];
  const score = (method: string) => (name: string, player: string, points: number) => {
    if (!Number.isSafeInteger(points)) throw new TypeError(`points must be an integer, not ${points}`);
    list.push({ method, name, player, points });
  };
  const writes: Writes = {
    add: score('add'),
    best: score('best'),
    rate: (name) => void list.push({ method: 'rate', name }),
    default: () => void list.push({ method: 'default' }),
  };
  const limited = AbortSignal.any([signal, AbortSignal.timeout(resultTimeout)]);
  let abort!: () => void;
  const aborted = new Promise<never>((_, reject) => {
    abort = () => reject(limited.reason);
  });
  limited.addEventListener('abort', abort);
  try {
    const running = config.onResult!({ ...result, ended: new Date(result.ended) }, writes, limited);
    await Promise.race([running, aborted]);
    return { writes: list };
  } catch (thrown) {
    return { writes: list, thrown: explain(thrown) };
  } finally {
    limited.removeEventListener('abort', abort);
  }
}

async function onDelete(config: Config, ids: string[], signal: AbortSignal): Promise<unknown> {
  const outcome: unknown = await config.onDelete!(ids, signal);
  return refusalOf(outcome) === undefined ? null : outcome;
}

const hooks = { onAuth, onResult, onDelete };

/** Returns the functions by name, and the declaration that script.StartServer reads. */
export function declare(
  exported: unknown,
  link: Link,
  explain: (thrown: unknown, site: Error) => string,
): [functions: Map<string, Callable>, declaration: object] {
  const { config, site, connect, fail } = (exported ?? {}) as Partial<Server>;
  if (!config || !site || !connect || !fail) throw new TypeError('the default export must be made with server(...)');
  const functions = new Map<string, Callable>();
  const { services = [], signIn = {} } = config;
  if (!Array.isArray(services) || services.some((s) => !s?.service || !s.site)) {
    throw new DeclarationError('services must be a list of serve(...)', site);
  }
  const rules = { def: {}, services: services.map((s) => s.service) };
  const types = new Program({ state: nothing as Type<unknown>, rules, site } as Game<unknown>);
  const concurrency: Record<string, number> = {};
  for (const s of services) {
    const { name } = s.service;
    if (Object.hasOwn(concurrency, name)) throw new DeclarationError(`services has ${name} twice`, s.site);
    concurrency[name] = s.concurrency ?? 0;
    if (!Number.isSafeInteger(concurrency[name]) || concurrency[name] < 0) {
      throw new DeclarationError(`the concurrency of ${name} must be a positive integer`, s.site);
    }
    functions.set(`service ${name}`, service(s));
  }
  if (typeof signIn !== 'object') throw new DeclarationError('signIn must have a function for each provider', site);
  for (const [name, verify] of Object.entries(signIn)) {
    if (typeof verify !== 'function') throw new DeclarationError(`signIn.${name} must be a function`, site);
    functions.set(`signIn ${name}`, { site, run: async (token: string, signal) => verify(token, signal) });
  }
  if (config.handler !== undefined && typeof config.handler !== 'function') {
    throw new DeclarationError('handler must be a function, such as the fetch of a Hono app', site);
  }
  const fields: Record<string, unknown> = { ...config, services: concurrency, signIn: Object.keys(signIn) };
  for (const [name, value] of Object.entries(fields)) {
    if (Object.hasOwn(hooks, name) && value !== undefined) {
      if (typeof value !== 'function') throw new DeclarationError(`${name} must be a function`, site);
      const hook = hooks[name as keyof typeof hooks];
      const explainHere: Explain = (thrown) => explain(thrown, site);
      functions.set(name, { site, run: (argument, signal) => hook(config, argument, signal, explainHere) });
    }
    if (typeof value === 'function') fields[name] = 'a function'; // JSON would leave it out
  }
  connect(link);
  return [functions, { types: JSON.parse(types.describe(() => undefined)), config: fields }];
}
