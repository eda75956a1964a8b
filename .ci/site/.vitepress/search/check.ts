// Checks that the built site's search answers everyday questions.
import { readdirSync, readFileSync } from 'node:fs';
import { posix as path } from 'node:path';
import Search from './rank';

/** Returns the text of a script of the site in dir, by the start of its name. */
function chunk(dir: string, name: string): string {
  const chunks = path.join(dir, 'assets/chunks');
  const file = readdirSync(chunks).find((f) => f.startsWith(name));
  if (file === undefined) throw new Error(`${chunks} has no ${name}`);
  return readFileSync(path.join(chunks, file), 'utf8');
}

/** Loads the index of the site in dir, as the browser does. */
export async function builtSearch(dir: string): Promise<Search> {
  const script = `data:text/javascript,${encodeURIComponent(chunk(dir, '@localSearchIndexroot'))}`;
  const index: { default: string } = await import(script);
  return Search.loadJSON(index.default);
}

/** Throws unless, for nine in ten questions of the file, the first hit is on a page that answers it. */
export async function checkSearch(dir: string, file: string): Promise<void> {
  // Minifying keeps the names of methods.
  if (!chunk(dir, 'VPLocalSearchBox').includes('this.understand(')) throw new Error('the search box lacks rank.ts');

  const search = await builtSearch(dir);
  const sources = search.sources();
  const lines = readFileSync(file, 'utf8').split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  const misses = lines.flatMap((line) => {
    const [question = '', answers = ''] = line.split(' | ');
    const pages = answers.split(' ');
    const unknown = pages.find((page) => !sources.has(page));
    if (unknown !== undefined) throw new Error(`${file}: "${unknown}" is not a page of the manual: ${line}`);
    const found: string = search.search(question)[0]?.source ?? 'nothing';
    return pages.includes(found) ? [] : [`"${question}" finds ${found}, not ${pages.join(' or ')}`];
  });
  const answered = lines.length - misses.length;
  const summary = `the first hit answers ${answered} of ${lines.length} questions`;
  if (answered === 0 || answered * 10 < lines.length * 9) {
    throw new Error(`${summary}, fewer than nine in ten:\n${misses.join('\n')}`);
  }
  console.log(summary);
}
