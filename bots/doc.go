// Package bots plays matches with simulated players, to load-test a server or to give people opponents.
//
// [Run] creates matches through the admin API, fills them with bots, and reports what the bots measured. [Ramp]
// increases the load in steps to find a server's capacity. [Main] is a command-line program for both. [Play] runs a
// single bot, and [Reside] keeps a number of bots playing through quickplay.
//
// Each bot is a real client (package netcode/client) that uses the public protocol. It decodes every state frame,
// verifies the state hash, and chooses its input with the game's Def.Brain, or at random if there is none.
package bots
