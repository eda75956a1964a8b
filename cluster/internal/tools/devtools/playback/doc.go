// Package playback plays a recorded match in the page of its game, with a bar over it that goes to any tick.
//
// The page is the game's own and notices nothing: it asks for a seat, connects, and gets the state of a match. That match (playback) shows
// the rows of another one, which is played again from its recording (cursor) up to wherever the bar wants to be. Whoever looks sits in the seat of
// one of the players, and sees what they saw.
//
// The recording is in memory (recording), with states at short intervals, so that every tick is near one. While it can be looked at, it is also played
// from beginning to end in the background: that finds ticks in which today's rules lead to other states than the recorded ones.
package playback
