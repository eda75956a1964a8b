// The template party, from overtime new to a rematch: three phones on three nodes, through a kill and a second release.
// Then public rooms with passwords, and eight phones, upright and sideways, in several languages.
// It needs the npm registry. SCREENSHOTS=folder keeps pictures of it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { Network } from './network.js';
import { until } from './rig.js';
import { launch } from './tab.js';

const overtime = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const home = mkdtempSync(path.join(tmpdir(), 'overtime-party-'));
const game = path.join(home, 'mygame');
const run = (command: string, ...args: string[]) => execFileSync(command, args, { cwd: game, encoding: 'utf8' });
const read = (file: string) => readFileSync(path.join(game, file), 'utf8');
const release = (version: number) => path.join(home, `v${version}`);

/** More than the 4 KiB that most requests may have. */
const WORDS = Array.from({ length: 600 }, (_, i) => `secret${1000 + i}`);

const OWN_ROOM = 'Public, password, your own words';

const UPRIGHT = { width: 375, height: 667 };

const network = new Network();
const cluster = new Cluster(network, 0, overtime, release(1));
const problems: string[] = [];
let browser: Browser;
let ann: Page;
let bob: Page;
let cat: Page;

function edit(file: string, from: string, to: string): void {
  assert.ok(read(file).includes(from), `${file} has no ${from}`);
  writeFileSync(path.join(game, file), read(file).replace(from, to));
}

function build(version: number): void {
  run('npm', 'run', 'build');
  renameSync(path.join(game, 'dist'), release(version));
}

before(async () => {
  execFileSync(overtime, ['new', game, '--template', 'party', '--overtime', repo('.')], { stdio: 'ignore' });
  run('npm', 'install', '--ignore-scripts');
  const types = read('web/src/game.gen.ts');
  run('npm', 'test');
  // No phase may run out on a busy machine. The template's own tests have checked its timers.
  edit('logic/drawing.ts', 'chooseSeconds = 15', 'chooseSeconds = 900');
  edit('logic/drawing.ts', "'draw', m.options.seconds)", "'draw', 8 * m.options.seconds)");
  edit('logic/drawing.ts', 'revealSeconds = 5', 'revealSeconds = 1');
  edit('game.ts', 'pause: 60', 'pause: 900');
  build(1);
  assert.equal(read('web/src/game.gen.ts'), types, 'the types of the template are out of date');
  edit('game.ts', 'version: 1,', 'version: 2, loads: [1],');
  edit('logic/state.ts', "struct('Match', {", "struct('Match', { guesses: uint32.show('all'),");
  edit('logic/drawing.ts', "'has guessed it!'", '`has made guess ${++m.guesses} of the new release`');
  build(2);
  browser = await launch();
  await cluster.start();
});

after(async () => {
  await browser?.close();
  await cluster.stop();
  network.close();
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});

async function phone(url: string, name: string): Promise<Page> {
  const context = await browser.newContext({ viewport: UPRIGHT, hasTouch: true, reducedMotion: 'reduce' });
  context.setDefaultTimeout(60_000);
  context.on('weberror', (error) => problems.push(`${name}: ${String(error.error())}`));
  const page = await context.newPage();
  await page.goto(url);
  await page.getByLabel('Your name').fill(name);
  return page;
}

/** Checks that a page fits its screen. */
async function look(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder) await page.screenshot({ path: path.join(folder, `party-${name}.png`) });
  const { width, height } = page.viewportSize()!;
  const size = await page.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]);
  assert.deepEqual(size, [width, height], name);
}

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const shows = (page: Page, text: string | RegExp) => page.getByText(text).locator('visible=true').first().waitFor();
const allShow = (text: string | RegExp) => Promise.all([ann, bob, cat].map((page) => shows(page, text)));
const strokes = (page: Page) =>
  page.locator('.board polyline').evaluateAll((all) => all.map((line) => line.getAttribute('points')));
const linkAt = (node: number) => cluster.urls[node] + new URL(ann.url()).search;

