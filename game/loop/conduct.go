package loop

import (
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// MissedAmong is the largest number of players among whom a missing one spoils the match. Otherwise a match of a
// hundred would hardly ever count.
const MissedAmong = 16

// NoShows returns the ids of the original players for whom the others have waited in vain: they never came, or only
// when somebody had waited for game.ArrivalSeconds and given up. spoiled says that they are enough to spoil the match.
func (i *Info) NoShows() (ids []string, spoiled bool) {
	gaveUp, originals := uint32(math.MaxUint32), 0
	for k := range i.Lineup {
		if e := &i.Lineup[k]; e.Early && e.Since >= uint32(game.ArrivalSeconds*i.Hz) {
			gaveUp = min(gaveUp, e.Since)
		}
	}
	for _, e := range i.Lineup {
		if e.Replacement {
			continue
		}
		originals++
		if !e.Bot && (e.Came == 0 || e.Came > gaveUp) {
			ids = append(ids, e.ID)
		}
	}
	return ids, len(ids) > 0 && len(ids)*MissedAmong >= originals
}

// Leaver reports whether a player of the lineup is absent, or has left others who were playing a complete match. Only
// the first of a team to go is a leaver. A player whose seat is held is one only once the match is over.
func (i *Info) Leaver(id string) bool {
	e := i.Lineup.Find(id)
	switch {
	case e.Bot:
		return false
	case e.Came == 0:
		return e.Status == game.StatusAbsent
	case !e.Early || e.Finished || e.Status == game.StatusAway && !i.Concluded:
		return false
	}
	if _, spoiled := i.NoShows(); spoiled {
		return false
	}
	opposed := false
	for _, x := range i.Lineup {
		mate, stayed := x.Team == e.Team && e.Team != 0, x.Status == game.StatusPlaying || x.Since > e.Since
		if mate && x.Early && !x.Finished && x.Since < e.Since && len(i.Lineup) <= 2*MissedAmong {
			return false
		}
		opposed = opposed || x.Came != 0 && stayed && !mate && !x.Bot
	}
	return opposed
}

// Stranded reports whether a player came to a match that no-shows have spoiled or the game has called off, through no
// fault of their own.
func (i *Info) Stranded(id string) bool {
	ids, spoiled := i.NoShows()
	awaited := slices.ContainsFunc(i.Lineup, func(e game.Entry) bool {
		return e.Status == game.StatusExpected && !e.Replacement && !e.Bot
	})
	return i.Lineup.Find(id).Came != 0 && !slices.Contains(ids, id) && !i.Leaver(id) &&
		(i.CalledOff || spoiled && (!awaited || i.Outcome != 0))
}
