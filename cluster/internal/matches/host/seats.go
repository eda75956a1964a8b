package host

import (
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
)

// seatIndex knows in which matches of this node each player is. The zero value is ready. It locks itself.
type seatIndex struct {
	locator *locator.Index // static; is told of the players who come

	mu      sync.Mutex          // guards the following
	matches map[string][]string // ids, by player; a match may be there several times
}

// follow returns a function that takes all players of one run of a match whenever they may have changed, and nil at its end. Calls of it must not overlap.
func (x *seatIndex) follow(match string) func(players []string) {
	var before []string
	return func(players []string) {
		gone, come := before, players
		for len(gone) > 0 && len(come) > 0 && gone[0] == come[0] {
			gone, come = gone[1:], come[1:]
		}
		for len(gone) > 0 && len(come) > 0 && gone[len(gone)-1] == come[len(come)-1] {
			gone, come = gone[:len(gone)-1], come[:len(come)-1]
		}
		if before = players; len(gone)+len(come) > 0 {
			x.change(match, gone, come)
		}
	}
}

func (x *seatIndex) change(match string, gone, come []string) {
	x.locator.Note(come...)
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.matches == nil {
		x.matches = map[string][]string{}
	}
	for _, p := range come {
		x.matches[p] = append(x.matches[p], match)
	}
	for _, p := range gone {
		i := slices.Index(x.matches[p], match)
		if x.matches[p] = slices.Delete(x.matches[p], i, i+1); len(x.matches[p]) == 0 {
			delete(x.matches, p)
		}
	}
}

func (x *seatIndex) of(player string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Clone(x.matches[player])
}

// Seated returns the matches of this node in which a player or spectator has a seat, also one that is kept for them.
func (h *Host) Seated(player string) []*Match {
	return slices.DeleteFunc(h.indexed(&h.seats, h.cfg.Players.IDs(player)), func(m *Match) bool {
		return !slices.Contains(h.indexed(&h.seats, m.players.SeatIDs(player)), m)
	})
}

// Saving returns the matches of this node in which a save of a player waits for the store.
func (h *Host) Saving(player string) []*Match { return h.indexed(&h.saving, h.cfg.Players.IDs(player)) }

// Involving returns the matches of this node in which any of some ids has a seat or is expected. Other ids of the same
// players do not count.
func (h *Host) Involving(ids []string) (list []*Match) {
	var matches []string
	for _, id := range ids {
		matches = append(append(matches, h.seats.of(id)...), h.coming.of(id)...)
	}
	slices.Sort(matches)
	for _, id := range slices.Compact(matches) {
		if m := h.Get(id); m != nil {
			list = append(list, m)
		}
	}
	return list
}

// departureTime is how long the next node may take to run a match and to announce its players.
const departureTime = 5 * time.Second

// noteDeparture remembers the players of a match that is about to stop here because another node continues it. For a
// moment no node has their seats, so Whereabouts has to learn from this one that there is a match to wait for.
func (h *Host) noteDeparture(m *Match) {
	i := m.Info()
	ids := slices.Clone(i.Present)
	for _, in := range i.Inbound {
		ids = append(ids, in.ID)
	}
	for _, p := range i.Expected {
		ids = append(ids, p.ID)
	}
	follow := h.departed.follow(m.ID())
	follow(ids)
	time.AfterFunc(departureTime, func() { follow(nil) })
}

// knows reports whether any match of this node, awake or asleep, has something of a player with an id.
func (h *Host) knows(id string) bool {
	if len(h.seats.of(id)) > 0 || len(h.coming.of(id)) > 0 || len(h.saving.of(id)) > 0 {
		return true
	}
	asleep, _ := h.disk.Seated(h.cfg.Peers.Life(), ThisNode, []string{id}) // that never fails
	return len(asleep) > 0
}

// indexed returns the matches that an index has for any of a player's ids.
func (h *Host) indexed(x *seatIndex, ids []string) (list []*Match) {
	for _, alias := range ids {
		for _, id := range x.of(alias) {
			if m := h.Get(id); m != nil && !slices.Contains(list, m) {
				list = append(list, m)
			}
		}
	}
	return list
}
