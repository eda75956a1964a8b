// Package page is the entry point of a game's prediction module: its logic and a predict.Screen, as WebAssembly.
// Browsers run that, and engines a translation of it. The command overtime builds it from this program:
//
//	package main
//
//	func init() { page.Play(mygame.Game()) }
//
//	func main() {}
//
// # Calls
//
// A client calls room(n), writes a request of n words at the address that it returns, and calls exchange(). That returns
// the number of words at result(). room returns 0 unless n is from 1 to 2^24. version() returns Version.
//
// Words have 32 bits and are little-endian. Kinds, fields, ids, input and text numbers are the server's.
//
//	float        two words, the low one first
//	bytes, text  the length in bytes, and the bytes, padded to words
//	list(X)      a count, and the items
//	input        the buttons and four axes, or the buttons plus 2^16 and twelve axes
//	time         the three floats of predict.Time
//
// An answer begins with 0, or is 1 and the text of an error. After an error the module has forgotten everything: the
// client reports it, drops all overrides, withdraws all open messages, and may send a setup at the next welcome.
//
// # Requests
//
// A request begins with its number. The answer after its 0 follows the arrow. The methods of predict.Screen say more.
//
//	1 setup    ticks per second, ticks per frame, seats, player, text match, text description, bytes map,
//	           bytes settings, list(text kind, list(text field, bits, flags, jump)) -> kept, input delay in ticks
//	2 rows     whole, list(dropped id), and up to the end: channel, id, kind, an ignored word, values,
//	           displacements -> list(number of a wanted text)
//	3 state    time, tick, 1 after quiet frames, list(player, team, 1 online | 2 bot | 4 spectator),
//	           list(number, text) -> update
//	4 samples  up to the end: tick, number, input
//	5 frame    time, float moment, resting tick, 1 if prediction is off, held input -> update
//	6 message  bytes from the server -> the handle of the open message that they confirm, or 0
//	7 figures  -> list(text list, others, count, teleports, float total, float largest)
//	8 inspect  -> list(list(field, float scale)) by kind, list(list(float) from, list(float) to, float time)
//	9 adopt    handle, bytes of a message that an earlier module has left open
//	10 sent    -> list(bytes), all messages of the last prediction
//
// Send a setup at every welcome, and then the last answered sample and all later ones. After each complete tick, send
// rows and then a state; the first rows after a setup are whole. Kinds and rows include the server's own. Send each
// sample before the next state or frame.
//
// An update is: buttons, corrections, F, R, E; then F floats, R rows and E events.
//
//	row    kind, id, predict.Mode plus 4 for Behind. Show and Move take a float for each field
//	event  predict.EventType, kind or handle, provisional id, id, bytes
//
// # Earlier web clients
//
// Web clients from before exchange decide themselves what to draw. They call these instead, with arguments at room:
//
//	setup()              ticks per second, seats, the game's kinds as numbers of fields and of linear ones, map and
//	                     settings, each as its number of bytes and the bytes; returns 0 if the rules take them. Then 1
//	                     if the client draws other players ahead
//	clock(tick, hi, lo)  in a game with Def.Clock, before see or patch: a game.Clock, with the upper and lower 32 bits
//	                     of its time
//	see()                tick, player, players (number, team, flags 1 online, 2 bot, 4 spectator), rows (channel, id, kind, values, displacements);
//	                     then, optionally, the texts of those rows (number, and bytes as above)
//	patch()              what changed since the last see or patch: tick, player and players as above; ids in ascending
//	                     order, each with the list of rows that have it now; texts of numbers that had none
//	play(to)             the last sample answered and those that are not: (tick, seq, buttons, four axes) each; then buttons and axes of now. Returns the number
//	                     of words at result()
//	result()             rows: id, kind, flags, and the values after tick to and after the next. Flag 1 says that the row
//	                     is there after the first of these, 2 after the second, and 4 that it is another player's. Bits
//	                     8 to 18 and 20 to 30 are its predict.Row.Lag, in 1/2047. Then the predicted messages, as bytes
package page
