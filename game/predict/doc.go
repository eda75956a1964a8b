// Package predict is client-side prediction, for every client. Go clients call it directly, and the others through
// package game/page. It is pure: time is an argument.
//
// A [Player] runs the game's logic ahead of the server, from the newest state and the input that the server has not
// answered. It needs a match with See (game.Seer), and keeps nothing from one state to the next. Other players do
// nothing, unless See gives their last input (game.Sight.Repeat). Play returns the rows that See marks, and those that
// the logic creates on the way. Random numbers are not the server's.
//
// A [Screen] turns those predictions into what a client draws:
//
//   - A row that a new state or a jump of the clock moves is drawn on from where it was, and the difference fades.
//   - A row that changes between prediction and interpolation moves there gradually.
//   - A row that prediction has created continues as the server's, and one that it has removed stays hidden.
//   - A predicted message is reported once, and then confirmed or withdrawn.
//   - A panic of the game's logic skips the predictions from one state.
//
// The server may run a later version of the game. A Screen then binds kinds, fields and input by name.
package predict
