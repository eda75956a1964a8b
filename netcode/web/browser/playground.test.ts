// One person plays a card game to its end in the playground of overtime dev. The game has no client.
import assert from 'node:assert/strict';
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { after, before } from 'node:test';
import type { Browser, Locator, Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { Project } from './project.js';
import { Server, until } from './rig.js';
import { launch } from './tab.js';

const project = new Project();
const problems: string[] = [];
let browser: Browser;
let page: Page;

before(async () => {
  copyFileSync(repo('netcode/web/browser/testdata/tricks.go'), path.join(project.dir, 'game.go'));
  rmSync(path.join(project.dir, 'game_test.go'));
  const key = path.join(project.dir, 'key'); // the playground needs none
  writeFileSync(key, 'the key of the admin API, which is long enough');
  project.develop('--admin-key-file', key);
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
  page.on('pageerror', (e) => problems.push(String(e)));
});

after(async () => {
  await browser?.close();
  await project.remove();
  assert.deepEqual(problems, []);
});

const card = (name: string) => page.getByRole('region', { name, exact: true });
const [first, second, spectator, server] = ['Player 1', 'Player 2', 'Spectator 1', 'Server'];
const press = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true }).click();
const read = async (within: Locator) => (await within.allTextContents()).join('\n').replaceAll('\u00a0', ' ');
const shows = (name: string, what: RegExp) =>
  until(`${what} at ${name}`, async () => {
    const text = await read(card(name));
    assert.match(text, what);
    return what.exec(text);
  }, 30_000);