async function say(page: Page, text: string): Promise<void> {
  await page.getByLabel('Chat').fill(text);
  await button(page, 'Send').tap();
}

async function choose(page: Page): Promise<string> {
  const choice = page.locator('.cover button').first();
  const word = (await choice.textContent())!;
  await choice.tap();
  await shows(page, 'Draw this');
  return word;
}

/** Draws a circle around a point, whose coordinates and radius are shares of the board's width. */
async function circle(page: Page, x: number, y: number, radius: number, halfway?: () => Promise<void>): Promise<void> {
  const box = (await page.locator('.board').boundingBox())!;
  for (let i = 0; i <= 24; i++) {
    const angle = (i * Math.PI) / 12;
    await page.mouse.move(box.x + box.width * (x + radius * Math.cos(angle)),
      box.y + box.width * (y + radius * Math.sin(angle)));
    if (i === 0) await page.mouse.down();
    if (i === 12) await halfway?.();
  }
  await page.mouse.up();
}

/** Waits until all have the same drawing, whose strokes are whole circles. */
const sameDrawing = (circles: number) => until('the same drawing', async () => {
  const [first, ...others] = await Promise.all([ann, bob, cat].map(strokes));
  assert.deepEqual(first!.map((points) => points!.split(' ').length), Array(circles).fill(2 * 26));
  for (const other of others) assert.deepEqual(other, first);
  return true;
});

/** Returns the address of the node that runs the room, as soon as it has a standby. */
const protectedOwner = () => until('a standby', async () => {
  const { matches } = (await (await fetch(`${cluster.admin}/v1/matches`)).json()) as
    { matches: { match_id: string; protected: boolean }[] };
  assert.ok(matches[0]!.protected);
  const route = await fetch(`${cluster.url}/v1/route?match=${matches[0]!.match_id}`);
  return ((await route.json()) as { url: string }).url;
});

test('the logic has fewer than 480 lines', () => {
  const logic = readdirSync(path.join(game, 'logic')).map((name) => `logic/${name}`);
  const lines = ['game.ts', ...logic].filter((name) => name.endsWith('.ts')).map(read).join('').split('\n').length;
  assert.ok(lines < 480, `${lines} lines`);
});

test('friends meet in a lobby by code and by link', async () => {
  ann = await phone(cluster.urls[0]!, 'Ann');
  await look(ann, 'home');
  await ann.getByText(OWN_ROOM).tap();
  await ann.getByLabel('Your own words').fill('one, two');
  await button(ann, 'Create a room').tap();
  await shows(ann, 'Give 10 to 1,000 words.');
  await ann.getByLabel('Your own words').fill(WORDS.join('\n'));
  await button(ann, 'Create a room').tap();
  const code = (await ann.locator('.invite .code').textContent())!;

  bob = await phone(cluster.urls[1]!, 'Robert');
  await bob.getByLabel('Room code').fill(code.toLowerCase());
  await button(bob, 'Join').tap();
  await ann.getByLabel('Players').getByText('Robert').waitFor();

  await button(ann, '1').tap();
  await bob.getByRole('button', { name: '1', exact: true, pressed: true }).waitFor();
  await button(ann, '120').tap();
  await bob.getByRole('button', { name: '120', pressed: true }).waitFor();
  assert.ok(await button(bob, '40').isDisabled());
  await say(bob, '<i>Hello!</i>');
  await shows(ann, '<i>Hello!</i>');
  await look(ann, 'lobby');
});

