package playerapi

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

type ticket struct {
	ID     string  `json:"ticket_id,omitempty" doc:"left out while a party gathers: repeat the POST once a second"`
	State  string  `json:"state" doc:"gathering, waiting, accepting, assigned or expired"`
	Waited float64 `json:"waited_s"`
	Text   string  `json:"text" doc:"why the ticket waits or has expired, for the player"`
	Place  *Place  `json:"place,omitempty" doc:"the caller's own, once assigned"`

	Reason   string            `json:"reason,omitempty" doc:"the code of text, such as players, skill or declined"`
	Estimate *float64          `json:"estimate_s,omitempty" doc:"estimated further wait; left out if unknown"`
	Hopeless bool              `json:"hopeless,omitempty" doc:"waiting cannot help"`
	Accept   *readyCheck       `json:"accept,omitempty" doc:"while the state is accepting"`
	Role     string            `json:"role,omitempty" doc:"the caller's own, once assigned"`
	Choices  map[string]string `json:"choices,omitempty" doc:"those of the match, once assigned"`

	Position int     `json:"position,omitempty" doc:"in the line for room, in players, from 1"`
	Region   string  `json:"region,omitempty" doc:"whose line that is"`
	Rest     float64 `json:"rest_s,omitempty" doc:"with pending: pause for so long before the next poll"`

	LineToken string `json:"line_token,omitempty" doc:"while it is in line: store it, and pass it to polls as line"`
}

type readyCheck struct {
	ID       string  `json:"id" doc:"ask the player once for each id"`
	Left     float64 `json:"left_s"`
	Accepted int     `json:"accepted"`
	Players  int     `json:"players"`
	Mine     bool    `json:"mine" doc:"the caller has accepted"`
}

// statusTexts are for players, by reason. They say nothing about other parties.
var statusTexts = map[string]string{
	lobby.CauseSearching: "looking for a match",
	lobby.CauseStarting:  "starting the match",
	lobby.CauseInMatch:   "waiting until you and your party are out of your last match",
	lobby.CauseAbsent:    "waiting for a player of the party to come back",
	lobby.CauseIsolated:  "waiting longer, because you or others on your network have left or missed matches",
	lobby.CauseCapacity:  "waiting for a server that can start the match",

	lobby.CauseStartFailed: "the game cannot start a match, and the server keeps trying",

	"skill":        "waiting for players of similar skill",
	"ping":         "your ping is high, so the search takes longer",
	"region":       "waiting for players in your region",
	"attributes":   "waiting for players with the same settings",
	"choices":      "waiting for players who share your choices",
	"roles":        "waiting for players in other roles",
	"party_sizes":  "waiting for parties that fit into teams",
	"even_parties": "waiting for parties of similar size",

	lobby.CauseTimeout:       "no match was found in time",
	lobby.CauseDeclined:      "you or a player of your party declined the match",
	lobby.CauseNotAccepted:   "you or a player of your party did not accept the match in time",
	lobby.CauseCannotAccept:  "this queue now asks players to accept matches, which this version of the game cannot do",
	lobby.CauseBanned:        "a player of the party is banned",
	lobby.CauseSignedIn:      "a player has signed in to an account that is waiting already",
	lobby.CauseConfiguration: "the queue has changed: enter it again",
}

func waiting(id string) ticket {
	out := ticket{ID: id, State: "waiting"}
	out.because(lobby.CauseSearching)
	return out
}

func gathering(text string) ticket { return ticket{State: "gathering", Reason: "party", Text: text} }

func (t *ticket) because(reason string) {
	t.Reason, t.Text = reason, cmp.Or(statusTexts[reason], statusTexts[lobby.CauseSearching])
}

// explain says why a ticket waits, and for about how long.
func (t *ticket) explain(why matchmaker.Explanation, spot *lobby.Spot) {
	t.because(cmp.Or(why.Reason, lobby.CauseSearching))
	t.Hopeless = why.Hopeless
	if why.EstimateS != nil {
		t.Estimate = new(math.Ceil(*why.EstimateS))
	}
	switch missing := why.Needed - why.Players; {
	case t.Reason == lobby.CauseCapacity && spot != nil:
		t.Position, t.Region, t.Text = spot.Position, spot.Region, lineText(spot)
	case t.Reason == "players" && missing == 1:
		t.Text = "waiting for 1 more player"
	case t.Reason == "players" && missing > 1:
		t.Text = fmt.Sprintf("waiting for %d more players", missing)
	case t.Reason == "roles" && len(why.MissingRoles) > 0:
		t.Text = "waiting for players in these roles: " + strings.Join(why.MissingRoles, ", ")
	case t.Reason == "ping" && t.Hopeless:
		t.Text = "your ping is too high for this queue"
	case t.Reason == "region" && t.Hopeless:
		t.Text = "this queue has no server in your regions"
	case t.Reason == lobby.CauseLeaverWait && t.Estimate != nil:
		left := int(*t.Estimate)
		t.Text = fmt.Sprintf("the search begins in %d:%02d, because you or your party left, missed or declined a match",
			left/60, left%60)
	}
}

// ask shows a ready check to one of a ticket's players.
func (t *ticket) ask(c *lobby.ReadyCheck, player string) {
	t.State, t.Reason, t.Text = lobby.Accepting, lobby.CauseReadyCheck, "match found: accept it to play"
	t.Accept = &readyCheck{
		ID: c.ID, Left: seconds(c.Left), Accepted: c.Accepted, Players: c.Players,
		Mine: !slices.Contains(c.Pending, player),
	}
	if t.Accept.Mine {
		t.Text = fmt.Sprintf("%d of %d players have accepted", c.Accepted, c.Players)
	}
}
