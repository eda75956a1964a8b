package client

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// Stats holds a client's statistics since it was created. The counters never decrease.
type Stats struct {
	BytesIn, BytesOut uint64 // on the socket: compressed, including headers and handshakes
	MessagesIn        uint64 // data messages received
	Frames            uint64 // state frames applied, keyframes included
	Keyframes         uint64 // keyframes applied
	Changed           uint64 // rows changed by state frames of channel All
	HashChecks        uint64 // frames of any channel whose state hash was compared
	HashMismatches    uint64
	DecodeErrors      uint64 // messages that were malformed or could not be decompressed
	KeyframeRequests  uint64
	Sent              uint64 // input samples sent, not counting retransmissions
	Answered          uint64 // samples that the server acknowledged
	Abandoned         uint64 // samples dropped because too many were unacknowledged
	Resent            uint64 // samples sent again after a reconnection
	Commands          uint64 // commands accepted from the handler
	Messages          uint64 // reliable messages delivered to the handler
	Missed            uint64 // reliable messages that the server dropped while the player was away
	Repeated          uint64 // duplicate reliable messages that were ignored
	Connects          uint64 // connections that the server accepted
	Reconnects        uint64 // accepted connections after the first
	Moves             uint64 // redirects to another node
	Races             uint64 // attempts in which several nodes were tried at once
	Silences          uint64 // silent connections that were dropped or replaced
	Stale             uint64 // connections dropped because the node had an old epoch
	FailedAttempts    uint64 // connection attempts that were not accepted

	// Applied, Merged, Late and Refused count what the server did with the player's input samples since the player
	// joined: applied them, merged them with another in one tick, skipped them as too late, or refused them because its
	// buffer was full.
	Applied, Merged, Late, Refused uint64

	// RTT is the minimum round-trip time of the recent pings.
	RTT time.Duration

	// Quiet is true while the match is idle and the server omits unchanged state frames. Frames does not count those.
	Quiet bool

	// Closes counts the close codes received. Code 1006 means that the connection broke without one.
	Closes map[schema.CloseCode]uint64
}

// counters is where the client counts; any goroutine may read.
type counters struct {
	bytesIn, bytesOut, messagesIn, frames, keyframes, changed         atomic.Uint64
	hashChecks, hashMismatches, decodeErrors, keyframeRequests        atomic.Uint64
	sent, answered, abandoned, resent, commands, messages, repeated   atomic.Uint64
	connects, moves, failed, applied, merged, late, refused, rttNanos atomic.Uint64

	races, silences, stale, missed atomic.Uint64
	quiet                          atomic.Bool

	mu     sync.Mutex // guards closes
	closes map[schema.CloseCode]uint64
}

func (c *counters) closed(code schema.CloseCode) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closes == nil {
		c.closes = map[schema.CloseCode]uint64{}
	}
	c.closes[code]++
}

// Stats returns a snapshot of the client's statistics. It is safe to call from any goroutine.
func (c *Client) Stats() Stats {
	n := &c.count
	s := Stats{
		BytesIn: n.bytesIn.Load(), BytesOut: n.bytesOut.Load(), MessagesIn: n.messagesIn.Load(),
		Frames: n.frames.Load(), Keyframes: n.keyframes.Load(), Changed: n.changed.Load(),
		HashChecks: n.hashChecks.Load(), HashMismatches: n.hashMismatches.Load(),
		DecodeErrors: n.decodeErrors.Load(), KeyframeRequests: n.keyframeRequests.Load(),
		Sent: n.sent.Load(), Answered: n.answered.Load(), Abandoned: n.abandoned.Load(), Resent: n.resent.Load(),
		Commands: n.commands.Load(), Messages: n.messages.Load(), Repeated: n.repeated.Load(), Missed: n.missed.Load(),
		Connects: n.connects.Load(), Moves: n.moves.Load(), Races: n.races.Load(), Silences: n.silences.Load(), Stale: n.stale.Load(), FailedAttempts: n.failed.Load(),
		Applied: n.applied.Load(), Merged: n.merged.Load(), Late: n.late.Load(), Refused: n.refused.Load(),
		RTT: time.Duration(n.rttNanos.Load()), Quiet: n.quiet.Load(),
	}
	s.Reconnects = max(s.Connects, 1) - 1
	n.mu.Lock()
	defer n.mu.Unlock()
	s.Closes = maps.Clone(n.closes)
	return s
}
