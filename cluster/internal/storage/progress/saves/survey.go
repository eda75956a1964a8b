package saves

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// Whoever reads a save first asks the nodes that have something of the player's. A request asks once, each node answers
// from its indexes, and the flushes that follow leave out the nodes that have nothing.

// surveyTime is how long a node has to answer. Leases that the database has lost of a slower one may go to the reader.
const surveyTime = 500 * time.Millisecond

// survey is what the nodes have of a player's saves.
type survey struct {
	// saves has one entry for each lease, the oldest first. It is the last confirmed write, or else has no Version.
	saves []*store.Save
	// nodes are this one, and those that may have a seat of the player or a save that waits for the store. nil means all.
	nodes []string
	// seats are those that hold a save in a match that runs.
	seats []surveyedSeat
	// skipped says that the database was down. It may be back by now, and have lost what the nodes know.
	skipped bool
}

// surveyAnswer is one node's part of a survey.
type surveyAnswer struct {
	Node      string        `json:"node"`
	Leases    []*store.Save `json:"leases,omitempty"` // of seats and of saves that wait, without Version and Data
	Confirmed []*store.Save `json:"confirmed,omitempty"`

	Seats []surveyedSeat `json:"seats,omitempty"`
}

// surveyedSeat is a seat that holds a save.
type surveyedSeat struct {
	store.Lease
	Game string `json:"game"`
	Idle bool   `json:"idle,omitempty"` // its player is not connected, and it would stay without the save
}

// survey asks no node while the database is down.
func (s *Service) survey(ctx context.Context, player string) (found survey) {
	if s.db.Down() {
		return survey{skipped: true}
	}
	p := s.cfg.Peers
	ctx, cancel := context.WithTimeout(ctx, p.Limit(p.Limit(surveyTime))) // first the player's home is asked
	defer cancel()
	ask := func(ctx context.Context, node string, _ []string) (surveyAnswer, error) {
		if p.Status(node) != peers.Alive { // silence says nothing: only nodes that share a match send heartbeats
			return surveyAnswer{}, peers.NoAnswer(node)
		}
		return peers.Call(ctx, p, node, surveyMethod, player)
	}
	answers, silent := locator.Ask(ctx, s.host.Locator(), s.players.IDs(player), ask)
	found.nodes = append(silent, p.ID())
	for _, a := range answers {
		found.seats = append(found.seats, a.Seats...)
		if found.saves = slices.Concat(found.saves, a.Leases, a.Confirmed); len(a.Leases) > 0 {
			found.nodes = append(found.nodes, a.Node)
		}
	}
	slices.SortFunc(found.saves, func(a, b *store.Save) int {
		return cmp.Or(cmp.Compare(a.Lease, b.Lease), cmp.Compare(b.Version, a.Version))
	})
	found.saves = slices.CompactFunc(found.saves, func(a, b *store.Save) bool { return a.Lease == b.Lease })
	return found
}

// announceSaves lets surveys find this node while it has a save of a player outside its matches.
func (s *Service) announceSaves() {
	s.host.Locator().Keep(func(id string) bool {
		ids := []string{id}
		return len(s.spool.savesOf(ids)) > 0 || len(s.confirmed.of(ids)) > 0
	})
	for _, w := range s.spool.all() {
		s.announce(w.saves()...)
	}
}

// announce takes saves that come to this node.
func (s *Service) announce(list ...*store.Save) {
	for _, x := range list {
		s.host.Locator().Note(x.Player)
	}
}

// handleSurvey follows a save on its way from a seat to the store, so that it is seen somewhere.
func (s *Service) handleSurvey(_ context.Context, _ string, player string) (surveyAnswer, error) {
	out, ids := surveyAnswer{Node: s.cfg.Peers.ID()}, s.players.IDs(player)
	sameSave := func(id string) bool { return s.players.Owner(id) == s.players.Owner(player) } // a guest may keep theirs
	for _, m := range slices.Concat(s.host.Seated(player), s.host.Saving(player)) {
		i := m.Info()
		add := func(id string, lease uint64) {
			if lease != 0 && slices.Contains(ids, id) {
				x := &store.Save{Player: id, Game: s.saveName(i), Lease: int64(lease), Match: i.ID}
				out.Leases = append(out.Leases, x)
			}
		}
		for k, id := range i.Present {
			add(id, i.Leases[k])
			if slices.Contains(ids, id) && holds(i, i.Leases[k]) && sameSave(id) {
				idle := m.Yields() && keepsSeats(m, i) && !i.Roster[k].Online
				held := store.Lease{Match: i.ID, Lease: int64(i.Leases[k])}
				out.Seats = append(out.Seats, surveyedSeat{held, s.saveName(i), idle})
			}
		}
		for _, x := range i.Pending.Saves {
			add(x.ID, x.Lease)
		}
	}
	for _, x := range s.spool.savesOf(ids) {
		out.Leases = append(out.Leases, &store.Save{Player: x.Player, Game: x.Game, Lease: x.Lease, Match: x.Match})
	}
	out.Confirmed = slices.DeleteFunc(s.confirmed.of(ids), s.isVoid)
	return out, nil
}

// saveIndex has saves by the ids of their players.
type saveIndex map[string][]*store.Save

func (index saveIndex) add(x *store.Save) { index[x.Player] = append(index[x.Player], x) }

func (index saveIndex) remove(x *store.Save) {
	index[x.Player] = slices.DeleteFunc(index[x.Player], func(y *store.Save) bool { return y == x })
	if len(index[x.Player]) == 0 {
		delete(index, x.Player)
	}
}

func (index saveIndex) of(ids []string) (list []*store.Save) {
	for _, id := range ids {
		list = append(list, index[id]...)
	}
	return list
}
