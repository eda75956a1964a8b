// Keeps all tabs at the language that the reader has chosen last, also on the pages that they go to.
import { inBrowser, onContentUpdated } from 'vitepress';

let chosen: string | null | undefined;

function showChosen(): void {
  for (const group of document.querySelectorAll('.vp-code-group')) {
    const index = [...group.querySelectorAll('label')].findIndex((label) => label.textContent === chosen);
    const tab = group.querySelectorAll('input')[index];
    if (!tab) continue;
    tab.checked = true;
    group.querySelectorAll('.blocks > *').forEach((block, i) => block.classList.toggle('active', i === index));
  }
}

function choose({ target }: Event): void {
  const label = target instanceof HTMLInputElement && target.matches('.vp-code-group input') && target.labels?.[0];
  if (!label) return;
  const { top } = label.getBoundingClientRect();
  chosen = label.textContent;
  showChosen();
  scrollBy(0, label.getBoundingClientRect().top - top); // the examples above it have changed their heights
}

/** Call it from the theme's setup. */
export function keepLanguage(): void {
  if (inBrowser) addEventListener('change', choose);
  onContentUpdated(showChosen);
}
