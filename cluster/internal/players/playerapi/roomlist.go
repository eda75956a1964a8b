package playerapi

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/game/loop"
)

// One node, the lister, makes the pages of the list for all others. It asks each node for no more rooms than fit on the
// page. Each step is cached.

const (
	responseLife = 100 * time.Millisecond
	ownRoomsLife = 200 * time.Millisecond
	roomPageLife = 400 * time.Millisecond // on the lister, and again on the node that has asked
	allRoomsLife = 700 * time.Millisecond

	listerTime = peers.CallTime + time.Second // longer than the lister waits for a busy node

	maxRoomPages  = 256 // in a node's cache; it asks for others every time
	maxGathered   = 8   // pages in the lister's cache; it cuts others from the whole list
	maxRoomFilter = 256 // bytes; more than any code or name of a game has

	maxListedRooms    = 500 // of one node
	maxListedSettings = 256 // bytes; larger settings are left out
)

type room struct {
	Code     string          `json:"code"`
	Game     string          `json:"game"`
	Host     string          `json:"host" doc:"name of the longest-present player"`
	Players  int             `json:"players"`
	Seats    int             `json:"seats"`
	Settings json.RawMessage `json:"settings,omitempty" doc:"those that the game declares public, if at most 256 bytes"`
	Listing  json.RawMessage `json:"listing,omitempty" doc:"what the game lists of the room's present state"`
	Region   string          `json:"region,omitempty"`
}

type roomPage struct {
	Rooms []room `json:"rooms"`
	Next  string `json:"next,omitempty"`

	encoded []byte
}

// Encoded is for httpapi.JSON.
func (p roomPage) Encoded() []byte { return p.encoded }

// listQuery is that of GET /v1/rooms.
type listQuery struct {
	Game     string `query:"game" doc:"default: all games"`
	Listing  string `query:"listing" doc:"a JSON object: only rooms whose listing has these values"`
	Settings string `query:"settings" doc:"a JSON object: only rooms whose public settings have these values"`
	After    string `query:"after" doc:"cursor: next of the previous page"`
	Limit    int    `query:"limit" min:"1" max:"100" default:"20"`
}

// roomQuery selects a page without a filter. The zero value selects all rooms.
type roomQuery struct {
	Game, After string
	Limit       int
}

// cut returns the page of a sorted list, and the room after it.
func (q roomQuery) cut(list []room) []room {
	page := []room{}
	for _, x := range list[sort.Search(len(list), func(i int) bool { return list[i].Code > q.After }):] {
		if q.Limit > 0 && len(page) > q.Limit {
			break
		}
		if q.Game == "" || x.Game == q.Game {
			page = append(page, x)
		}
	}
	return page
}

// roomList caches a node's own rooms, the pages that it has asked the lister for or gathered as the lister, and the
// whole list.
type roomList struct {
	own, asked, gathered, all progress.PageCache[roomQuery, []room]

	filterable progress.PageCache[roomQuery, []filterableRoom] // the whole list, as the lister has it
	responses  progress.PageCache[listQuery, roomPage]
}

func (a *API) listRooms(r *http.Request, in listQuery) (roomPage, error) {
	if _, err := a.identify(r, ""); err != nil {
		return roomPage{}, err
	}
	filter, err := parseFilter(in)
	if err != nil {
		return roomPage{}, err
	}
	in.Game, in.After = in.Game[:min(len(in.Game), maxRoomFilter)], in.After[:min(len(in.After), maxRoomFilter)]
	respond := func(in listQuery) roomPage { return a.roomPage(roomQuery{in.Game, in.After, in.Limit}, filter) }
	if page, cached := a.roomList.responses.Get(in, responseLife, maxRoomPages, respond); cached {
		return page, nil
	}
	return respond(in), nil
}

func (a *API) roomPage(q roomQuery, filter roomValues) roomPage {
	var list []room
	if len(filter.listing)+len(filter.settings) > 0 {
		list = a.filterRooms(q, filter)
	} else if page, cached := a.roomList.asked.Get(q, roomPageLife, maxRoomPages, a.askLister); cached {
		list = page
	} else {
		list = a.askLister(q)
	}
	page := roomPage{Rooms: list}
	if len(list) > q.Limit {
		page.Rooms, page.Next = list[:q.Limit], list[q.Limit-1].Code
	}
	page.encoded, _ = json.Marshal(page) // ownRooms has taken only valid JSON
	return page
}

func (a *API) askLister(q roomQuery) []room {
	p := a.peers
	others := slices.DeleteFunc(p.Others(), func(node string) bool { return p.Status(node) != peers.Alive })
	lister := slices.Max(append(others, p.ID()))
	list, err := peers.CallWithin(p.Life(), p.Limit(listerTime, others...), p, lister, roomPageMethod, q)
	if err != nil {
		return q.cut(a.allRooms())
	}
	return list
}

func (a *API) handleRoomPage(_ context.Context, _ string, q roomQuery) ([]room, error) {
	if q == (roomQuery{}) {
		return a.allRooms(), nil
	}
	if list, cached := a.roomList.gathered.Get(q, roomPageLife, maxGathered, a.gatherRooms); cached {
		return list, nil
	}
	return q.cut(a.allRooms()), nil
}

func (a *API) allRooms() []room {
	list, _ := a.roomList.all.Get(roomQuery{}, allRoomsLife, 1, a.gatherRooms)
	return list
}

// gatherRooms merges the pages of all nodes.
func (a *API) gatherRooms(q roomQuery) []room {
	parts, _ := peers.CallAll(a.peers.Life(), a.peers, roomsMethod, q)
	all := slices.Concat(parts...)
	slices.SortFunc(all, func(x, y room) int { return strings.Compare(x.Code, y.Code) })
	return q.cut(slices.CompactFunc(all, func(x, y room) bool { return x.Code == y.Code })) // while one migrates
}

func (a *API) handleRooms(_ context.Context, _ string, q roomQuery) ([]room, error) {
	list, _ := a.roomList.own.Get(roomQuery{}, ownRoomsLife, 1, a.ownRooms)
	return q.cut(list), nil
}

func (a *API) ownRooms(roomQuery) (list []room) {
	for _, m := range a.host.All() {
		i, code := m.Info(), rooms.Code(m.ID())
		if code == "" || m.Labels[host.RoomLabel] != "public" || i.Outcome != 0 || i.Locked || i.Claimed() >= i.Seats ||
			len(i.Playing) == 0 || m.Superseded() {
			continue
		}
		first := slices.IndexFunc(i.Roster, func(p loop.Participant) bool {
			return !p.Spectator && !loop.IsFiller(p.ID)
		})
		if first < 0 {
			continue
		}
		x := room{Code: code, Game: i.Game, Host: i.Roster[first].Name, Players: i.Claimed(), Seats: i.Seats}
		x.Region, x.Listing = a.peers.Meta().Region, i.Listing
		if settings := m.PublicSettings(); len(settings) <= maxListedSettings && json.Valid(settings) {
			x.Settings = settings
		}
		list = append(list, x)
	}
	slices.SortFunc(list, func(x, y room) int { return strings.Compare(x.Code, y.Code) })
	return list[:min(len(list), maxListedRooms)]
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
