// Package level is the 3D level of a game: collision, navigation and line of sight among triangles that an editor has
// exported. The guide is netcode/godot/LEVELS.md, which also describes the file format.
//
// [Static] gives each match the files of its levels. [Load] reads all of them, and [Open] one at a time. In each tick,
// the game puts a level's mesh, lifts and doors into a [World], in which it casts rays and moves characters with a
// [Walker]. Bots follow [Level.Route], and [Sight] decides which characters a player is sent.
//
// Lengths are in metres, angles are in radians, and Y is up. No result depends on an earlier call, so the package works
// with prediction and failover, and any goroutine may use it.
//
// Results have the same bits on every processor: each product that is added to something is wrapped in float64(),
// which keeps the compiler from fusing the two operations. Keep to that in game logic, or use the methods of [Vec].
package level