test('a kicked player and a locked-out one are told why', async () => {
  const dan = await phone(linkAt(2), 'Dan');
  await look(dan, 'invited');
  await button(dan, 'Join the room').tap();
  ann.once('dialog', (dialog) => void dialog.accept());
  await ann.getByRole('listitem').filter({ hasText: 'Dan' }).getByText('Remove', { exact: true }).tap();
  await shows(dan, 'The host has removed you');
  await look(dan, 'kicked');
  await dan.close();

  await button(ann, 'Locked').tap();
  await bob.getByRole('button', { name: 'Locked', pressed: true }).waitFor();
  bob.once('dialog', (dialog) => void dialog.accept('<b>Bob')); // a lock does not hinder those who have a seat
  await button(bob, 'Rename').tap();
  await ann.getByLabel('Players').getByText('<b>Bob').waitFor();
  cat = await phone(linkAt(2), 'Cat');
  await button(cat, 'Join the room').tap();
  await cat.getByRole('alert').getByText('The host has locked this room.').waitFor();
  await look(cat, 'locked');
  await button(ann, 'Open').tap();
  await bob.getByRole('button', { name: 'Open', pressed: true }).waitFor();
});

test('a latecomer finds the drawing, and a kill loses no part of a stroke', async () => {
  await button(ann, 'Start the game').tap();
  await shows(bob, 'Ann is choosing');
  await Promise.all([look(ann, 'choose'), look(bob, 'wait')]);
  const word = await choose(ann);
  assert.ok(WORDS.includes(word));
  await circle(ann, 0.5, 0.4, 0.3);
  await button(cat, 'Join the room').tap();
  await shows(cat, 'Hello!');
  await sameDrawing(1);

  const owner = await protectedOwner();
  await button(ann, 'blue').tap();
  await circle(ann, 0.38, 0.32, 0.07, () => cluster.kill(owner));
  await circle(ann, 0.62, 0.32, 0.07);
  await sameDrawing(3);
  await button(ann, 'Undo').tap();
  await sameDrawing(2);

  await say(bob, word);
  await say(bob, `${word} was easy`);
  await shows(ann, `${word} was easy`);
  await say(cat, 'a face?');
  await allShow('a face?');
  assert.ok(!(await cat.content()).includes(word));
  await Promise.all([look(ann, 'draw'), look(cat, 'guess')]);
  await cluster.start();
  await say(cat, word);
  await allShow(`The word was “${word}”.`);
  await look(cat, 'reveal');
});

test('a second release continues the turn, and a reload finds it as it is', async () => {
  const word = await choose(bob);
  await circle(bob, 0.5, 0.4, 0.2);
  await cluster.deploy(overtime, release(2));
  await allShow('Load the new version');
  await circle(bob, 0.5, 0.4, 0.1); // the old page plays on
  await sameDrawing(2);
  const scores = await cat.getByLabel('Scores').innerText();
  for (const page of [bob, cat]) {
    await Promise.all([page.waitForEvent('load'), button(page, 'Load the new version').tap()]);
    await shows(page, 'a face?');
    assert.equal(await button(page, 'Load the new version').count(), 0);
  }
  await sameDrawing(2);
  await shows(cat, '<b>Bob draws');
  assert.equal(await bob.locator('.word').textContent(), word);
  assert.match((await cat.locator('.word').textContent())!, /^(.*_){8}/);
  assert.equal(await cat.getByLabel('Scores').innerText(), scores);
  for (const page of [ann, cat]) await say(page, word);
  await allShow('has made guess 2 of the new release');
});

test('the podium leads to a rematch, which keeps the settings', async () => {
  const word = await choose(cat);
  await button(cat, /^Room /).tap();
  await look(cat, 'menu');
  await button(cat, 'Back to the game').tap();
  for (const page of [ann, bob]) await say(page, word);
  await allShow('0 of 3');
  const podium = await bob.locator('.podium').innerText();
  await bob.reload();
  assert.equal(await bob.locator('.podium').innerText(), podium);
  await say(bob, 'Well played');
  await allShow('Well played');
  await look(ann, 'podium');

  for (const page of [ann, bob, cat]) await button(page, /^Play again/).tap();
  await cat.getByRole('button', { name: '120', pressed: true }).waitFor();
  await allShow('1 win');
  await look(bob, 'rematch');
  await button(ann, 'Start the game').tap();
  assert.ok(WORDS.includes(await choose(ann)));
  assert.deepEqual(problems, []);
  for (const page of [ann, bob, cat]) await page.context().close();
});

