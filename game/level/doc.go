// Package level is the 3D level of a game: collision, navigation and line of sight among triangles that an editor has
// exported. The guide is docs/clients/levels.md.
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
//
// # The file format
//
// A level is UTF-8 text with one item in each line. Numbers are integers: millimetres, milliseconds, and thousandths of
// a radian. A triangle's corners go counter-clockwise as seen from outside. A, B, C, AT, TRAVEL and TURN are numbers of
// earlier vertices.
//
//	overtime-level 2             the first item: the version of the format
//	# TEXT                       a comment
//	v X Y Z                      a vertex; they are numbered from 0
//	solid A B C                  a triangle that blocks; there must be at least one
//	walk A B C                   a triangle of the navigation mesh; neighbours share two corners
//	marker AT YAW GROUP          a place and its direction
//	face A B C                   a triangle of the next lift, door or shape
//	lift AT TRAVEL TURN MS NAME  a lift, whose faces are relative to AT; TURN is an axis with the angle as its length
//	door AT TRAVEL TURN MS NAME  a door, likewise
//	shape                        a convex part of the next area
//	area AT NAME:GROUP           an area and its center
//	end                          the last item; without it, the file is refused as cut off
//
// Lines end with LF, CRLF or CR. A byte order mark, empty lines and spaces around a line are ignored. The checksum is
// the CRC-32 of the rest, with LF after each line.
//
// Files of format 1 load too. They have no version and no end, but their navigation mesh comes last. So an exported
// file without that mesh is refused, and only a cut between two of its lines goes unnoticed. Their lift is a box: lift
// AT SIZE TRAVEL MS.
package level
