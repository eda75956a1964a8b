package playerapi

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	listLife          = time.Second // of the cached list
	maxListedRooms    = 500         // of one node
	maxListedSettings = 256         // bytes; larger settings are left out
)

type room struct {
	Code     string          `json:"code"`
	Game     string          `json:"game"`
	Host     string          `json:"host" doc:"name of the longest-present player"`
	Players  int             `json:"players"`
	Seats    int             `json:"seats"`
	Settings json.RawMessage `json:"settings,omitempty" doc:"those that the game declares public, if at most 256 bytes"`
	Region   string          `json:"region,omitempty"`
}

type roomPage struct {
	Rooms []room `json:"rooms"`
	Next  string `json:"next,omitempty"`
}

// roomList caches the public rooms of all nodes. The zero value is ready.
type roomList struct {
	mu    sync.Mutex // guards the following
	load  func() []room
	since time.Time
}

// publicRooms returns the list, sorted by code. Concurrent callers share one round of requests.
func (a *API) publicRooms() []room {
	l := &a.roomList
	l.mu.Lock()
	if l.load == nil || time.Since(l.since) > listLife {
		l.since, l.load = time.Now(), sync.OnceValue(func() []room {
			parts, _ := peers.CallAll[[]room](a.peers.Life(), a.peers, "rooms", peers.Nothing{})
			all := slices.Concat(parts...)
			slices.SortFunc(all, func(x, y room) int { return strings.Compare(x.Code, y.Code) })
			return slices.CompactFunc(all, func(x, y room) bool { return x.Code == y.Code }) // while one migrates
		})
	}
	load := l.load
	l.mu.Unlock()
	return load()
}

type roomQuery struct {
	Game  string `query:"game" doc:"default: all games"`
	After string `query:"after" doc:"cursor: next of the previous page"`
	Limit int    `query:"limit" min:"1" max:"100" default:"20"`
}

func (a *API) listRooms(r *http.Request, in roomQuery) (roomPage, error) {
	page := roomPage{Rooms: []room{}}
	if _, err := a.identify(r, ""); err != nil {
		return page, err
	}
	for _, x := range a.publicRooms() {
		if x.Code <= in.After || in.Game != "" && x.Game != in.Game {
			continue
		}
		if len(page.Rooms) == in.Limit {
			page.Next = page.Rooms[in.Limit-1].Code
			break
		}
		page.Rooms = append(page.Rooms, x)
	}
	return page, nil
}

func (a *API) handleRooms(context.Context, string, peers.Nothing) (list []room, _ error) {
	for _, m := range a.host.All() {
		i, code := m.Info(), rooms.Code(m.ID())
		if code == "" || m.Labels[roomLabel] != "public" || i.Outcome != 0 || i.Locked || i.Taken >= i.Seats ||
			len(i.Playing) == 0 {
			continue
		}
		first := slices.IndexFunc(i.Roster, func(p loop.Participant) bool { return !p.Spectator })
		x := room{Code: code, Game: i.Game, Host: i.Roster[first].Name, Players: i.Taken, Seats: i.Seats}
		x.Region = a.peers.Meta().Region
		def, err := a.host.Games().Find(i.Game)
		declared := err == nil && def.PublicSettings != nil // without it, the match calls all its settings public
		if settings := m.PublicSettings(); declared && len(settings) <= maxListedSettings && json.Valid(settings) {
			x.Settings = settings
		}
		list = append(list, x)
	}
	slices.SortFunc(list, func(x, y room) int { return strings.Compare(x.Code, y.Code) })
	return list[:min(len(list), maxListedRooms)], nil
}

type ownMatch struct {
	Match   string `json:"match_id"`
	Code    string `json:"code,omitempty" doc:"room code, if the match is a room"`
	Game    string `json:"game"`
	Players int    `json:"players"`
	Seats   int    `json:"seats"`
}

type ownMatches struct {
	Matches []ownMatch `json:"matches"`
	Partial bool       `json:"partial,omitempty" doc:"true if some nodes, or the store, did not respond"`
}

func (a *API) myMatches(r *http.Request, _ none) (ownMatches, error) {
	g, err := a.known(r, "")
	if err != nil {
		return ownMatches{}, err
	}
	where := a.listOwn(r, host.PlayerQuery{Player: g.ID, Seats: true})
	out := ownMatches{[]ownMatch{}, where.Partial}
	for _, seat := range where.Seats {
		out.Matches = append(out.Matches,
			ownMatch{seat.Match, rooms.Code(seat.Match), seat.Game, seat.Players, seat.Seats})
	}
	return out, nil
}
