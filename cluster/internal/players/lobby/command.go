package lobby

import (
	"encoding/json"
	"time"
)

// Command is an entry of the replicated log. One of its parts is set. A node ignores the parts that it does not know.
type Command struct {
	At int64 `json:"at,omitempty"` // the leader's time in Unix nanoseconds

	// Request names an Add or Cancel that may be retried. If it has succeeded before, it succeeds again without effect.
	Request string `json:"request,omitempty"`

	Add     *Ticket      `json:"add,omitempty"`
	Cancel  string       `json:"cancel,omitempty"` // a ticket that has no match
	Assign  *Assign      `json:"assign,omitempty"`
	Expire  []Expiry     `json:"expire,omitempty"`
	Reserve *Reservation `json:"reserve,omitempty"`
	Key     *Key         `json:"key,omitempty"`
	Rules   *Rules       `json:"rules,omitempty"`
	Sweep   *Sweep       `json:"sweep,omitempty"`
	Merge   *Merge       `json:"merge,omitempty"`

	Used []Reservation `json:"used,omitempty"` // their players have arrived

	Marks  []Mark   `json:"marks,omitempty"`  // may come with Expire
	Forget []string `json:"forget,omitempty"` // the marks of players, by PlayerKey

	Delete *Deletion `json:"delete,omitempty"` // comes with Forget
	Waits  []Waits   `json:"waits,omitempty"`
}

// Encode returns what State.Apply takes.
func (c *Command) Encode() []byte {
	b, _ := json.Marshal(c) // strings, integers, and JSON that was encoded here
	return b
}

// Assign sends tickets to a match: all of them, or none if one waits no more.
type Assign struct {
	Proposal string   `json:"proposal"`
	Match    string   `json:"match"`
	URL      string   `json:"url,omitempty"`
	Layout   []int    `json:"layout"`
	Tickets  []Seated `json:"tickets"`

	Roles   map[string]string `json:"roles,omitempty"` // by player
	Choices map[string]string `json:"choices,omitempty"`
}

// Seated is a ticket and its team.
type Seated struct {
	Ticket string `json:"ticket"`
	Seq    uint64 `json:"seq"`
	Team   int    `json:"team,omitempty"` // as in Member

	Credit time.Duration `json:"credit,omitempty"` // as in Ticket
}

// Expiry ends a ticket that found no match.
type Expiry struct {
	Ticket string `json:"ticket"`
	Seq    uint64 `json:"seq"`
	Reason string `json:"reason"`
}

// Reservation is a seat in an open match for a player who is on their way. It replaces their earlier one for the game.
type Reservation struct {
	Game   string `json:"game"`
	Player string `json:"player"`
	Match  string `json:"match"`
	At     int64  `json:"at"` // Unix nanoseconds
}

// Key says which match an idempotency key has created. The first one that is not Pending stands.
type Key struct {
	ID    []byte `json:"id"`            // hash of the key
	Sum   []byte `json:"sum,omitempty"` // hash of the request; nil if it is not known
	Match string `json:"match"`
	At    int64  `json:"at"` // Unix nanoseconds

	// Pending is set before the match is created, so that the next leader finds a match that was never confirmed.
	Pending bool `json:"pending,omitempty"`
}

// Rules replaces the queue configuration.
type Rules struct {
	File []byte `json:"file"` // see matchmaker.ParseRules; empty means the defaults
}

// Sweep forgets what is old enough.
type Sweep struct {
	Running []string `json:"running,omitempty"` // matches whose keyed tickets are kept for another while
}

// Merge adds the state of another lobby.
type Merge struct {
	Tickets      []*Ticket     `json:"tickets,omitempty"`
	Keys         []Key         `json:"keys,omitempty"`
	Reservations []Reservation `json:"reservations,omitempty"`
	Marks        []Mark        `json:"marks,omitempty"`
	Tombstones   []Tombstone   `json:"tombstones,omitempty"`
	Waits        []Waits       `json:"waits,omitempty"`
}