const listed = (page: Page, host: string) => page.getByRole('dialog').getByRole('listitem').filter({ hasText: host });
const colorOf = (page: Page, name: string) =>
  page.locator('.people li').filter({ hasText: name }).locator('path').first().getAttribute('fill');

async function publicRoom(node: number, name: string, password: string): Promise<Page> {
  const page = await phone(cluster.urls[node]!, name);
  await page.getByText(OWN_ROOM).tap();
  await page.getByLabel('List it as a public room').check();
  await page.getByLabel('Your password').fill(password);
  await button(page, 'Create a room').tap();
  await page.locator('.invite .code').waitFor();
  return page;
}

test('strangers find public rooms by their phase, bring a color, and need the password', async () => {
  const [password, purple, red] = ['open sesame', '#a98fff', '#ff7a6b'];
  const eve = await phone(cluster.urls[2]!, 'Eve');
  await eve.setViewportSize({ width: 390, height: 664 });
  const seen: string[] = []; // all that Eve's page is sent over HTTP, and its addresses
  eve.on('response', (r) => void r.text().then((text) => seen.push(r.url(), text), () => {}));
  await button(eve, 'purple').tap();
  await look(eve, 'color');
  await button(eve, 'Find a public room').tap();
  await shows(eve, 'There are none at the moment.');

  const [fay, gus] = [await publicRoom(0, 'Fay', ''), await publicRoom(1, 'Gus', password)];
  await listed(eve, 'Fay').filter({ hasText: 'Waiting1/10', hasNotText: 'Password' }).waitFor();
  await listed(eve, 'Gus').filter({ hasText: 'PasswordWaiting1/10' }).waitFor();
  const hal = await phone(cluster.urls[0]!, 'Hal');
  await button(hal, 'Find a public room').tap();
  await listed(hal, 'Fay').getByRole('button').tap();
  await button(fay, 'Start the game').tap();
  await listed(eve, 'Fay').filter({ hasText: 'Playing2/10' }).waitFor();
  await look(eve, 'public');
  await eve.getByLabel('Only those that have not started').check();
  await listed(eve, 'Gus').waitFor();
  assert.equal(await listed(eve, 'Fay').count(), 0);

  await listed(eve, 'Gus').getByRole('button').tap();
  await eve.getByLabel('Room password').fill('guess');
  await button(eve, 'Join').tap();
  await shows(eve, 'This room needs the right password.');
  await look(eve, 'password');
  await eve.getByLabel('Room password').fill(password);
  await eve.getByLabel('Room password').press('Enter');
  assert.deepEqual([await colorOf(gus, 'Eve'), await colorOf(eve, 'Gus')], [purple, red]);
  const stored = await eve.evaluate(() => JSON.stringify([location.href, { ...localStorage }, { ...sessionStorage }]));
  assert.doesNotMatch([stored, ...seen].join(), /sesame/);
  await eve.reload(); // a seat needs no password
  assert.equal(await colorOf(eve, 'Eve'), purple);

  const ida = await phone(gus.url(), 'Ida'); // an invite link does
  await button(ida, 'purple').tap();
  await button(ida, 'Join the room').tap();
  await ida.getByLabel('Room password').fill(password);
  await look(ida, 'invited-password');
  await button(ida, 'Join the room').tap();
  assert.ok(![purple, red].includes((await colorOf(gus, 'Ida'))!), 'a color that is taken is replaced');
  assert.deepEqual(problems, []);
  for (const page of [eve, fay, gus, hal, ida]) await page.context().close();
});

