package lobby

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// Cancelled is the state of a ticket that was deleted. It is kept like any finished ticket, so that a waiting copy from
// another lobby cannot bring it back, but the API treats it as unknown.
const Cancelled matchmaker.State = 255

// Ticket is a party that looks for a match, or has finished looking. A Ticket in a State is never modified.
type Ticket struct {
	ID      string           `json:"id"`
	Queue   string           `json:"queue"`
	Seq     uint64           `json:"seq,omitempty"` // order of arrival; tells apart tickets that reuse a key
	State   matchmaker.State `json:"state"`
	Game    string           `json:"game,omitempty"`
	Layout  []int            `json:"layout,omitempty"`
	Members []Member         `json:"members"`
	Sum     []byte           `json:"sum,omitempty"` // hash of the request; nil for a ticket of v0.2.0
	Since   int64            `json:"since"`         // Unix nanoseconds
	Ended   int64            `json:"ended,omitempty"`

	Request json.RawMessage `json:"request,omitempty"` // a matchmaker.Request, while it waits
	Polled  bool            `json:"polled,omitempty"`  // it is matched only while its players poll it

	PartyRoom string `json:"party_room,omitempty"` // the match in which its players have gathered
	MinClient uint32 `json:"min_client,omitempty"` // of its game, on the node that has accepted it

	Replaces string `json:"replaces,omitempty"` // the finished match of an earlier ticket with this id
	Match    string `json:"match,omitempty"`
	URL      string `json:"url,omitempty"`
	Proposal string `json:"proposal,omitempty"` // that assigned it
	Reason   string `json:"reason,omitempty"`   // why it expired

	// Once it is assigned:
	Choices map[string]string `json:"choices,omitempty"` // of its match
	Credit  time.Duration     `json:"credit,omitempty"`  // Credit less Delay of its Standing
}

// Member is a player of a ticket, with what their token will say.
type Member struct {
	ID     string `json:"id"`
	Name   string `json:"name,omitempty"`
	Claims string `json:"claims,omitempty"`
	Bot    bool   `json:"bot,omitempty"`
	Team   int    `json:"team,omitempty"` // from 1, once assigned; 0 if the match has no teams
	Role   string `json:"role,omitempty"` // once assigned

	CanAccept bool   `json:"can_accept,omitempty"` // their client answers ready checks
	Wishes    string `json:"wishes,omitempty"`     // see the function Wishes
}

// Wishes returns a hash that tells a player's repeated request from one with other roles or choices.
func Wishes(roles []string, choices map[string][]string) string {
	if len(roles)+len(choices) == 0 {
		return ""
	}
	return shortHash(fmt.Sprintf("%q %q", roles, choices))
}

// Players returns the ids of the members.
func (t *Ticket) Players() []string {
	ids := make([]string, len(t.Members))
	for i, m := range t.Members {
		ids[i] = m.ID
	}
	return ids
}

// repeats reports whether t was made from the same request as an existing ticket.
func (t *Ticket) repeats(have *Ticket) bool {
	if have.Sum != nil {
		return bytes.Equal(t.Sum, have.Sum)
	}
	return slices.Equal(slices.Sorted(slices.Values(t.Players())), slices.Sorted(slices.Values(have.Players())))
}

// beats reports which of two lobbies' copies of a ticket a merge keeps. A finished ticket beats a waiting one, unless
// that one reused the key afterwards. An assignment beats any other end, since its players may be in the match.
func (t *Ticket) beats(have *Ticket) bool {
	reuses := func(later, earlier *Ticket) bool {
		return earlier.State != matchmaker.Waiting && later.Since > earlier.Ended &&
			(earlier.State != matchmaker.Assigned || later.Replaces == earlier.Match)
	}
	switch {
	case reuses(t, have) || reuses(have, t):
		return reuses(t, have)
	case have.State == matchmaker.Waiting:
		return t.State != matchmaker.Waiting
	}
	return t.State == matchmaker.Assigned && have.State != matchmaker.Assigned
}

// A ticket's id is a letter, the key of its queue, and 80 more bits. The letter says whether it was made under an idempotency key.
const (
	queueKeySize = 10
	ticketIDSize = 1 + queueKeySize + 16
	random       = 't'
	keyed        = 'k'
)

// shortHash is 80 bits of a hash as text.
func shortHash(s string) string {
	h := sha256.Sum256([]byte(s))
	return strings.ToLower(base32.StdEncoding.EncodeToString(h[:10]))
}

// queueKey is what the ids of a queue's tickets have in common.
func queueKey(queue string) string { return shortHash("overtime queue " + queue)[:queueKeySize] }

// TicketID names a ticket: by its idempotency key, or where there is none by 16 random characters of a to z and 2 to 7.
func TicketID(queue, key, chance string) string {
	if key != "" {
		return string(keyed) + queueKey(queue) + shortHash("overtime ticket "+key)
	}
	return string(random) + queueKey(queue) + chance
}

// ValidTicket says whether an id can be that of a ticket.
func ValidTicket(id string) bool {
	return len(id) == ticketIDSize && (id[0] == random || id[0] == keyed) && strings.Trim(id[1:], "abcdefghijklmnopqrstuvwxyz234567") == ""
}
