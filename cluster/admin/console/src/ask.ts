// Asks before something is done, and why, and says what came of it.

import { call, Refusal } from './api.js';
import { byId, el, labelled, text } from './dom.js';

/** What the operator has answered. */
export interface Answer {
  /** What is in the question's field. */
  written: string;
  reason: string;
  /** Makes a call with the reason, which the server logs. */
  order: typeof call;
}

export interface Question {
  title: string;
  /** What will happen. */
  text: string;
  /** On the button that does it. */
  verb: string;
  /** It cannot be taken back. */
  final?: boolean;
  /** Something to write, with its label; "long" has room for some lines, and "max" is the server's limit. */
  field?: { label: string; hint: string; long?: boolean; max?: number };
  /** Further controls, which run reads itself. */
  controls?: HTMLElement[];
  /** The reason may not be left out. That holds for all changes to players' data and to worlds. */
  needsReason?: boolean;
  /** The player sees the reason too, which can then have only so many characters. */
  shownReason?: number;
  /** A reason to begin with. */
  reason?: string;
  /** Does it, and returns what to say then. An error is shown, and the question stays. */
  run: (answer: Answer) => Promise<string>;
}

/** How much of a reason the log takes, characters. */
const MAX_REASON = 500;

const dialog = byId<HTMLDialogElement>('ask');
const trouble = byId('ask-trouble');
const yes = byId<HTMLButtonElement>('ask-yes');
const no = byId<HTMLButtonElement>('ask-no');
const controls = byId('ask-controls');
let question: Question | undefined;
let input: HTMLInputElement | HTMLTextAreaElement | undefined;
let why = el('input');
let changed = (): void => {};

/** Calls a function after each change that has been made. */
export function afterChange(f: () => void): void {
  changed = f;
}

export function ask(q: Question): void {
  question = q;
  text(byId('ask-title'), q.title);
  text(byId('ask-text'), q.text);
  text(yes, q.verb);
  yes.className = q.final ? 'final' : 'main';
  yes.disabled = false;
  trouble.hidden = true;
  input = undefined;
  controls.replaceChildren(...(q.controls ?? []));
  if (q.field) {
    input = el(q.field.long ? 'textarea' : 'input');
    input.placeholder = q.field.hint;
    if (q.field.max) input.maxLength = q.field.max;
    controls.append(labelled(q.field.label, input));
  }
  const maxLength = q.shownReason ?? MAX_REASON;
  why = Object.assign(el('input'), { required: !!q.needsReason, maxLength, autocomplete: 'off' });
  why.value = q.reason ?? '';
  const use = q.shownReason ? 'shown to the player and logged' : 'for the log';
  controls.append(labelled(`Reason, ${use}${q.needsReason ? '' : ' (optional)'}`, why));
  dialog.showModal();
  const writes = q.field || q.needsReason || q.shownReason;
  (writes ? controls.querySelector<HTMLElement>('input, textarea, select')! : q.final ? no : yes).focus();
}

function answer(q: Question): Answer {
  const reason = why.value.trim();
  if (q.needsReason && reason === '') throw new SyntaxError('give a reason');
  const logged = reason === '' ? {} : { 'Overtime-Reason': encodeURIComponent(reason) };
  return {
    written: input?.value.trim() ?? '',
    reason,
    order: (method, path, body, headers) => call(method, path, body, { ...headers, ...logged }),
  };
}

byId('ask-form').addEventListener('submit', async (e) => {
  e.preventDefault();
  const q = question;
  if (!q || yes.disabled) return;
  const stillOpen = (): boolean => question === q && dialog.open;
  yes.disabled = true;
  trouble.hidden = true;
  try {
    const said = await q.run(answer(q));
    if (stillOpen()) dialog.close();
    say(said);
    changed();
  } catch (err) {
    const words = err instanceof Refusal || err instanceof SyntaxError ? sentence(err.message) : String(err);
    if (!stillOpen()) return say(words);
    text(trouble, words);
    trouble.hidden = false;
    dialog.scrollTop = dialog.scrollHeight; // to the error and the buttons
  } finally {
    if (question === q) yes.disabled = false;
  }
});
no.addEventListener('click', () => dialog.close());

/** The server's words as a sentence. */
export const sentence = (s: string): string => s.charAt(0).toUpperCase() + s.slice(1) + (/[.!?]$/.test(s) ? '' : '.');

/** How long a message stays, ms. */
const STAYS_MS = 8000;

/** Says something at the edge of the page for a while. */
export function say(s: string): void {
  const line = el('p', '', s);
  byId('said').append(line);
  setTimeout(() => line.remove(), STAYS_MS);
}