const NAMES = ['Sam', 'Sam', 'Alexandra Müller', 'さくら', 'محمد', 'สมศักดิ์', 'प्रियंका', 'Nguyễn 🦊'];
const SHOWN = ['Sam', 'Sam 2', ...NAMES.slice(2)];
/** Each word, with a guess that is another word. */
const PAIRS = new Map([
  ['かぎ', 'かき'], ['ปูม้า', 'ปีม้า'], ['तितली', 'तितला'], ['con cá', 'con ca'], ['سيارة إسعاف', 'سيارة اسعاف'],
  ['kırmızı', 'kirmizi'], ['Brücke', 'Brucke'], ['고양이', '고향이'], ['大熊猫', '小熊猫'], ['🍕🍔', '🍕🍟'],
]);
const SCREENS = {
  upright: UPRIGHT,
  short: { width: 375, height: 553 }, // with the bars of a browser
  keyboard: { width: 375, height: 360 },
  sideways: { width: 667, height: 375 },
  wide: { width: 844, height: 340 },
  low: { width: 750, height: 342 },
  desktop: { width: 1280, height: 720 },
};
const eight: Page[] = [];

/** Looks at a page on several screens. On each, the scores must be in view, and none cut off. */
async function lookAround(page: Page, name: string, check?: (screen: string) => Promise<void>): Promise<void> {
  for (const [screen, size] of Object.entries(SCREENS)) {
    if (screen === 'keyboard' && name !== 'guess') continue;
    await page.setViewportSize(size);
    await page.waitForFunction((height) => document.body.offsetHeight === height, size.height);
    await look(page, `eight-${name}-${screen}`);
    const hidden = await page.locator('.scores li, .podium p').evaluateAll((all) => all.filter((item) => {
      const { left, right, top, bottom } = item.getBoundingClientRect();
      const inView = (y: number) => item.contains(document.elementFromPoint((left + right) / 2, y));
      return !inView(top + 2) || !inView(bottom - 2) || item.scrollWidth > item.clientWidth;
    }).map((item) => item.textContent));
    assert.deepEqual(hidden, [], `${name}, ${screen}`);
    const chat = (await page.getByRole('log').boundingBox())!;
    if (size.width >= 560) assert.ok(chat.height >= 40, `${name}, ${screen}: the chat has ${chat.height} px`);
    await check?.(screen);
  }
  await page.setViewportSize(UPRIGHT);
}

const ownScore = async (page: Page) => Number(await page.locator('.scores [aria-current=true] b').textContent());

/** Answers the question of the button Leave. */
async function leave(page: Page, answer: 'accept' | 'dismiss'): Promise<void> {
  await button(page, /^Room /).tap();
  const asked = page.waitForEvent('dialog').then((dialog) => dialog[answer]());
  await Promise.all([asked, button(page, 'Leave').tap()]);
}

test('eight players can be told apart, and quick taps on the settings all count', async () => {
  const host = await phone(cluster.url, NAMES[0]!);
  await host.getByText(OWN_ROOM).tap();
  const list = [...PAIRS.keys()].map((word, i) => word + '，、،\t;；\n,؛\n'[i]).join('');
  await host.getByLabel('Your own words').fill(list);
  await host.getByLabel('Your name').press('Enter');
  const code = (await host.locator('.invite .code').textContent())!;
  eight.push(host);
  for (const name of NAMES.slice(1)) {
    const page = await phone(cluster.url, name);
    await page.getByLabel('Room code').fill(code);
    await page.getByLabel('Your name').press('Enter'); // with a code, that joins
    assert.equal(await page.locator('.invite .code').textContent(), code);
    eight.push(page);
  }
  await shows(host, NAMES.at(-1)!);
  assert.deepEqual(await host.locator('.people bdi').allTextContents(), SHOWN);
  assert.equal(await eight[1]!.locator('.people li:has(.you) bdi').textContent(), 'Sam 2');

  network.delayMs = 400;
  await host.evaluate(async () => {
    for (const text of ['1', '120']) {
      [...document.querySelectorAll('button')].find((b) => b.textContent === text)!.click();
      await new Promise((done) => setTimeout(done, 100));
    }
  });
  await eight[1]!.getByRole('button', { name: '120', pressed: true }).waitFor();
  network.delayMs = 0;
  assert.equal(await button(eight[1]!, '1').getAttribute('aria-pressed'), 'true');
  await lookAround(host, 'lobby');
});

