// "Practise with bots" runs this game in the browser, so its logic is public. Delete this file to keep it private.
export { default } from './game.ts';
