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
package page
