// What an operator can do for a player. Each asks first, and for a reason.

import { type Refunds, refunded } from './actions.js';
import { type Ban, call, type Grant, type GrantKind, type Player, playerPath, Refusal, request } from './api.js';
import { ask, say, sentence } from './ask.js';
import { el, labelled, text } from './dom.js';
import { Editor } from './fields.js';
import { at, differences, type Json, merge, parse, stringify } from './json.js';

export const nameOf = (p: Player): string => p.name || p.player_id;

/** Gets a player, with the data of their grants. */
export async function getPlayer(id: string): Promise<Player> {
  const answer = await request('GET', playerPath(id));
  const p = JSON.parse(answer) as Player;
  const exact = (p.grants ?? p.delivered_grants) && parse(answer);
  for (const list of ['grants', 'delivered_grants'] as const) {
    p[list]?.forEach((g, i) => (g.data = at(exact, list, i, 'data')));
  }
  return p;
}

export async function getGrantKinds(): Promise<GrantKind[]> {
  const answer = await request('GET', 'v1/grant-kinds');
  const exact = parse(answer);
  const { kinds } = JSON.parse(answer) as { kinds: GrantKind[] };
  return kinds.map((k, i) => ({ ...k, example: at(exact, 'kinds', i, 'example') }));
}

