// "Practise with bots" runs this game in the browser, so players can read all of its logic and its data.
export { default } from './game.ts';
