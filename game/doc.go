// Package game defines the interface between a game's logic and the server that runs it.
//
// A game is a [Def], which creates one [Match] for each round. The server calls the match's Step method once per tick,
// with a [Tick] that holds the players, their input and the events since the previous tick. Only Step may change the
// state.
//
// Most games do not implement Match themselves. Package [github.com/overtime-server/overtime/game/structs] builds a Def
// from tagged Go structs, package [github.com/overtime-server/overtime/game/gametest] tests it, and package
// [github.com/overtime-server/overtime/cluster/server] runs it.
//
// # Determinism
//
// The server records everything that Step can observe in the match's journal. Standby nodes and replays run the same
// code on that journal, so the same journal should produce the same state, byte for byte, on every machine. Game logic
// must therefore:
//
//   - measure time with Tick.N, not with a clock;
//   - take random numbers from Tick.Rand only;
//   - not depend on the iteration order of a map;
//   - not use files, the network, goroutines or mutable global variables. [Tick.Call] reaches code that does.
//
// A game that follows these rules sets Def.Exact. The state may contain floating-point numbers; docs/logic/physics.md
// in the manual explains when their results can differ between machines. [SinFloat], [CosFloat] and [Atan2Float] give
// the same results everywhere, unlike those of package math. So do [Sin], [Cos], [Atan2] and [Sqrt], which use
// integers.
//
// # State synchronization
//
// Clients receive the state as rows of int32 values, which the match writes to a [Rows]. Each row has an id, a [Kind]
// that describes its fields, and a [Channel] that selects its recipients. The server sends each client only the changes
// to the rows that it may see. Package structs derives the rows from struct tags.
//
// # Concurrency
//
// The server calls a match from one goroutine at a time, so game logic needs no locks. Different matches run
// concurrently, and share only their Def. This package itself does no I/O, reads no clock and has no mutable global
// state.
package game
