// Package netcode is the server side of players' connections. It accepts WebSockets, validates what clients send,
// admits players to matches, and sends each match's state to its players.
//
// # A connection
//
//	GET /v1/play               net/http with the Origin and upgrade checks, then Conn, with gws on top of it
//	hello                      has a player token or a resume token; any other first message closes with 4001
//	attach                     the match admits or refuses the player at its next tick
//	welcome, roster, keyframe  sent in one write
//	play                       input, commands and pings come in; state frames, messages and pongs go out
//	bye, close frame           the close code tells the client what to do next; see schema.CloseCode
//
// Each connection has a goroutine that reads and handles its messages. During play, the match's goroutine usually does
// that instead, just before each tick, which saves a wake-up for every message (read.go). The match's goroutine also
// sends the ticks (fanout.go).
//
// A client can never block its match. Bytes that the kernel does not accept wait in a bounded buffer of the [Conn].
// Meanwhile the player skips state frames, and afterwards catches up with a delta or a keyframe.
//
// # Closing
//
// When a match ends or kicks a player, the node keeps the messages and the final state that the player has not received
// (farewell.go), and delivers them on the current connection or a later one. The close frame waits until the client has
// them, because some WebSocket libraries discard messages that arrive together with it (goodbye.go).
//
// # Idle matches
//
// State frames that would change nothing for a player are not sent to them, except for a heartbeat (quiet.go).
//
// # Packet loss
//
// A client that detects stalls opens redundant connections, which carry copies of the messages of its main connection
// (redundant.go, docs/reference/clients.md).
//
// # Matches on other nodes
//
// If a hello names a match that this node does not run, or runs in an older epoch than the player has seen, the
// connection's goroutine calls Config.Route (join.go). The player is then redirected, with a Move message and close
// code 4010, or proxied if they cannot reach the other node (proxy.go). The proxy replays the handshake and all bytes
// since, and then copies bytes unchanged in both directions, so compression and close codes remain end to end.
//
// The wait for a route ends as soon as the match starts on this node. Players can therefore wait at the standby during
// a failover.
//
// # Internal packages
//
// Package fanout encodes state frames, and package pace decides which clients get a frame and how much of it. Package
// socket provides non-blocking writes and the reads before a tick, and package inflate decompresses what those return.
package netcode
