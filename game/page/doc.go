// Package page makes a game's rules a WebAssembly module for browsers: there a player's client plays them ahead of the server, see package
// game/predict. The command overtime page builds it; the program that it builds is
//
//	package main
//
//	func init() { page.Play(mygame.Game()) }
//
//	func main() {}
//
// The client (netcode/web/src/client/rules.ts) and the module talk in 32-bit words in the module's memory. Lists begin with their length; values of
// rows are as many as the game's field tables say. All of it belongs to one version of the two: the server serves them together.
//
//	version()            Version
//	room(n)              where the next n words are to be written
//	setup()              ticks per second, seats, the game's kinds as numbers of fields and of linear ones, map and
//	                     settings, each as its number of bytes and the bytes; returns 0 if the rules take them. Then 1
//	                     if the client draws other players ahead; older clients do not write that
//	clock(tick, hi, lo)  in a game with Def.Clock, before see or patch: a game.Clock, with the upper and lower 32 bits
//	                     of its time. Older modules lack it, and older clients do not call it
//	see()                tick, player, players (number, team, flags 1 online, 2 bot, 4 spectator), rows (channel, id, kind, values, displacements);
//	                     then, optionally, the texts of those rows (number, and bytes as above)
//	patch()              what changed since the last see or patch: tick, player and players as above; ids in ascending
//	                     order, each with the list of rows that have it now; texts of numbers that had none. Older
//	                     modules lack it, and older clients do not call it
//	play(to)             the last sample answered and those that are not: (tick, seq, buttons, four axes) each; then buttons and axes of now. Returns the number
//	                     of words at result()
//	result()             rows: id, kind, flags, and the values after tick to and after the next. Flag 1 says that the row
//	                     is there after the first of these, 2 after the second, and 4 that it is another player's. Bits
//	                     8 to 18 and 20 to 30 are its predict.Row.Lag, in 1/2047. Then the predicted messages, as bytes;
//	                     older modules lack them
package page