const numberOf = async (name: string) => (await shows(name, /#(\d+)/))[1]!;
/** The cards in a seat's state, which must be marked as its secrets. */
const hand = (name: string) =>
  until(`the hand of ${name}`, async () => {
    const cards = [...(await read(card(name).locator('.tree .only'))).matchAll(/suit (\w+), rank (\d+)/g)];
    return cards.length > 0 && cards.map(([, suit, rank]) => ({ suit: suit!, rank: rank! }));
  });

async function play(name: string, c: { suit: string; rank: string }): Promise<void> {
  const form = card(name).getByRole('form', { name: 'play' });
  await form.getByLabel('suit').selectOption(c.suit);
  await form.getByLabel('rank').fill(c.rank);
  await press(form, 'play');
}

async function newMatch(fields: Record<string, number>): Promise<void> {
  const form = page.getByRole('form', { name: 'New match' });
  for (const [name, n] of Object.entries(fields)) await form.getByLabel(name, { exact: true }).fill(String(n));
  await press(form, 'New match');
}

test('the address that dev prints seats two players', async () => {
  await project.says('playing, ');
  await page.goto(/http:\S+\/_dev\/playground\S+/.exec(project.said)![0]);
  await shows(server, /2 of 12 seats/);
  await shows(second, /cards 3/);
});

test('settings pass through Def.Room and the game, which may refuse them', async () => {
  await newMatch({ cards: 4 });
  await page.getByRole('alert').getByText('rooms do not play with four cards').waitFor();
  await newMatch({ cards: 9 });
  await page.getByRole('alert').getByText('a hand has 1 to 5 cards').waitFor();
  await newMatch({ cards: 2, Bots: 1, Spectators: 1 });
  await shows(server, /3 of 12 seats are taken, including Bot 1/);
  await shows(spectator, /cards 2/);
  assert.equal(await numberOf(second), '2', 'the bot comes after the players');
});

test('each seat shows its own hand as a secret, and the server shows all', async () => {
  await press(card(first), 'deal');
  await shows(first, /deal +→ ok/);
  for (const name of [first, second]) {
    const cards = await until('two cards', async () => (await hand(name)).length === 2 && hand(name));
    for (const { suit, rank } of cards) await shows(server, new RegExp(`Suit ${suit}, Rank ${rank}\\b`));
  }
  await shows(spectator, /dealt {cards 2}/);
  assert.doesNotMatch((await card(spectator).locator('> :not(.controls)').allTextContents()).join(' '), /rank/);
  await until('no secrets', async () => (await card(spectator).locator('.only, .some').count()) === 0);
  assert.equal(await read(card(server).locator('.unsent')), 'Deck');
});

test('a refusal is shown, and so is a form that cannot be sent', async () => {
  await play(second, (await hand(second))[0]!);
  await shows(second, /refused: it is not your turn/);
  assert.equal(await read(card(second).getByRole('form', { name: 'play' }).locator('.failure')),
    'refused: it is not your turn');
  await play(second, { suit: 'Hearts', rank: 'ace' });
  await shows(second, /rank must be a number/);
});

test('a message for one seat is marked, and its text stays text', async () => {
  const form = card(first).getByRole('form', { name: 'whisper' });
  await form.getByLabel('to', { exact: true }).fill(await numberOf(second));
  await form.getByLabel('text').fill('<b>psst');
  await press(form, 'Add item');
  await form.getByLabel('cards.0.suit').selectOption('Spades');
  await press(form, 'whisper');
  await shows(server, /whisper {to \d, text "<b>psst", cards \[{suit Spades, rank 0}]} → Player 2/);
  assert.match(await read(card(second).locator('.log .only')), /^whisper.*psst[^\n]*$/);
  await shows(server, /dealt {cards 2} → every seat/);
});

test('input is tapped or held', async () => {
  const form = card(first).getByRole('form', { name: 'input' });
  const knocks = async () => Number((await shows(first, /knocks (\d+)/))[1]);
  await press(form, 'Tap knock');
  await until('a knock', async () => (await knocks()) === 1);
  await form.getByLabel('knock').check();
  await until('many', async () => (await knocks()) > 5);
  await form.getByLabel('knock').uncheck();
});

test('a seat drops and comes back, and a spectator leaves and comes back', async () => {
  const [number, cards] = [await numberOf(second), await hand(second)];
  await press(card(second), 'Drop');
  await shows(first, new RegExp(`number ${number}, online false`));
  await press(card(second), 'Come back');
  await shows(first, new RegExp(`number ${number}, online true`));
  assert.deepEqual(await hand(second), cards);
  await press(card(spectator), 'Leave');
  await press(card(spectator), 'Come back');
  await card(spectator).getByRole('button', { name: 'Drop' }).waitFor();
});

test('seats and entries survive a hot reload, which brings a new form, and a reload of the page', async () => {
  const cards = await hand(first);
  project.edit('game.go', 'structs.Command("deal"', 'structs.Command("again", (*Match).deal),\nstructs.Command("deal"');
  await project.says('reloaded, ');
  await press(card(first), 'again');
  await shows(first, /refused: the cards are dealt/);
  assert.equal(await card(first).getByLabel('text').inputValue(), '<b>psst');
  assert.deepEqual(await hand(first), cards);
  await page.reload();
  assert.deepEqual(await hand(first), cards);
});

test('a command waits while the match is paused, and the match is played to its end', async () => {
  await press(page, 'Pause');
  await shows(first, /the match is paused/);
  await play(first, (await hand(first))[0]!);
  await shows(first, /→ waiting/);
  await press(page, 'Resume');
  await shows(first, /→ {left 1}/);
  for (const name of [second, first]) { // the bot plays by itself
    await shows(name, new RegExp(`turn ${await numberOf(name)}`));
    await play(name, (await hand(name))[0]!);
  }
  for (const name of [first, second, spectator]) await shows(name, /result {winner 1}/);
  await shows(server, /ended: finished/);
});

test('the end of a round is not that of the match', async () => {
  await newMatch({ Players: 2, Bots: 0, Spectators: 0 });
  await shows(server, /2 of 12 seats/);
  await press(card(first), 'end');
  await shows(server, /between rounds/);
  await page.reload();
  await shows(server, /between rounds/);
  await shows(first, /#1/);
  await press(card(first), 'end');
  await shows(server, /Round 2/);
  await press(card(first), 'deal');
  await shows(server, /Turn 1/);
});

test('a message for all is no secret of a seat that it reaches late', async () => {
  await newMatch({ Players: 2 });
  await shows(server, /Round 1.*2 of 12 seats/);
  await shows(server, /tick [2-9]\d/); // the match is idle, so the seats count the ticks by themselves
  await card(second).getByLabel('Round trip').selectOption('800');
  await press(card(first), 'deal');
  await shows(second, /dealt/);
  await card(second).getByLabel('Round trip').selectOption('0');
  assert.match(await read(card(server).locator('.log')), /^dealt {cards \d} → every seat$/);
});

test('timers are listed, and skipped one by one', async () => {
  const skip = page.getByRole('button', { name: 'Skip to the next timer' });
  assert.ok(await skip.isDisabled());
  await press(card(first), 'later');
  await shows('Timers', /^3 timersKnock {"For":1} in 10 minKnock.* in (29|30) minKnock.* in 8 h$/);
  await skip.click();
  await shows('Timers', /^2 timersKnock {"For":1} in 19 minKnock.* in 8 h$/);
  await shows(first, /knocks 1/);
  await skip.click();
  await shows('Timers', /^1 timerKnock {"For":1} in 8 h$/);
  await skip.click();
  await shows(first, /knocks 3/);
  await card('Timers').waitFor({ state: 'hidden' });
});

test('each seat shows the teams that its roster names', async () => {
  await newMatch({ Players: 3, Teams: 2 });
  await shows(server, /"Player 3", team 1/);
  await shows(server, /"Player 2", team 2/);
  await until('the marks', async () => /"Player 3", team 1/.test(await read(card(first).locator('.some'))));
  assert.match(await read(card(second).locator('.only')), /"Player 2", team 2/);
  assert.doesNotMatch(await read(card(second)), /team 1/);
});

test('a full match has a seat for whoever comes after a leaver', async () => {
  await newMatch({ Players: 12, Bots: 0, Spectators: 0 });
  await shows(server, /12 of 12 seats/);
  await press(card('Player 12'), 'Leave');
  await shows(server, /11 of 12 seats/);
  await press(card('Player 12'), 'Come back');
  await shows('Player 12', /#13/);
  await card(first).getByText('Controls').click(); // so many seats begin folded
  await press(card(first), 'deal');
  assert.equal((await hand('Player 12')).length, 3);
  await press(page, 'Add a player');
  await shows('Player 13', /full/);
});

test('a player brings the options of the form through the door, and the server shows the listing', async () => {
  await newMatch({ Players: 1, Bots: 0, Spectators: 0, Lead: 7 });
  await shows(first, /points 7/);
  await shows(server, /listing {seated 1}/);
  const lead = page.getByRole('group', { name: 'Options' }).getByLabel('Lead');
  await lead.fill('10');
  await press(page, 'Add a player');
  await shows(second, /the door refuses: a lead has up to 9 points/);
  await lead.fill('3');
  await press(card(second), 'Come back');
  await shows(first, /points 3/);
  await shows(server, /listing {seated 2}/);
});

test('a production server has no playground', async () => {
  const production = await Server.start(0);
  try {
    for (const base of [production.url, production.admin]) {
      for (const route of ['playground', 'playground.js', 'playground/games', 'games', 'players']) {
        assert.equal((await fetch(`${base}/_dev/${route}`)).status, 404, `${base}/_dev/${route}`);
      }
    }
  } finally {
    await production.stop();
  }
});
