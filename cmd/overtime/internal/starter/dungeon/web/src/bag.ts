// The dialog with the player's items, which at the shop also has the stock.

import { byId, element } from './dom';
import { paintSprite } from './sprites';
import { bagSize, type Item, type Offer, type Sheet } from './town.gen';

const materials = [
  ['Rusty', '#b07850'], ['Iron', '#a9a7bd'], ['Steel', '#cfe6ff'],
  ['Golden', '#ffd257'], ['Runic', '#7df2ff'], ['Dragon', '#ff5d73'],
] as const;

export const itemName = ({ slot, tier }: Item): string => (slot ? `${materials[tier - 1]?.[0]} ${slot}` : 'Potion');
export const itemColor = ({ tier }: Item): string => materials[tier - 1]?.[1] ?? '';

function effect({ slot, tier }: Item): string {
  return slot === 'sword' ? `+${tier} damage` : slot === 'armor' ? `+${4 * tier} health` : 'heals';
}

/** What the player can do with an item where they stand. */
export interface Action {
  readonly text: string;
  readonly disabled?: boolean;
  /** It shows its own errors. */
  readonly run: () => Promise<unknown>;
}

/** The second half of a double click must not hit the button that has just appeared under the pointer. */
async function press(click: MouseEvent, { run }: Action): Promise<void> {
  if (click.detail > 1) return;
  const goods = byId('goods');
  goods.inert = true; // not every browser counts taps
  await Promise.all([run(), new Promise((done) => setTimeout(done, 400))]);
  goods.inert = false;
}

function row(item: Item, note: string, actions: Action[]): HTMLElement {
  const buttons = actions.map((action) =>
    element('button', { onclick: (click) => press(click, action), disabled: action.disabled ?? false }, action.text));
  const text = element('span', {}, `${itemName(item)} `, element('small', {}, effect(item) + note));
  return element('li', {}, paintSprite(item.slot || 'potion', itemColor(item)), text, element('div', {}, ...buttons));
}

export function showBag(sheet: Sheet, actions: (item: Item) => Action[] = () => []): void {
  const inUse = (item: Item): boolean =>
    item === sheet.bag.filter(({ slot }) => slot === item.slot).sort((a, b) => b.tier - a.tier)[0];
  byId('gold').textContent = `${sheet.gold} gold`;
  byId('potions').textContent = `Heal ×${sheet.potions}`;
  byId('bag-count').textContent =
    `${sheet.gold} gold, ${sheet.potions} potions, ${sheet.bag.length} of ${bagSize} items`;
  byId('items').replaceChildren(...sheet.bag.map((item) => row(item, inUse(item) ? ', in use' : '', actions(item))));
}

/** Shows the offers above the bag. There are none away from the shop. */
export function showStock(stock: readonly Offer[], buy?: (offer: Offer) => Action): void {
  byId('bag-title').textContent = stock.length > 0 ? 'Shop' : 'Bag';
  byId('stock').replaceChildren(...stock.map((offer) => row(offer.item, '', buy ? [buy(offer)] : [])));
}
