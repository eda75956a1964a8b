// Package client connects Go programs to an Overtime server as players. It is used for native game clients, bots and
// tests.
//
// A [Server] finds a match through the player API, by quickplay, room code or matchmaking, and returns a [Place]. There
// are two ways to play there:
//
//   - [Play] returns a [Session], which a game loop polls once per frame. It interpolates rows for drawing.
//   - [New] returns a [Client], which calls a [Handler] for every state frame and message.
//
// # Reconnection
//
// When the connection is lost, the client reconnects and resumes its seat: first immediately, and then with exponential
// backoff and jitter. Unacknowledged input and commands are sent again. Commands are applied exactly once, and reliable
// messages are delivered once and in order. The server's close code decides whether the client retries, connects to
// another node or stops; see [schema.CloseCode.Action].
//
// The client compares a hash of its state with the server's for every state frame, to detect divergence.
//
// # Failover
//
// The server tells the client which node is the match's standby. If the connection breaks, or nothing arrives for 700
// ms despite a ping, or no state frame arrives for 2 seconds, the client tries both nodes at once and keeps the first
// that accepts it. Longer timeouts apply in an idle match. Each failover increases the match's epoch, and the client
// disconnects from any node with an older epoch than it has seen.
//
// # Concurrency
//
// A Client calls its Handler from one goroutine at a time, though not always the same one. The methods Cut, Leave,
// Place, Stats and Status are safe to call from any goroutine. The other methods, apart from Run, may be called only
// from the Handler. A Server or Session must be used by one goroutine at a time.
//
// Decompressors are shared between connections, so a connection needs only about 8 KiB of memory besides the state.
package client
