// Keys, a stick that appears under the finger, and the buttons on the screen.

import type { Input } from './crypt.gen';
import { byId } from './dom';

/** Codes of the keys, and ids of the buttons, that are held. Codes name positions, so WASD works with any layout. */
const down = new Set<string>();
const held = (...names: string[]): boolean => names.some((name) => down.has(name));

/** The buttons that a key clicks. */
const shortcuts: Record<string, string> = { KeyQ: 'drink', KeyE: 'use' };

addEventListener('keydown', (event) => {
  if (event.target instanceof HTMLInputElement || document.querySelector('dialog[open]')) return;
  down.add(event.code);
  const scrolls = event.code.startsWith('Arrow') || (event.code === 'Space' && event.target === document.body);
  if (scrolls) event.preventDefault(); // or the page of a portal would move
  const button = document.getElementById(shortcuts[event.code] ?? '');
  if (button?.offsetParent && !event.repeat) button.click();
  if (event.code === 'Enter' && event.target === document.body) {
    event.preventDefault();
    byId('say').focus();
  }
});
addEventListener('keyup', (event) => down.delete(event.code));
addEventListener('blur', () => down.clear());

for (const id of ['attack', 'dodge']) {
  byId(id).onpointerdown = () => down.add(id);
  byId(id).onpointerup = byId(id).onpointerleave = () => down.delete(id);
}

/** How far the stick moves, in CSS pixels. */
export const STICK_RADIUS = 44;

/** Where the finger went down, in CSS pixels, and how far it has moved, with a length of at most 1. */
export let stick: { pointer: number; left: number; top: number; x: number; y: number } | undefined;

const scene = byId('scene');
scene.onpointerdown = ({ pointerId, clientX, clientY }) => {
  stick ??= { pointer: pointerId, left: clientX, top: clientY, x: 0, y: 0 };
  scene.setPointerCapture(pointerId);
};
scene.onpointermove = ({ pointerId, clientX, clientY }) => {
  if (stick?.pointer !== pointerId) return;
  const [x, y] = [clientX - stick.left, clientY - stick.top];
  const length = Math.max(STICK_RADIUS, Math.hypot(x, y));
  stick = { ...stick, x: x / length, y: y / length };
};
scene.onlostpointercapture = ({ pointerId }) => {
  if (stick?.pointer === pointerId) stick = undefined;
};

export const input = (): Input => ({
  x: stick?.x ?? Number(held('ArrowRight', 'KeyD')) - Number(held('ArrowLeft', 'KeyA')),
  y: stick?.y ?? Number(held('ArrowDown', 'KeyS')) - Number(held('ArrowUp', 'KeyW')),
  attack: held('Space', 'attack'),
  dodge: held('ShiftLeft', 'ShiftRight', 'dodge'),
});
