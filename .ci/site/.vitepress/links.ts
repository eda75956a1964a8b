// Checks the links of the built site. VitePress checks only links between pages, without their fragments.
import { readdirSync, readFileSync } from 'node:fs';
import { posix as path } from 'node:path';

/**
 * Throws unless every link within the site leads to a file, and its fragment to an element of that page. That covers
 * the HTML pages, their Markdown versions and llms.txt. Links to other sites are not requested.
 */
export function checkLinks(dir: string, base: string): void {
  const files = new Set(readdirSync(dir, { recursive: true, encoding: 'utf8' }));
  const texts = new Map<string, string>();
  for (const file of files) {
    if (/\.(html|md)$|^llms\.txt$/.test(file)) texts.set(file, readFileSync(path.join(dir, file), 'utf8'));
  }
  if (!texts.has('llms.txt')) throw new Error('the site has no llms.txt');

  const exists = ({ pathname, hash }: URL): boolean => {
    if (!pathname.startsWith(base)) return false;
    const file = decodeURIComponent(pathname.slice(base.length)).replace(/(?<=^|\/)$/, 'index.html');
    const html = texts.get(file.replace(/\.md$/, '.html')) ?? '';
    return files.has(file) && (hash === '' || html.includes(` id="${decodeURIComponent(hash.slice(1))}"`));
  };

  const broken: string[] = [];
  let checked = 0;
  for (const [file, text] of texts) {
    const page = new URL(base + file, 'https://site.invalid');
    const pattern = file.endsWith('.html') ? / (?:href|src)="([^"]+)"/g : /```[^]*?```|`[^`]*`|\]\(([^)\s]+)\)/g;
    for (const [, link] of text.matchAll(pattern)) {
      if (link === undefined) continue; // code
      const url = new URL(link, page);
      if (url.origin !== page.origin) continue;
      checked++;
      if (!exists(url)) broken.push(`${file}: ${link}`);
    }
  }
  if (broken.length > 0) throw new Error(`${broken.length} broken links:\n${broken.join('\n')}`);
  console.log(`checked ${checked} links in ${texts.size} files`);
}
