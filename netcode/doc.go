// Package netcode is the players' edge: it accepts WebSocket connections, checks what comes in, lets players into
// matches, and sends every match's state to everybody in it.
//
// # A connection
//
//	GET /v1/play        Origin and upgrade checks on net/http; then our connection wrapper (Conn), then gws on top of it
//	  hello             a player token, or a resume token; anything else first closes with 4001
//	  attach            the match lets the player in at its next tick, or refuses them
//	  welcome, roster, keyframe      in one write
//	  samples, commands, pings <->  state frames, messages, pongs
//	  bye, close frame  the close code says what the client should do next (schema.CloseCode)
//
// Two goroutines touch a connection: its own, which reads (read.go) and does everything that follows from a message, and the match's, which
// sends ticks (fanout.go). Nothing that a client does can block the match's goroutine: bytes that the kernel refuses wait in the
// Conn, bounded, and while any wait the player misses state frames, and gets a keyframe afterwards.
//
// # The end
//
// When a match ends or kicks a player, the node keeps what they must still be told (farewell.go) and tells it on their
// current connection or on a later one. The close frame then waits until the client has it all (goodbye.go).
//
// # Quiet matches
//
// State frames that would change nothing for anybody are left out, except for a heartbeat (quiet.go).
//
// # Packet loss
//
// A client that sees stalls opens redundant connections, which carry copies of its messages (redundant.go, LOSS.md).
//
// # Matches that are elsewhere
//
// A hello for a match that is not here, or here in an epoch older than one that the player has seen, is put to Config.Route by the
// connection's own goroutine (join.go). The player is then redirected (Move, and 4010), or, where players cannot reach the other node,
// proxied (proxy.go): that node gets the handshake and every byte since, and from there bytes go to and fro as they are, so that compression and
// close codes stay a matter of the two ends. The wait for a match that starts here ends at once, so players may wait at a standby for
// its take-over.
//
// # Below
//
// internal/fanout makes the bytes of a state frame, with internal/pace, which decides which clients are sent it, and how much of it. internal/socket
// writes without blocking, and reads right before the tick; internal/inflate reads compressed messages there.
package netcode
