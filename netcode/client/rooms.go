package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// RoomOptions holds the options for [Server.CreateRoom]. The zero value is a private room of the server's first game.
type RoomOptions struct {
	Game     string
	Public   bool // list the room in Server.Rooms
	Seats    int  // 0 means the game's default
	Settings any  // sent as JSON; the game's Def.Room must accept them
}

// CreateRoom creates a room and returns the player's place in it. Others join with its Code.
func (s *Server) CreateRoom(ctx context.Context, o RoomOptions) (Place, error) {
	return s.place(ctx, "v1/rooms", map[string]any{"game": o.Game, "public": o.Public, "seats": o.Seats,
		"settings": o.Settings})
}

// JoinCode returns a place in the room with the given code, which may be passed as the player typed or pasted it.
func (s *Server) JoinCode(ctx context.Context, code string) (Place, error) {
	return s.place(about(ctx, code), "v1/join", map[string]any{"code": code})
}

// Page selects a part of a list. The zero value is the first 20 items.
type Page struct {
	After string // the cursor that came with the previous page
	Limit int    // the number of items, up to 100; 0 means 20
}

func (p Page) query() url.Values {
	q := url.Values{"after": {p.After}}
	if p.Limit != 0 {
		q.Set("limit", strconv.Itoa(p.Limit))
	}
	return q
}

// Room is a public room with a free seat.
type Room struct {
	Code, Game     string
	Host           string // the name of the player who has been in the room longest
	Players, Seats int
	Settings       json.RawMessage // the room's public settings; see game.Def.PublicSettings
	Listing        json.RawMessage // what the game lists of its state; nil if it lists nothing
	Region         string          // of the room's node; "" if it has none
}

// Rooms lists the public rooms of a game, or of all games if game is "". next is the Page.After of the next page, or ""
// on the last page.
func (s *Server) Rooms(ctx context.Context, game string, page Page) (rooms []Room, next string, err error) {
	return s.RoomsWith(ctx, RoomFilter{Game: game}, page)
}

// A RoomFilter selects public rooms. The zero value selects all.
type RoomFilter struct {
	Game string

	// Listing and Settings are sent as JSON objects, such as map[string]any{"phase": "lobby"}. A room is listed if its
	// listing and its public settings have the same value for each of their members.
	Listing, Settings any
}

// RoomsWith is like [Server.Rooms], with a filter.
func (s *Server) RoomsWith(ctx context.Context, f RoomFilter, page Page) (rooms []Room, next string, err error) {
	var answer struct {
		Rooms []Room
		Next  string
	}
	q := page.query()
	q.Set("game", f.Game)
	for name, filter := range map[string]any{"listing": f.Listing, "settings": f.Settings} {
		b, err := encodeUnlessEmpty(name, filter)
		if err != nil {
			return nil, "", err
		}
		if b != nil {
			q.Set(name, string(b))
		}
	}
	err = s.asPlayer(ctx, http.MethodGet, "v1/rooms?"+q.Encode(), nil, &answer)
	return answer.Rooms, answer.Next, err
}

// An OwnMatch is a match in which the player has a seat. Use [Server.Join] to return to it.
type OwnMatch struct {
	Match          string `json:"match_id"`
	Code           string // if it is a room
	Game           string
	Players, Seats int
}

// Matches lists the matches in which the player has a seat.
func (s *Server) Matches(ctx context.Context) ([]OwnMatch, error) {
	var answer struct{ Matches []OwnMatch }
	err := s.asPlayer(ctx, http.MethodGet, "v1/me/matches", nil, &answer)
	return answer.Matches, err
}

// OwnResult is a match in which the player had a seat when it ended.
type OwnResult struct {
	Match   string `json:"match_id"`
	Code    string // if it was a room
	Game    string
	Outcome string // finished, or why there is no result: failed, shutdown or lost
	Ended   time.Time
	Player  uint32 // the player's number in a finished match
	Team    uint32
	Result  json.RawMessage // as sent to players; a base64 string if it is not JSON; nil if there is none
}

// Results lists the player's matches that have ended, newest first. Each stays in the list for the match's seat hold
// time.
func (s *Server) Results(ctx context.Context) ([]OwnResult, error) {
	var answer struct{ Results []OwnResult }
	err := s.asPlayer(ctx, http.MethodGet, "v1/me/results", nil, &answer)
	return answer.Results, err
}
