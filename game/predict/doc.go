// Package predict plays a match ahead of the server, for one player: from the last state that their client has, with the controls that the
// server has not answered yet, by the game's own rules.
//
// A [Player] belongs to a match whose rules have See (game.Seer). It keeps nothing from one state to the next, so a new
// state corrects it by itself. Other players do nothing, unless See gives their last input (game.Sight.Repeat). Play
// returns the rows that See marks, and those that the rules make on the way: a rocket flies when the key goes down.
// Random numbers are not the server's.
//
// Browsers run it as WebAssembly (package game/page), Go clients as it is, and package gametest tests with it that See is right.
package predict
