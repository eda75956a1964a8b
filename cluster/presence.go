package cluster

import (
	"context"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/players/presence"
)

// An OnlinePlayer is connected to a match, and is neither a bot nor a spectator there.
type OnlinePlayer struct {
	ID      string        `json:"id"`
	Name    string        `json:"name"`    // the display name in the first of Matches
	Matches []OnlineMatch `json:"matches"` // at least one, in the order of their ids
}

// An OnlineMatch is a match to which a player is connected.
type OnlineMatch struct {
	ID   string `json:"id"` // "" for a private room, whose id has its code, unless the caller has asked for that
	Game string `json:"game"`
	Name string `json:"name"` // of a named match or a world; otherwise ""
}

// An OnlineList is the answer of [Node.Presence], or a page of [Node.Online].
type OnlineList struct {
	Players []OnlinePlayer `json:"players"`

	// Next is OnlineQuery.After for the following page, or "" if there is none.
	Next string `json:"next,omitempty"`

	// Partial says that players may be missing, because a node does not respond.
	Partial bool `json:"partial"`
}

// OnlineQuery selects a page of [Node.Online].
type OnlineQuery struct {
	Game  string // only the matches of this game count; the default is all games
	After string // Next of the previous page
	Limit int    // the number of players, up to 1,000; the default is 100

	// PrivateRooms adds the ids of private rooms. Whoever learns one can enter that room.
	PrivateRooms bool
}

// Presence returns those of up to 1,000 players who are online anywhere in the cluster, in the given order. It wakes no
// match. It fails only for more ids than that, and if ctx ends.
func (n *Node) Presence(ctx context.Context, ids ...string) (OnlineList, error) {
	page, err := n.presence.Lookup(ctx, ids)
	return onlineList(page, false), err
}

// PresenceWithPrivateRooms is [Node.Presence] with the ids of private rooms. Whoever learns one can enter that room.
func (n *Node) PresenceWithPrivateRooms(ctx context.Context, ids ...string) (OnlineList, error) {
	page, err := n.presence.Lookup(ctx, ids)
	return onlineList(page, true), err
}

// Online returns a page of the players who are online in the whole cluster, in the order of their ids. A page may be a
// second old. It fails for an invalid query, such as one with an unknown game, and if ctx ends. A node of a cluster
// gathers 20 first pages and 20 others in a second. A call that would wait for more than 2 s fails with
// admin.ErrUnreachable.
func (n *Node) Online(ctx context.Context, q OnlineQuery) (OnlineList, error) {
	page, err := n.presence.List(ctx, presence.Query{Game: q.Game, After: q.After, Limit: q.Limit})
	return onlineList(page, q.PrivateRooms), err
}

func onlineList(page presence.Page, privateRooms bool) OnlineList {
	list := OnlineList{Players: []OnlinePlayer{}, Next: page.Next, Partial: page.Partial}
	for _, own := range page.Players {
		p := OnlinePlayer{ID: own[0].Player, Name: own[0].Name}
		for _, c := range own {
			if !privateRooms && !c.Public && rooms.Code(c.Match) != "" {
				c.Match = ""
			}
			p.Matches = append(p.Matches, OnlineMatch{c.Match, c.Game, c.MatchName})
		}
		list.Players = append(list.Players, p)
	}
	return list
}
