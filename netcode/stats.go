package netcode

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// Stats counts what the edge does. The fields are read and written from any goroutine; all but the first four only grow.
// With more than a few matches, the counts of messages, frames and their bytes are up to a second old.
type Stats struct {
	Overloaded atomic.Bool // Server.Overloaded, updated every second

	Connections atomic.Int64 // open WebSocket connections
	Passing     atomic.Int64 // of those, passed on to another node
	Redundant   atomic.Int64 // of those, redundant ones of players who see packet loss
	Reduced     atomic.Int64 // players whose line has no room for all rows, and who are sent some

	Accepted         atomic.Uint64 // connections upgraded
	Joined           atomic.Uint64 // players and spectators let into a match, first time or again
	Reconnected      atomic.Uint64 // of those, with a resume token
	Questions        atomic.Uint64 // hellos for a match that was not here, put to Config.Route
	Moved            atomic.Uint64 // players sent to another node
	Passed           atomic.Uint64 // connections passed on to another node
	MessagesIn       atomic.Uint64
	MessagesOut      atomic.Uint64 // state frames and other messages
	StateFrames      atomic.Uint64 // state frames of channel All delivered
	Keyframes        atomic.Uint64 // of those, keyframes
	FramesSkipped    atomic.Uint64 // state frames that a slow connection missed
	RowsLeft         atomic.Uint64 // rows that a frame to such a player left out though the client predicts them wrongly
	KeyframeRequests atomic.Uint64 // clients whose view hash differed
	RowsDropped      atomic.Uint64 // rows left out because the rules put them twice: a bug in the game
	FarewellsDropped atomic.Uint64 // endings of matches that were forgotten early, for lack of memory
	Panics           atomic.Uint64 // panics below a connection, survived
	RawBytes         atomic.Uint64 // shared state frames before compression
	DeflatedBytes    atomic.Uint64 // the same after it

	trips, tripTime atomic.Uint64 // see RoundTrips

	mu      sync.Mutex
	in, out uint64 // bytes of connections that have ended
	closes  map[schema.CloseCode]uint64
	refused map[string]uint64
}

func (s *Stats) roundTrip(took time.Duration) {
	s.tripTime.Add(uint64(max(0, took)))
	s.trips.Add(1)
}

// RoundTrips returns how many pings clients have answered, and the sum of their round-trip times. Any goroutine.
func (s *Stats) RoundTrips() (count uint64, total time.Duration) {
	return s.trips.Load(), time.Duration(s.tripTime.Load())
}

// fewMatches may add to one Stats at every tick. More would make their cores wait for each other's caches.
const fewMatches = 8

// traffic is what a match has counted and not yet added to its server's Stats. Safe for concurrent use.
type traffic struct{ in, out, frames, skipped, raw, deflated atomic.Uint64 }

// addTo empties the counters.
func (t *traffic) addTo(s *Stats) {
	moveCount(&t.in, &s.MessagesIn)
	moveCount(&t.out, &s.MessagesOut)
	moveCount(&t.frames, &s.StateFrames)
	moveCount(&t.skipped, &s.FramesSkipped)
	moveCount(&t.raw, &s.RawBytes)
	moveCount(&t.deflated, &s.DeflatedBytes)
}

func moveCount(from, to *atomic.Uint64) {
	if from.Load() > 0 {
		to.Add(from.Swap(0))
	}
}

// countIn counts a message from the client. Any goroutine.
func (x *session) countIn() {
	if m := x.match.Load(); m != nil {
		m.traffic.in.Add(1)
	} else {
		x.srv.stats.MessagesIn.Add(1)
	}
}

// countOut counts messages to the client. Any goroutine.
func (x *session) countOut(n int) {
	if m := x.match.Load(); m != nil {
		m.traffic.out.Add(uint64(n))
	} else {
		x.srv.stats.MessagesOut.Add(uint64(n))
	}
}

func newStats() *Stats {
	return &Stats{closes: map[schema.CloseCode]uint64{}, refused: map[string]uint64{}}
}

// Closes returns how many connections ended with each close code; 3000 stands for all that are neither the protocol's nor WebSocket's.
func (s *Stats) Closes() map[schema.CloseCode]uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.closes)
}

// Refused returns how many handshakes and hellos were refused, by reason. The reasons are a fixed set.
func (s *Stats) Refused() map[string]uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.refused)
}

func (s *Stats) refuse(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refused[reason]++
}

// known returns a code that is counted by itself, and 3000 for those of clients' own: they must not choose how many counters there are.
func known(code schema.CloseCode) schema.CloseCode {
	if code < 3000 || code >= 4000 && code <= schema.CloseRemoved {
		return code
	}
	return 3000
}

// ended adds a finished connection up.
func (s *Stats) ended(code schema.CloseCode, c ConnStats) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if code != 0 { // the other node counts what it was passed
		s.closes[known(code)]++
	}
	s.in += c.BytesIn
	s.out += c.BytesOut
}
