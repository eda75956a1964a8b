package admin

import (
	"sync/atomic"
	"time"
)

// Limits of requests. Loopback has no rate limit: it is an operator on this machine, or a proxy that limits by itself.
const (
	maxBody   = 256 << 10 // bytes of one body
	maxBodies = 16 << 20  // bytes of all bodies that are read or answered at a time
	readBody  = 10 * time.Second

	maxLarge  = maxAnswers // bytes of all bodies to a Route.Large at a time
	readLarge = time.Minute

	freeAnswer = 64 << 10 // bytes of an answer that is always sent
	longAnswer = 2 << 20  // of a long list
	maxAnswers = 32 << 20 // of all answers above freeAnswer that are on their way at a time, to callers of one role
	maxLists   = 4        // lists of matches or results that are made at a time; others wait

	defRate    = 50   // requests of one address a second
	burstShare = 4    // times as many at once
	addresses  = 4096 // in each of the limiter's two tables
)

// room is a number of bytes that all requests share.
type room struct{ used atomic.Int64 }

// take reserves bytes of so many. It reports false, and reserves nothing, where there are not as many.
func (m *room) take(n, most int64) bool {
	if m.used.Add(n) > most {
		m.used.Add(-n)
		return false
	}
	return true
}

func (m *room) give(n int64) { m.used.Add(-n) }
