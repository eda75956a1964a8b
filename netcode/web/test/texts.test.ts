import assert from 'node:assert/strict';
import test from 'node:test';
import { Texts } from '../src/client/texts.js';

test('a text that the server empties is dropped, unless another id has it', () => {
  const texts = new Texts();
  texts.define(1, 'first draft');
  texts.define(2, 'second draft');
  const [first, second] = [texts.table.get(1)!, texts.table.get(2)!];
  texts.define(1, '');
  texts.define(2, '');
  texts.define(3, 'second draft');
  assert.equal(texts.table.get(3), second);
  assert.deepEqual([first, second, 1, 2].map((value) => texts.lookUp(value)), ['', 'second draft', '', '']);
  texts.define(1, 'first draft');
  assert.equal(texts.lookUp(texts.table.get(1)!), 'first draft');
});
