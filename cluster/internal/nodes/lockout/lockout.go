// Package lockout names and counts the reasons for which players cannot enter a match. Refusals that the game or an
// operator intends, such as a ban, and mistakes of the player, such as a wrong code, are no lockouts.
package lockout

import (
	"context"
	"errors"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/netcode"
)

// Reason is a value of the label of overtime_entries_refused_total, or "" for no lockout.
type Reason string

// The reasons; Advice explains them. alerts.yml names those that should never occur.
const (
	WorldFailed     Reason = "world-failed"
	Unloadable      Reason = "unloadable"
	SaveHeld        Reason = "save-held"
	SaveUnavailable Reason = "save-unavailable"
	SaveTooLarge    Reason = "save-too-large"
	SaveUnfit       Reason = "save-unfit"
	JoinFailed      Reason = "join-failed"
	WorldLimit      Reason = "world-limit"
	ServerFull      Reason = "server-full"
	MatchFull       Reason = "match-full"
	MatchLocked     Reason = "match-locked"
	TransferRefused Reason = "transfer-refused"
	Outdated        Reason = "outdated"
	UnknownGame     Reason = "unknown-game"
	RateLimited     Reason = "rate-limited"
	Origin          Reason = "origin"
	Token           Reason = "token"
	TokenExpired    Reason = "token-expired"
	Deleting        Reason = "deleting"
	Unavailable     Reason = "unavailable"
)

// Advice says what each reason means, and what an operator can do about it.
var Advice = map[Reason]string{
	WorldFailed:     "the game logic of their world has failed",
	Unloadable:      "this version of the game cannot load their match",
	SaveHeld:        "a world that does not run holds their saves",
	SaveUnavailable: "their saves were not loaded in time; see GET /v1/store",
	SaveTooLarge:    "their saves are larger than a match of an earlier format allows",
	SaveUnfit:       "their saves do not fit this version of the game; the log names the players",
	JoinFailed:      "the game panicked on their joins, or could not write their saves; see the log",
	WorldLimit:      "there are as many worlds as --max-worlds allows",
	ServerFull:      "the nodes lack CPU, memory or connections, or are at --max-matches, --max-players or --rooms",
	MatchFull:       "their match has no free seat; see Def.Seats",
	MatchLocked:     "their match is locked",
	TransferRefused: "the receiver of a transfer did not take it; the log says why",
	Outdated:        "their client is too old; see Def.MinClient",
	UnknownGame:     "this server does not have their game or queue",
	RateLimited:     "they have exceeded a rate limit; behind a proxy, check --proxies",
	Origin:          "the origin of their page is not in --origins",
	Token:           "their tokens are malformed or have a wrong signature; if many are, check the signing keys",
	TokenExpired:    "their tokens had expired; check the clocks, and how long clients take to connect",
	Deleting:        "they have deleted their data, and OnDelete has not succeeded yet",
	Unavailable:     "a node, the lobby, the store, a sign-in provider or OnAuth did not answer",
}

// Some tokens expire on any server, for example in a tab that was left open.
const (
	usualExpiries     = 10
	usualExpiredShare = 0.05 // of the joins, as in alerts.yml
)

// IsProblem reports whether a number of recent refusals needs an operator's attention, given the recent joins.
func (r Reason) IsProblem(count, joins uint64) bool {
	if r == TokenExpired {
		return count > usualExpiries && float64(count) > usualExpiredShare*float64(joins)
	}
	return count > 0
}

type marked struct {
	error
	reason Reason
}

func (m marked) Unwrap() error { return m.error }

// Mark returns err with a reason for Of.
func Mark(reason Reason, err error) error { return marked{err, reason} }

var problems = map[string]Reason{
	"full": ServerFull, "outdated": Outdated, "no-such-queue": UnknownGame,
	"unreachable": Unavailable,
}

// Of returns the reason of an error that keeps a player out. Rate limits have a counter of their own.
func Of(err error) Reason {
	if m, ok := errors.AsType[marked](err); ok {
		return m.reason
	}
	if p, ok := errors.AsType[*httpapi.Problem](err); ok {
		return problems[p.Kind]
	}
	unreachable := errors.Is(err, vocab.ErrUnreachable)
	switch {
	case errors.Is(err, peers.ErrWorldFailed):
		return WorldFailed
	case errors.Is(err, peers.ErrUnloadable):
		return Unloadable
	case errors.Is(err, vocab.ErrMatchFull):
		return MatchFull
	case errors.Is(err, vocab.ErrLocked):
		return MatchLocked
	case errors.Is(err, vocab.ErrFull), unreachable && memory.IsShort(err):
		return ServerFull
	case errors.Is(err, vocab.ErrGame):
		return UnknownGame
	case unreachable, errors.Is(err, vocab.ErrBusy), errors.Is(err, vocab.ErrDraining),
		errors.Is(err, context.DeadlineExceeded):
		return Unavailable
	}
	return ""
}

// OfHandshake has the reasons of netcode.Stats.Refused. That of Config.Admit is left to Of.
var OfHandshake = map[string]Reason{
	netcode.ErrFailed.Error(): WorldFailed, netcode.ErrUnloadable.Error(): Unloadable,
	"full": ServerFull, "connections": ServerFull, "match is full": MatchFull, "the match takes nobody new": MatchLocked,
	"version": Outdated, "client outdated": Outdated, "client supports only 32 kinds": Outdated,
	"entries": RateLimited, "origin": Origin, "token expired": TokenExpired, "token wrong": Token,
	netcode.ErrBusy.Error(): Unavailable, "too many questions": Unavailable, "match is busy": Unavailable,
	"passed on too often": Unavailable, "draining": Unavailable,
}

// A Counter counts lockouts. The zero value is ready, and a nil one counts nothing. Any goroutine.
type Counter struct {
	mu     sync.Mutex
	counts map[Reason]uint64
}

// Add counts one lockout, unless reason is "".
func (c *Counter) Add(reason Reason) {
	if c == nil || reason == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = map[Reason]uint64{}
	}
	c.counts[reason]++
}

// Counts returns a new map with the count of every reason, including those that are 0.
func (c *Counter) Counts() map[string]uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := map[string]uint64{}
	for reason := range Advice {
		all[string(reason)] = c.counts[reason]
	}
	return all
}
