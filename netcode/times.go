package netcode

import "time"

// The time limits of a connection. Those that belong together follow from each other; ../schema/README.md has them in a table, and a test
// compares the two.
const (
	pingEvery    = 5 * time.Second          // a ping without payload, to everybody
	silenceLimit = 2 * pingEvery            // without a word from the client: 4009
	helloTimeout = silenceLimit             // from the handshake to the hello: a page may stand still while it loads
	proxyIdle    = silenceLimit + pingEvery // without a word from either end of a proxied connection: the playing node judges first
	byeTimeout   = 2 * time.Second          // from the bye to the close frame, if the client does not confirm it
	closeGrace   = 2 * time.Second          // from our close frame to the hard end
	proxyGrace   = closeGrace + time.Second // from the end of one direction of a proxied connection to the end of the other
	routeTimeout = 2 * time.Second          // for Config.Route, and for connecting to another node's edge
	resumeLife   = time.Hour                // of a resume token; a fresh one is sent at half of it

	// In a quiet match, a ping goes with the next frame.
	restingPingEvery = 2 * pingEvery // if that is a heartbeat
	changePingEvery  = time.Second   // if it has a change or an answer, whose delay the player would notice

	sweepEvery = time.Second // the heartbeats of all connections are looked at

	// Without a tick for so long, a connection is read by its own goroutine again. That must answer a client's probe
	// before the client replaces the connection, which it begins after 210 ms at the earliest.
	unreadFor = 150 * time.Millisecond
)
