// The prompt of a ready check.

import type { ReadyCheck } from '../index.js';

/** Asks whether the player accepts a match. The prompt closes with their answer, or when the check is over. */
export function askReady(check: ReadyCheck, over: AbortSignal): Promise<boolean> {
  const dialog = document.getElementById('ready') as HTMLDialogElement;
  dialog.showModal();
  dialog.focus(); // not a button: the player may be firing with the space bar
  dialog.querySelector('i')!.animate({ width: ['100%', '0'] }, { duration: check.leftMs, fill: 'forwards' });
  return new Promise((resolve) => {
    const answer = (accepted: boolean) => () => {
      dialog.close();
      resolve(accepted);
    };
    document.getElementById('accept')!.addEventListener('click', answer(true), { signal: over });
    document.getElementById('decline')!.addEventListener('click', answer(false), { signal: over });
    dialog.addEventListener('cancel', answer(false), { signal: over });
    over.addEventListener('abort', answer(false));
  });
}
