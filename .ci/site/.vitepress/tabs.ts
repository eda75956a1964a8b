// Shows an example in several languages as tabs. In the Markdown, which GitHub shows too, each language is a line such
// as "**C#** ([Lobby.cs](Lobby.cs)):" and a fenced block.
import type { MarkdownRenderer } from 'vitepress';

const EXAMPLE = /^\*\*([^*\n]+)\*\* \((\[.+\))\):\n\n```(\w+)\n((?:(?!```).*\n)*)```\n+/gm;
const GROUP = new RegExp(`(?:${EXAMPLE.source}){2,}`, 'gm');

/** Turns each run of labelled examples into a code group of VitePress, with the links to their files below it. */
export function languageTabs(md: MarkdownRenderer): void {
  md.core.ruler.after('normalize', 'language-tabs', (state) => {
    state.src = state.src.replace(GROUP, (group) => {
      const blocks = group.replace(EXAMPLE, '```$3 [$1]\n$4```\n\n');
      const links = [...group.matchAll(EXAMPLE)].map(([, , link]) => link);
      return `::: code-group\n\n${blocks}:::\n\n<small>${links.join(' · ')}</small>\n\n`;
    });
  });
}