/** Decodes one of Player.saves; undefined if it is not JSON. */
export function decodeSave(base64: string): Json | undefined {
  try {
    const bytes = Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
    return parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}

/** The lengths of a ban, in days. */
const BANS = { 'Until it is lifted': 0, 'One day': 1, 'One week': 7, '30 days': 30 };

export function describeBan(b: Ban): string {
  const length = b.expires ? `until ${new Date(b.expires).toLocaleString()}` : 'permanently';
  return `Banned ${length}${b.reason ? `: ${b.reason}` : ''}`;
}

/** The ban that a player has now, in words, or "". */
async function currentBan(id: string): Promise<string> {
  const { ban } = await call<Player>('GET', playerPath(id));
  return ban ? describeBan(ban) : '';
}

/** Bans a player, and first shows the ban that this replaces. The reason is a suggestion, which can be changed. */
export function banPlayer(id: string, who: string, reason = ''): void {
  currentBan(id).then((ban) => askForBan(id, who, reason, ban), (err: Error) => say(sentence(err.message)));
}

function askForBan(id: string, who: string, reason: string, shown: string): void {
  const length = el('select', '', ...Object.entries(BANS).map(([label, days]) => new Option(label, String(days))));
  const existing = Object.assign(el('p', 'bad', shown), { hidden: !shown });
  ask({
    title: shown ? `Replace the ban of ${who}?` : `Ban ${who}?`,
    text: shown ? 'They have a ban already. The new one takes its place, even if it is shorter.'
      : 'Their sessions end on all nodes, and they stay out while the ban lasts.',
    controls: [existing, labelled('Duration', length)],
    verb: shown ? 'Replace the ban' : 'Ban',
    needsReason: true,
    shownReason: 200,
    reason,
    run: async (a) => {
      const now = await currentBan(id);
      if (now && now !== existing.textContent) {
        text(existing, now);
        existing.hidden = false;
        throw new Refusal('conflict', 'somebody has just given them the ban above; confirm again to replace it');
      }
      const seconds = Number(length.value) * 86_400;
      await a.order('POST', `${playerPath(id)}/ban`, { reason: a.reason, ...(seconds > 0 && { seconds }) });
      return `${who} is banned.`;
    },
  });
}

export function unbanPlayer(id: string, who: string): void {
  ask({
    title: `Lift the ban of ${who}?`,
    text: 'They can play again at once.',
    verb: 'Lift the ban',
    needsReason: true,
    run: ({ order }) => order('DELETE', `${playerPath(id)}/ban`).then(() => `${who} may play again.`),
  });
}

export function annulPlayer(p: Player): void {
  ask({
    title: `Annul the matches of ${nameOf(p)}?`,
    text: 'In their rounds of the last 14 days, the opponents get back the rating that they have lost, and their own ' +
      'team gives back what it has gained. No round is refunded twice.',
    verb: 'Annul the matches',
    final: true,
    needsReason: true,
    run: async ({ order }) => refunded(await order<Refunds>('POST', `${playerPath(p.player_id)}/annul`)),
  });
}

/** Makes the form of a kind of grant, with a menu for each enum. */
function grantEditor({ example = new Map(), choices = {} }: GrantKind): Editor {
  const inside = (path: string, key: string): string =>
    (Object.keys(choices).some((p) => p.startsWith(`${path}[]`)) ? `${path}[]` : `${path}.${key}`);
  /** In an example, an enum is empty for its first value. */
  const spelledOut = (value: Json, path: string): Json => {
    if (value instanceof Map) return new Map([...value].map(([key, x]) => [key, spelledOut(x, inside(path, key))]));
    if (Array.isArray(value)) return value.map((x) => spelledOut(x, `${path}[]`));
    return value === '' ? choices[path]?.[0] ?? '' : value;
  };
  return new Editor(spelledOut(example, ''), {
    choices: (keys) => choices[keys.reduce(inside, '')]?.map((value) => [value, value]),
    item: () => undefined,
  });
}

export function sendGrant(p: Player, kinds: readonly GrantKind[]): void {
  // One key for all tries: a grant whose response got lost is not given again. randomUUID would need HTTPS.
  const key = `console-${crypto.getRandomValues(new Uint32Array(4)).join('-')}`;
  const select = el('select', '', ...kinds.map((k) => el('option', '', k.kind)));
  const editors = kinds.map(grantEditor);
  const goes = el('small');
  const choose = (): void => {
    editors.forEach((e, i) => (e.el.hidden = i !== select.selectedIndex));
    text(goes, `Accepted in: ${kinds[select.selectedIndex]!.games.join(', ')}`);
  };
  select.addEventListener('change', choose);
  choose();
  ask({
    title: `Send a grant to ${nameOf(p)}`,
    text: 'It takes effect once: now if they are playing, and otherwise when they return. While the game refuses ' +
      'it, it waits.',
    verb: 'Send the grant',
    controls: [el('div', '', labelled('Kind', select), goes), ...editors.map((e) => e.el)],
    needsReason: true,
    run: async ({ order }) => {
      const { kind } = kinds[select.selectedIndex]!;
      const body = new Map<string, Json>([['kind', kind], ['data', editors[select.selectedIndex]!.read()]]);
      try {
        await order('POST', `${playerPath(p.player_id)}/grants`, stringify(body), { 'Idempotency-Key': key });
      } catch (e) {
        if (!(e instanceof Refusal) || e.kind !== 'key-reused') throw e;
        throw new Refusal(e.kind, 'an earlier try did send a grant, with the values that it had then');
      }
      return `The grant ${kind} was sent to ${nameOf(p)}.`;
    },
  });
}

export function cancelGrant(p: Player, g: Grant): void {
  ask({
    title: `Cancel the grant ${g.kind}?`,
    text: `${nameOf(p)} will not get it, and its sender gets nothing back.`,
    verb: 'Cancel the grant',
    final: true,
    needsReason: true,
    run: async ({ order }) => {
      await order('DELETE', `${playerPath(p.player_id)}/grants/${g.grant_id}`);
      return `The grant ${g.kind} was cancelled.`;
    },
  });
}

/** How many differences a conflict lists. */
const LISTED = 8;

function listDifferences(from: Json | undefined, to: Json | undefined): string[] {
  const lines = differences(from, to);
  if (lines.length > LISTED) lines.splice(LISTED, Infinity, `and ${lines.length - LISTED} more`);
  return lines;
}

export function correctSave(p: Player, name: string): void {
  let base = decodeSave(p.saves[name]!);
  let revision = p.save_records[name]!.revision;
  const editor = new Editor(base ?? null);
  const evict = Object.assign(el('input'), { type: 'checkbox' });
  const seated = el('label', 'check', evict, 'Evict the player first: they leave the matches that have this save');
  seated.hidden = p.matches.length === 0;

  /** Puts the operator's edits on top of the save as it is now, and lists both sides' changes. */
  async function catchUp(): Promise<Refusal> {
    const now = await getPlayer(p.player_id);
    const theirs = decodeSave(now.saves[name] ?? '');
    if (theirs === undefined) return new Refusal('save-changed', 'the save is gone, or is no longer JSON');
    const merged = merge(base, editor.read(), theirs) ?? null;
    const lines = ['Nothing was written, because the save has changed:', ...listDifferences(base, theirs),
      'Your edits would make these changes to the new save:', ...listDifferences(theirs, merged),
      'Check the fields, and confirm again.'];
    editor.show(merged);
    base = theirs;
    revision = now.save_records[name]?.revision ?? revision;
    return new Refusal('save-changed', lines.join('\n'));
  }

  ask({
    title: `Correct the save ${name} of ${nameOf(p)}`,
    text: 'This replaces the save. To give something, prefer a grant, which works while they play.',
    verb: 'Replace the save',
    controls: [editor.el, seated],
    needsReason: true,
    run: async ({ order }) => {
      const body = new Map<string, Json>([['json', editor.read()], ['revision', revision], ['evict', evict.checked]]);
      try {
        await order('POST', `${playerPath(p.player_id)}/saves/${encodeURIComponent(name)}`, stringify(body));
      } catch (e) {
        const kind = e instanceof Refusal && e.kind;
        if (kind === 'save-held') seated.hidden = false;
        throw kind === 'save-changed' ? await catchUp() : e;
      }
      return `The save of ${nameOf(p)} was corrected.`;
    },
  });
}
