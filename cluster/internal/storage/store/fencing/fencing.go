// Package fencing decides who may write a save. It is pure: the store reads the facts and carries the verdict out, in
// one transaction. The store's tests check it in a model of all orders of entries, writes and deletions.
package fencing

// Lease is what the store knows of the lease that a write has. The zero value is an unknown lease.
type Lease struct {
	Current bool // the save's row names it
	Listed  bool // it is one of the save's other leases

	// Base is "" if a listed lease is an offer to a match that the player is entering. Otherwise the lease has been
	// revoked, and Base identifies what the save was then.
	Base string

	Version  int64 // the latest that was written, or discarded
	Deferred int64 // the version that waits for the lease, or 0
}

// Request is an attempt to replace a save.
type Request struct {
	Version int64  // grows within a lease
	Stored  string // identifies what the save is now; needed only for a listed lease
	Reclaim bool   // the player is no longer in the match with the current lease
}

// Verdict is what the store does with a Request.
type Verdict uint8

// The verdicts.
const (
	Reject Verdict = iota // the lease has ended
	Write                 // replace the save
	Repeat                // nothing: this version or a later one has been handled
	Take                  // make the lease the current one, and decide again
	Defer                 // keep the write until the player leaves the match with the current lease
	Wait                  // nothing: this version or a later one is deferred
)

// Decide lets only the current lease write. A revoked one can become current again while the save is unchanged.
func Decide(l Lease, r Request) Verdict {
	unchanged := l.Base == r.Stored
	switch {
	case l.Current && r.Version > l.Version:
		return Write
	case l.Current:
		return Repeat
	case !l.Listed:
		return Reject
	case l.Base == "", unchanged && r.Reclaim:
		return Take
	case r.Version <= l.Version:
		return Repeat
	case r.Version <= l.Deferred:
		return Wait
	case unchanged:
		return Defer
	}
	return Reject
}
