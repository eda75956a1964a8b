import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Account, refuse } from 'overtime/server';

process.env.LOGINS_DB = ':memory:';
const { signIn } = (await import('./server.ts')).default.config;
const use = async (provider: string, token: string) => signIn![provider]!(token, new AbortController().signal);
const wrong = refuse('wrong name or password, or too many attempts');

test('a password leads back to its account, and no other does', async () => {
  const ada = (await use('register', 'Ada:twelve: or more')) as Account;
  assert.deepEqual([ada.issuer, ada.name], ['password', 'ada']);
  assert.deepEqual(await use('register', 'ADA:another password'), refuse('this name is taken'));
  assert.deepEqual(await use('password', 'ada:twelve: or more'), ada);
  for (const token of ['ada:another password', 'ada:', 'bob:twelve: or more']) {
    assert.deepEqual(await use('password', token), wrong);
  }
  assert.deepEqual(await use('register', 'bob:short'), refuse('a password has at least 12 characters'));
  assert.deepEqual(await use('register', 'no colon'), refuse('a name has 3 to 20 letters or digits'));
});

test('an account allows five attempts, and then one a minute', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.UTC(2030, 0) });
  const eve = await use('register', 'eve:the right password');
  const guess = async (times: number) => {
    for (let i = 0; i < times; i++) assert.deepEqual(await use('password', 'eve:a guess'), wrong);
  };
  await guess(4);
  assert.deepEqual(await use('password', 'eve:the right password'), eve);
  await guess(5);
  assert.deepEqual(await use('password', 'eve:the right password'), wrong);
  t.mock.timers.tick(60_000);
  assert.deepEqual(await use('password', 'eve:the right password'), eve);
});

test('two hashes run at once', async () => {
  const all = await Promise.all(['one', 'two', 'three'].map((n) => use('register', `${n}:a long password`)));
  assert.deepEqual(all.map((account) => (account as Account).name), ['one', 'two', undefined]);
  assert.deepEqual(all[2], refuse('the server is busy, try again'));
  assert.equal(((await use('register', 'three:a long password')) as Account).name, 'three');
});