test('a word that is being composed is sent whole, and only when it is done', async () => {
  const page = eight[3]!;
  const keyboard = await page.context().newCDPSession(page);
  const compose = (text: string) =>
    keyboard.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length });
  const field = page.getByLabel('Chat');
  await field.focus();
  await compose('こんばん');
  await keyboard.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key: 'Enter', windowsVirtualKeyCode: 229 });
  await keyboard.send('Input.insertText', { text: '今晩' });
  await compose('は');
  await button(page, 'Send').tap();
  await shows(eight[0]!, '今晩は');
  assert.deepEqual(await page.locator('.chat .say span').allTextContents(), ['今晩は']);
  assert.equal(await field.inputValue(), '');
  assert.ok(await field.evaluate((input) => input === document.activeElement));
});

test('all see all scores, upright and sideways, and only the right word wins', async () => {
  const [host, second] = eight as [Page, Page];
  await button(host, 'Start the game').tap();
  await lookAround(host, 'choose');
  const word = await choose(host);
  await circle(host, 0.5, 0.4, 0.3);
  await say(eight[4]!, 'هل هي شمس؟');
  await say(second, PAIRS.get(word)!);
  await shows(second, 'is close!');
  assert.equal(await ownScore(second), 0);
  for (const page of eight.slice(1, 4)) await say(page, word);
  await until('the points', async () => (await ownScore(second)) > 0);
  const roomy = (page: Page) => async (screen: string) => {
    const { width } = (await page.locator('.board').boundingBox())!;
    assert.ok(width >= (['short', 'keyboard'].includes(screen) ? 240 : 340), `${screen}: the board has ${width} px`);
  };
  await lookAround(host, 'draw', roomy(host));
  await lookAround(eight[5]!, 'guess', roomy(eight[5]!));
  assert.deepEqual(await host.locator('.scores bdi').allTextContents(), SHOWN);
  for (const page of eight.slice(4)) await say(page, word);
  await shows(second, 'Your turn!');
});

test('a closed tab, a replaced one and one that has given up lead back to the seat', async () => {
  const points = await ownScore(eight[2]!);
  const context = eight[2]!.context();
  await eight[2]!.close();
  const comeBack = async () => {
    const tab = await context.newPage();
    await tab.goto(cluster.url);
    await button(tab, /^Back to room /).waitFor();
    await look(tab, 'closed');
    await button(tab, /^Back to room /).tap();
    assert.equal(await ownScore(tab), points);
    return tab;
  };
  const page = (eight[2] = await comeBack());
  const other = await comeBack();
  await shows(page, 'You are playing in another tab.');
  await button(page, 'Back to the game').tap();
  await shows(other, 'You are playing in another tab.');
  await other.close();

  network.away();
  await shows(page, 'is not responding');
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 300_000;
  });
  await button(page, 'Back to the game').waitFor();
  await look(page, 'given-up');
  network.back();
  await button(page, 'Back to the game').tap();
  assert.equal(await ownScore(page), points);

  await leave(page, 'dismiss');
  await button(page, 'Back to the game').tap();
  await until('everybody', async () => (await page.locator('.scores .away').count()) === 0);
  assert.equal(await ownScore(page), points);
});

test('the podium shows all eight, and keeps its winner', async () => {
  for (const drawer of eight.slice(1)) {
    const word = await choose(drawer);
    for (const page of eight) if (page !== drawer) await say(page, word);
  }
  await shows(eight[0]!, 'Play again');
  const names = await eight[0]!.locator('.podium bdi').allTextContents();
  const [first, second] = names.map((name) => eight[SHOWN.indexOf(name)]) as [Page, Page];
  await lookAround(second, 'podium');
  const verdict = await second.locator('h1').textContent();
  await leave(first, 'accept');
  await shows(second, '0 of 7');
  assert.equal(await second.locator('h1').textContent(), verdict);
  assert.deepEqual(await second.locator('.podium bdi').allTextContents(), names);
  await button(first, 'Create a room').waitFor();
  assert.deepEqual(problems, []);
});
