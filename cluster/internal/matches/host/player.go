package host

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// The locator says which nodes have something of a player. A request asks them once, for all that it needs, and each
// node answers from its indexes.

const (
	// Bounds of one node's answer.
	maxOwnMatches     = 200
	maxOwnResultBytes = 256 << 10
)

// PlayerQuery says what to find out about a player, under any of their ids.
type PlayerQuery struct {
	Player  string        `json:"player"`
	Seats   bool          `json:"seats,omitempty"`
	Inbound bool          `json:"inbound,omitempty"`
	Endings *EndingsQuery `json:"endings,omitempty"`

	Awaiting string `json:"awaiting,omitempty"` // a save name; see Host.AwaitAnswers

	Online []string `json:"online,omitempty"` // any players, whose connections are wanted; Player may then be ""

	Moving string `json:"moving,omitempty"` // the node fails with vocab.ErrMoved until this match has come to it

	StoreTimeout time.Duration `json:"-"` // after which Seats does without the store's sleeping matches; 0: its own
}

// EndingsQuery selects a player's results: of one match, of one room, or all.
type EndingsQuery struct {
	Match string `json:"match,omitempty"`
	Code  string `json:"code,omitempty"`
	Offer bool   `json:"offer,omitempty"` // see results.Store.Own
}

// Whereabouts is the answer to a PlayerQuery.
type Whereabouts struct {
	Seats   []Seat        `json:"seats,omitempty"` // in the order of their matches' ids
	Inbound []Arrival     `json:"inbound,omitempty"`
	Endings []results.Own `json:"endings,omitempty"` // the newest first
	Partial bool          `json:"partial,omitempty"` // a node or the store did not answer, or a list was cut

	Awaiting bool `json:"awaiting,omitempty"`

	// Online has no order, and may have repeats. The previous release takes an answer without it for a partial one.
	Online []Connection `json:"online,omitzero"`

	Moving []string `json:"moving,omitempty"` // in one node's answer: see Host.noteDeparture
}

// Seat is a player's place in a match that runs or sleeps.
type Seat struct {
	Match   string `json:"match_id"`
	Game    string `json:"game"`
	Players int    `json:"players"`
	Seats   int    `json:"seats"`
	Open    bool   `json:"open,omitempty"` // the player has taken it, in a match that is open to quickplay

	Settings string `json:"settings,omitempty"` // the match's SettingsLabel
}

// Arrival is a seat that a transfer has given to a player who has not connected to it yet.
type Arrival struct {
	Match string       `json:"match"`
	Game  string       `json:"game"`
	From  game.Origin  `json:"from"`
	Who   journal.Join `json:"who"`
}

// OpenSeats returns the open matches of a game, with a SettingsLabel, in which the player has taken a seat.
func (w *Whereabouts) OpenSeats(game, settings string) (matches []string) {
	for _, seat := range w.Seats {
		if seat.Open && seat.Game == game && seat.Settings == settings {
			matches = append(matches, seat.Match)
		}
	}
	return matches
}

// Whereabouts finds out where a player is. It wakes no match.
func (h *Host) Whereabouts(ctx context.Context, q PlayerQuery) (all Whereabouts) {
	if !q.Seats && !q.Inbound && q.Endings == nil && q.Awaiting == "" && len(q.Online) == 0 {
		return all
	}
	ask := func(ctx context.Context, node string, _ []string) (Whereabouts, error) {
		return h.askNode(ctx, node, q)
	}
	incomplete := func() bool { return (q.Seats || len(q.Online) > 0) && h.cfg.Router.Incomplete() }
	wasIncomplete := incomplete() // a node that comes back from now on may not be asked
	parts, silent := locator.Ask(ctx, h.cfg.Locator, h.subjects(q), ask)
	for _, match := range inTransit(parts) {
		parts = append(parts, h.askNewOwner(ctx, match, q))
	}
	if q.Seats {
		if q.StoreTimeout > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, q.StoreTimeout)
			defer cancel()
		}
		asleep, err := h.seatsAsleep(ctx, Anywhere, q.Player)
		parts = append(parts, Whereabouts{Seats: asleep, Partial: err != nil})
	}
	all = merge(parts)
	all.Partial = all.Partial || len(silent) > 0 || wasIncomplete || incomplete()
	all.Endings = slices.DeleteFunc(all.Endings, func(own results.Own) bool {
		return h.cfg.Router.TurnedUp(own.Match, own.Rank)
	})
	return all
}

// subjects returns all ids of the players whom a query is about.
func (h *Host) subjects(q PlayerQuery) (ids []string) {
	if q.Player != "" {
		ids = h.cfg.Players.IDs(q.Player)
	}
	for _, player := range q.Online {
		ids = append(ids, h.cfg.Players.IDs(player)...)
	}
	return ids
}

func (h *Host) askNode(ctx context.Context, node string, q PlayerQuery) (Whereabouts, error) {
	return peers.Call(ctx, h.cfg.Peers, node, playerMethod, q)
}

// inTransit returns the matches that have left a node, and in which no answer has a seat.
func inTransit(parts []Whereabouts) (matches []string) {
	for _, part := range parts {
		matches = append(matches, part.Moving...)
	}
	for _, part := range parts {
		for _, seat := range part.Seats {
			matches = slices.DeleteFunc(matches, func(match string) bool { return match == seat.Match })
		}
		for _, c := range part.Online {
			matches = slices.DeleteFunc(matches, func(match string) bool { return match == c.Match })
		}
	}
	slices.Sort(matches)
	return slices.Compact(matches)
}

