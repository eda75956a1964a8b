package host

import (
	"slices"

	"github.com/overtime-server/overtime/game/loop"
)

// A Connection says that a player is online in a match: connected, and neither a bot nor a spectator.
type Connection struct {
	Player    string `json:"player"`
	Name      string `json:"name,omitempty"`
	Match     string `json:"match"`
	Game      string `json:"game"`
	MatchName string `json:"match_name,omitempty"`
	Public    bool   `json:"public,omitempty"` // the match is a room that anybody can list
}

// RoomLabel is "public" or "private" on a room. It does not make a match a room; only its id does.
const RoomLabel = "room"

func (m *Match) connection(player string, i *loop.Info, name string) Connection {
	return Connection{player, name, i.ID, i.Game, m.Config().Name, m.Labels[RoomLabel] == "public" || m.Open()}
}

// Connections returns those of this node's matches, as of their released ticks, in no order.
func (h *Host) Connections() (list []Connection) {
	for _, m := range h.All() {
		i := m.Info()
		for k := range i.Roster {
			if p := &i.Roster[k]; isOnline(i, p) {
				list = append(list, m.connection(p.ID, i, p.Name))
			}
		}
	}
	return list
}

// connectionsOf names each player by the given id, whichever of their ids has the seat. The list is never nil.
func (h *Host) connectionsOf(players []string) []Connection {
	list := []Connection{}
	for _, player := range players {
		for _, m := range h.Seated(player) {
			i, ids := m.Info(), m.players.SeatIDs(player)
			for k := range i.Roster {
				if p := &i.Roster[k]; slices.Contains(ids, p.ID) && isOnline(i, p) {
					list = append(list, m.connection(player, i, p.Name))
				}
			}
		}
	}
	return list
}

func isOnline(i *loop.Info, p *loop.Participant) bool {
	return i.Outcome == 0 && p.Online && !p.Bot && !p.Spectator && !slices.Contains(i.Dismissed, p.ID)
}
