// Copies the manual into the site's source folder. The table of contents in README.md says which pages there are.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { posix as path } from 'node:path';

export const REPOSITORY = 'https://github.com/overtime-server/overtime';

/** One row of the README's table of contents. Its files are relative to the repository, and may have a fragment. */
export interface Part {
  title: string;
  links: { text: string; file: string }[];
}

/** Returns the table of contents of README.md. */
export function contents(root: string): Part[] {
  const table = /^## Manual\n([^]*?)^## /m.exec(readFileSync(path.join(root, 'README.md'), 'utf8'))?.[1] ?? '';
  const parts = [...table.matchAll(/^\| ([^|]+) \| (\[.*) \|$/gm)].map(([, title = '', cell = '']) => ({
    title,
    links: [...cell.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, text = '', file = '']) => ({ text, file })),
  }));
  if (parts.length === 0) throw new Error('README.md has no table of pages under "## Manual"');
  return parts;
}

/** Returns a page's name in the site: game/STATE.md is game/state.md, and game/README.md is game.md. */
export function siteName(file: string): string {
  if (file === 'README.md') return 'index.md';
  return file.replace(/^\.github\//, '').replace('/README.md', '.md').toLowerCase().replaceAll('_', '-');
}

/** Writes the README and all pages of its table to the folder out, which is emptied first. */
export function copyPages(root: string, out: string, parts: Part[]): void {
  const files = new Set(['README.md', ...parts.flatMap((part) => part.links.map((l) => l.file.replace(/#.*/, '')))]);
  rmSync(out, { recursive: true, force: true });

  // Pages and images are part of the site. Any other file is linked in the repository.
  const resolve = (page: string, link: string): string => {
    if (/^([a-z]+:|#)/.test(link)) return link;
    const [name = '', fragment = ''] = link.split(/(?=#)/);
    const file = path.join(path.dirname(page), name);
    const relative = (to: string): string => `./${path.relative(path.dirname(siteName(page)), to)}${fragment}`;
    if (!existsSync(path.join(root, file))) throw new Error(`${page} links to ${link}, which does not exist`);

    const target = [file, path.join(file, 'README.md')].find((f) => files.has(f));
    if (target) return relative(siteName(target));
    if (/\.(png|jpg|gif|svg|webp)$/.test(file)) {
      const image = file.replace(/^\.github\//, '');
      cpSync(path.join(root, file), path.join(out, image));
      cpSync(path.join(root, file), path.join(out, 'public', image)); // for the Markdown version of the page
      return relative(image);
    }
    return `${REPOSITORY}/${statSync(path.join(root, file)).isDirectory() ? 'tree' : 'blob'}/main/${file}${fragment}`;
  };

  for (const file of files) {
    const source = readFileSync(path.join(root, file), 'utf8');
    const text = source.replace(
      /```[^]*?```|`[^`]*`|(\]\(|<img src=")([^)"\s]+)/g, // code is matched only to skip it
      (match, before?: string, link?: string) => (link === undefined ? match : before + resolve(file, link)),
    );
    const name = path.join(out, siteName(file));
    mkdirSync(path.dirname(name), { recursive: true });
    const frontMatter = `source: ${JSON.stringify(file)}\ndescription: ${JSON.stringify(summary(source))}`;
    writeFileSync(name, `---\n${frontMatter}\n---\n\n${text}`, { flag: 'wx' }); // fails if two pages get one name
  }
}

/** Returns the first sentence of a page as plain text, for search engines and llms.txt. */
function summary(page: string): string {
  const paragraph = page.split('\n\n').find((p) => /^[\w`[*]/.test(p) && !p.startsWith('```')) ?? '';
  const text = paragraph.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1').replace(/[`*]/g, '').replaceAll('\n', ' ');
  return text.split(/(?<=\.) /)[0]?.replace(/:$/, '.') ?? '';
}