// askNewOwner waits for the node to which a match is moving.
func (h *Host) askNewOwner(ctx context.Context, match string, q PlayerQuery) (got Whereabouts) {
	q.Moving = match
	err := routing.Follow(ctx, h.cfg.Router, match, func(ctx context.Context, owner string) (err error) {
		got, err = h.askNode(ctx, owner, q)
		return err
	})
	got.Partial = got.Partial || err != nil && !errors.Is(err, vocab.ErrNotFound) && !errors.Is(err, vocab.ErrOver)
	return got
}

// merge joins the answers of nodes. Two may have one match: while it moves, and after its end.
func merge(parts []Whereabouts) (all Whereabouts) {
	at := map[string]int{}
	for _, part := range parts {
		all.Seats, all.Inbound = append(all.Seats, part.Seats...), append(all.Inbound, part.Inbound...)
		all.Partial, all.Awaiting = all.Partial || part.Partial, all.Awaiting || part.Awaiting
		all.Online = append(all.Online, part.Online...)
		for _, own := range part.Endings {
			i, seen := at[own.Match]
			if !seen {
				at[own.Match], all.Endings = len(all.Endings), append(all.Endings, own)
				continue
			}
			kept := &all.Endings[i]
			offered := own.Offered && !own.Lost() || kept.Offered && !kept.Lost()
			if own.Beats(kept.Rank) {
				*kept = own
			}
			kept.Offered = offered
		}
	}
	slices.SortStableFunc(all.Seats, func(a, b Seat) int { return strings.Compare(a.Match, b.Match) })
	all.Seats = slices.CompactFunc(all.Seats, func(a, b Seat) bool { return a.Match == b.Match })
	slices.SortFunc(all.Endings, results.NewestFirst)
	return all
}

func (h *Host) handlePlayer(ctx context.Context, _ string, q PlayerQuery) (out Whereabouts, _ error) {
	if m := h.Get(q.Moving); q.Moving != "" && (m == nil || m.Moved()) && !h.cfg.Results.Has(q.Moving) {
		return out, vocab.ErrMoved
	}
	ids := h.cfg.Players.IDs(q.Player)
	if q.Seats {
		asleep, _ := h.seatsAsleep(ctx, ThisNode, q.Player)
		out.Seats = append(h.seatsAwake(q.Player, ids), asleep...)
		out.Partial = h.disk.Waiting(ids)
	}
	if len(out.Seats) > maxOwnMatches { // quickplay needs the open ones
		closed := slices.DeleteFunc(slices.Clone(out.Seats), func(x Seat) bool { return x.Open })
		open := slices.DeleteFunc(out.Seats, func(x Seat) bool { return !x.Open })
		out.Seats, out.Partial = slices.Concat(open, closed)[:maxOwnMatches], true
	}
	if q.Inbound {
		out.Inbound = h.inbound(ids)
	}
	if q.Awaiting != "" {
		out.Awaiting = h.awaiting(ctx, q.Awaiting, ids)
	}
	if q.Endings != nil {
		list, more := h.endings(ids, q.Endings)
		out.Endings, out.Partial = list, out.Partial || more
	}
	if len(q.Online) > 0 {
		out.Online = h.connectionsOf(q.Online)
	}
	if q.Seats || q.Inbound || len(q.Online) > 0 { // last, because a match is noted there before it stops
		for _, id := range h.subjects(q) {
			out.Moving = append(out.Moving, h.departed.of(id)...)
		}
	}
	return out, nil
}

// seatsAwake returns the seats that a player has taken, and those that a queue has assigned to them.
func (h *Host) seatsAwake(player string, ids []string) (list []Seat) {
	add := func(m *Match, open bool) {
		if i := m.Info(); i.Outcome == 0 {
			list = append(list, Seat{i.ID, i.Game, i.Taken, i.Seats, open, m.Labels[SettingsLabel]})
		}
	}
	for _, m := range h.Seated(player) {
		i := m.Info()
		if slices.ContainsFunc(ids, func(id string) bool { return i.Seated(id) && !slices.Contains(i.Dismissed, id) }) {
			add(m, m.Open())
		}
	}
	for _, m := range h.indexed(&h.coming, ids) {
		if seat, assigned := m.Assigned(player); assigned && m.Admits(seat.Player) == nil {
			add(m, false)
		}
	}
	return list
}

func (h *Host) seatsAsleep(ctx context.Context, scope Scope, player string) (list []Seat, err error) {
	asleep, err := h.SeatedAsleep(ctx, scope, player)
	for _, m := range asleep {
		open := m.Labels[OpenLabel] == "true"
		list = append(list, Seat{m.ID, m.Game, m.Players, m.Seats, open, m.Labels[SettingsLabel]})
	}
	return list, err
}

// inbound names the player by the first of their ids. The receiver may know them by another.
func (h *Host) inbound(ids []string) (list []Arrival) {
	for _, m := range h.indexed(&h.coming, ids) {
		i, own := m.Info(), m.players.SeatIDs(ids[0])
		for _, in := range i.Inbound {
			if i.Outcome == 0 && slices.Contains(own, in.ID) {
				in.ID = ids[0]
				list = append(list, Arrival{i.ID, i.Game, in.From, in.Join()})
			}
		}
	}
	return list
}

func (h *Host) endings(ids []string, q *EndingsQuery) (list []results.Own, more bool) {
	wanted := func(id string) bool {
		return (q.Match == "" || id == q.Match) && (q.Code == "" || rooms.Code(id) == q.Code)
	}
	for _, id := range ids {
		list = append(list, h.cfg.Results.Own(id, wanted, q.Offer)...)
	}
	slices.SortStableFunc(list, results.NewestFirst)
	size := 0
	for i := range list {
		size += len(list[i].Ending.Result)
		if i == maxOwnMatches || size > maxOwnResultBytes {
			return list[:i], true
		}
	}
	return list, false
}
