package vocab

import ()

// MatchQuery says which running matches to return.
type MatchQuery struct {
	After  string            `json:"after,omitempty"` // ids above it
	Limit  int               `json:"limit"`           // 1 to 1,000
	Game   string            `json:"game,omitempty"`  // "": any
	State  string            `json:"state,omitempty"` // waiting, running, ended; "": any
	Labels map[string]string `json:"labels,omitempty"`
	Brief  bool              `json:"brief,omitempty"` // without scores and result
}

// Takes reports whether a match is one of those that q asks for, whatever its id.
func (q *MatchQuery) Takes(m *Match) bool {
	for name, v := range q.Labels {
		if have, ok := m.Labels[name]; !ok || have != v {
			return false
		}
	}
	return (q.Game == "" || m.Game == q.Game) && (q.State == "" || m.State == q.State)
}

// ResultQuery says which results to return: those above a time and id.
type ResultQuery struct {
	After   int64  `json:"after"`    // Unix time of the end in ms
	AfterID string `json:"after_id"` // of a match that ended then
	Limit   int    `json:"limit"`    // 1 to 1,000
	Game    string `json:"game"`     // "": any
}

// Audience is who is told something: the players of a match, of a node, or all.
type Audience struct {
	Match string // or
	Node  string // or neither
}

// Told says who was told something.
type Told struct {
	Matches int      `json:"matches" doc:"number of matches that received the message"`
	Players int      `json:"players" doc:"for whom it is queued, including bots, spectators and the disconnected"`
	Missing []string `json:"missing,omitempty" doc:"nodes that did not respond"`
}
