package seatbots

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// A Quota says how many filler bots a match should have.
type Quota struct {
	Bots    int // as far as seats are free
	Awaited int // people with a reservation, whose seats no new bot takes
}

// seats has the bots that should play, by id.
type seats map[string]loop.Participant

// queueSeats returns the seats that a queue has given to bots, unless the game or an operator has taken them away.
func queueSeats(lineup game.Lineup) seats {
	wanted := seats{}
	for _, e := range lineup {
		if loop.IsStandIn(e.ID) && (e.Seated() || e.Status == game.StatusExpected || e.Status == game.StatusAbsent) {
			wanted[e.ID] = loop.Participant{ID: e.ID, Name: e.Name, Team: e.Team}
		}
	}
	return wanted
}

// countFillers returns how many seats fillers have.
func countFillers(i *loop.Info) (n int) {
	for _, p := range i.Roster {
		if loop.IsFiller(p.ID) && !p.Spectator {
			n++
		}
	}
	return n
}

// fillerSeats returns the fillers that should stay or join, and the ids of those that should leave. Only fillers that
// give way ever should. Everybody sees who leaves, so that does not depend on secret teams.
func fillerSeats(i *loop.Info, q Quota, secretTeams bool) (wanted seats, surplus []string) {
	roster := slices.Clone(i.Roster)
	if secretTeams {
		for k := range roster {
			roster[k].Team = 0
		}
	}
	for range i.Taken - i.Claimed() - q.Bots {
		k := loop.SpareFiller(roster, 0)
		surplus = append(surplus, roster[k].ID)
		roster = slices.Delete(roster, k, k+1)
	}
	wanted = seats{}
	for _, p := range roster {
		if loop.IsFiller(p.ID) && !p.Spectator {
			wanted[p.ID] = loop.Participant{ID: p.ID, Name: p.Name}
		}
	}
	people := i.Taken - len(wanted)
	for n := 1; !i.Locked && len(wanted) < min(q.Bots, i.Seats-people-q.Awaited); n++ {
		if id := loop.FillerID(n); !slices.Contains(i.Removed, id) {
			wanted[id] = loop.Participant{ID: id, Name: fmt.Sprint("Bot ", n)}
		}
	}
	return wanted, surplus
}

// hasPerson reports whether somebody is connected for whom bots play. A queue's bots also play for those of a load
// test, whose match could not begin otherwise.
func hasPerson(i *loop.Info) bool {
	return slices.ContainsFunc(i.Roster, func(p loop.Participant) bool {
		return p.Online && !p.Spectator && !loop.IsStandIn(p.ID) && (!p.Bot || len(i.Lineup) > 0)
	})
}

// awaitsPerson reports whether a person of a lineup is disconnected, or has yet to come.
func awaitsPerson(lineup game.Lineup) bool {
	return slices.ContainsFunc(lineup, func(e game.Entry) bool {
		return !loop.IsStandIn(e.ID) && (e.Status == game.StatusAway || e.Status == game.StatusExpected)
	})
}
