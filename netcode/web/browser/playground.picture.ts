// Takes the tutorial's picture of the playground, with the template turns. npm run picture, after make build.

import { repo } from '../test/repo.js';
import { Project } from './project.js';
import { launch } from './tab.js';

const project = new Project('--template', 'turns');
const browser = await launch();

try {
  project.develop();
  await project.says('playing, ');
  const page = await browser.newPage({ viewport: { width: 1100, height: 470 }, colorScheme: 'dark' });
  await page.goto(/http:\S+\/_dev\/playground\S+/.exec(project.said)![0]);
  const [first, second] = [1, 2].map((n) => page.getByRole('region', { name: `Player ${n}` }));
  await page.getByText('2 of 6 seats').waitFor();
  await second!.getByRole('button', { name: 'start' }).click();
  await first!.getByLabel('count').fill('2');
  await first!.getByLabel('face').fill('4');
  for (const outcome of ['ok', 'refused: it is not your turn']) {
    await first!.getByRole('button', { name: 'bid' }).click();
    await first!.getByText(outcome, { exact: true }).waitFor();
  }
  await page.getByRole('region', { name: 'Server' }).getByText('Face').waitFor();
  await page.getByRole('heading', { name: 'Playground' }).click();
  await page.screenshot({ path: repo('docs/start/playground.png') });
} finally {
  await browser.close();
  await project.remove();
}
