// esbuild keeps the name of each function and class by defining it again. V8 then turns that function into a hash
// table, and no longer inlines its static methods, `new` or `instanceof`.

import type MagicString from 'magic-string';
import type { Output } from './output.ts';
import { variablesOf } from './syntax.ts';

/** Leaves a name alone if it is right. V8 gives any other function its layout back when a loop visits an heir of it. */
const keepName = `(f, value) => {
  if (Object.getOwnPropertyDescriptor(f, 'name')?.value === value) return f;
  for (const _ in Object.create(Object.defineProperty(f, 'name', { value, configurable: true })));
  return f;
}`.replaceAll('\n', '');

/** Replaces the function with which esbuild keeps names. That changes no meaning. */
export function keepFunctionsFast(out: Output, edit: MagicString): void {
  const init = variablesOf(out.tree).find(({ id }) => id.name === '__name')?.init;
  if (init) edit.update(init.start, init.end, keepName);
}
