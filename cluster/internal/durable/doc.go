// Package durable keeps matches in a node's data folder or in the store, so that they survive a restart and can
// hibernate.
//
// Every match that runs on the node has one file. What the file holds depends on the node:
//
//   - On a durable single node it holds the state of every tick. The file is the match's standby: players see a tick
//     only after it was written (writer.go). A match that hibernates is reduced to its file and a timer (sleep.go).
//   - Otherwise it is a marker, which only describes the match. After a crash the match is reported as lost.
//
// When a match leaves the node, its host.Exit says what remains: nothing, the marker, or its state (keeper.go). In a
// cluster the other nodes are asked about such a file until it can be removed, continued or reported as lost
// (settle.go, verdict.go). A state becomes a marker again before its match continues there (resume.go). Nodes recognize
// each other's data folders across restarts (roster.go). A state that the game cannot load is kept (versions.go).
//
// In a cluster with a store, a world or turn-based match has a row there instead of a file, which holds a match file
// with one state. Its owner writes checkpoints (checkpoint.go) and renews the row (rows.go). Any node can claim the row
// of a match that sleeps, or that no node has any more (recall.go). Files move to the store at a start (adopt.go).
//
// A single node also logs the commands of its lobby (lobby.go).
//
// # File format, version 1
//
// A file begins with eight bytes: "OVTMTCH" for a match or "OVTLOBY" for the lobby, and the version. Blocks follow. All
// integers are little-endian.
//
//	length   uint32  bytes of the payload
//	kind     uint8
//	payload  uint32  CRC-32C of the payload
//	head     uint32  CRC-32C of the nine bytes before
//	                 the payload
//
// The kinds are listed in format.go. A match file begins with a description. Unless it is a marker, a header and a
// snapshot follow, and then one record or diff for each tick. Readers skip JSON fields, and kinds from 128 up,
// that they do not know. Any other change needs a new version.
//
// Files are only appended to. To start over, a file is written under the suffix ".new", and renamed once it is synced.
// A crash leaves at most an incomplete block at the end, and possibly both files.
package durable
