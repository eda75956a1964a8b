package host

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// Visitor is what a game with a door or options is told about a player besides their id.
type Visitor struct {
	Name      string `json:"name,omitempty"`
	Team      uint32 `json:"team,omitempty"`
	Bot       bool   `json:"bot,omitempty"`
	Spectator bool   `json:"spectator,omitempty"`
	Claims    string `json:"claims,omitempty"`
	Options   string `json:"options,omitempty"` // see loop.CheckOptions
}

// AskDoor asks the game's door about a player who has yet to connect, unless v is nil. If they may come, the match
// keeps their options. A refusal wraps peers.ErrRefused, and game.ErrWorldFull if the door has said so. Unless they
// have brought options, it ends their reservation. Other errors are those of Ask. Any goroutine.
func (m *Match) AskDoor(ctx context.Context, player string, v *Visitor) error {
	if v == nil || m.Config().Game.Door == nil && v.Options == "" {
		return nil
	}
	return m.knock(ctx, player, v, func(who journal.Join) (<-chan loop.Reply, error) { return m.Knock(who, 0) })
}

// AskDoorBehind is AskDoor for a player who has come after others who wait. See loop.Match.KnockBehind for who passes.
func (m *Match) AskDoorBehind(ctx context.Context, player string, v *Visitor) (passes bool, err error) {
	if v == nil || m.Config().Game.Door == nil {
		return false, nil
	}
	if err = m.knock(ctx, player, v, m.KnockBehind); errors.Is(err, loop.ErrBehind) {
		return false, nil
	}
	return err == nil, err
}

func (m *Match) knock(ctx context.Context, player string, v *Visitor,
	knock func(journal.Join) (<-chan loop.Reply, error)) error {
	who := journal.Join{ID: m.SeatID(player), Name: v.Name, Team: v.Team, Bot: v.Bot, Spectator: v.Spectator,
		Claims: v.Claims, Options: v.Options}
	r, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return knock(who) })
	switch {
	case errors.Is(err, errUncertain):
		return peers.Unavailable("the match has not answered in time")
	case err == nil && r.Err == nil && v.Spectator && v.Options != "":
		return m.confirm(ctx, Reservation{Player: who.ID}) // a player's options are confirmed with their seat
	case err != nil || r.Err == nil || errors.Is(r.Err, loop.ErrBehind):
		return cmp.Or(err, r.Err)
	}
	if v.Options == "" || v.Options == loop.NoOptions { // else a typo would cost the seat of a ticket
		m.Unreserve(who.ID)
	}
	if errors.Is(r.Err, game.ErrWorldFull) {
		return peers.Because(peers.Refusal(r.Err.Error()), game.ErrWorldFull)
	}
	return peers.Refusal(r.Err.Error())
}

// EntryID returns the id under which a player takes a seat in the match. The error is an vocab.ErrUnreachable. Any
// goroutine.
func (m *Match) EntryID(ctx context.Context, player string) (string, error) {
	who, err := m.players.Identify(ctx, m.Config().Game.Name, player)
	if err != nil {
		return "", err
	}
	return m.SeatID(who.InGame), nil
}

// Players knows the ids of players. It may be nil.
func (h *Host) Players() *identity.Registry { return h.cfg.Players }

// AwaitAnswers waits while a player keeps a seat for the answer of a service, in a match with the saves of a game.
// It reports false if ctx ends first.
func (h *Host) AwaitAnswers(ctx context.Context, def game.Def, player string) bool {
	q := PlayerQuery{Player: player, Awaiting: SaveName(def)}
	calls := func(g game.Def) bool { return g.Saves && len(g.Services) > 0 && SaveName(g) == q.Awaiting }
	if !slices.ContainsFunc(h.cfg.Games, calls) {
		return true
	}
	// It is short, since the save has yet to be loaded, and covers two calls: the player's home is asked first.
	limit, waited := h.cfg.Peers.Limit(h.cfg.Peers.Limit(500*time.Millisecond)), false
	for range backoff.Attempts(ctx, 20*time.Millisecond, 200*time.Millisecond) {
		asking, cancel := context.WithTimeout(ctx, limit)
		waits := h.Whereabouts(asking, q).Awaiting
		cancel()
		if !waits {
			return !waited || ctx.Err() == nil
		}
		waited = true
	}
	return false
}

// awaiting answers PlayerQuery.Awaiting for this node.
func (h *Host) awaiting(ctx context.Context, save string, ids []string) bool {
	matches := slices.DeleteFunc(h.indexed(&h.seats, ids), func(m *Match) bool {
		return !m.Config().Game.Saves || SaveName(m.Config().Game) != save
	})
	found := make(chan bool, 1)
	go func() { // it waits for as long as a tick hangs
		found <- slices.ContainsFunc(matches, func(m *Match) bool { return m.Awaits(ids) })
	}()
	select {
	case waits := <-found:
		return waits
	case <-ctx.Done():
		return false
	}
}
