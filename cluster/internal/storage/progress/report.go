package progress

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// Report has all that the writes of a round can depend on. Its JSON form is stored while the game's hook fails.
type Report struct {
	Match     string            `json:"match"`
	Game      string            `json:"game"`
	Round     uint32            `json:"round"`
	Ended     time.Time         `json:"ended"`
	Labels    map[string]string `json:"labels,omitempty"`
	Result    []byte            `json:"result,omitempty"`
	Scored    bool              `json:"scored,omitempty"`
	Abandoned bool              `json:"abandoned,omitempty"`
	CalledOff bool              `json:"called_off,omitempty"`
	Lines     []Line            `json:"lines,omitempty"`

	Rated   Verdict             `json:"rated"`             // if the round is rated
	Unrated []store.Unrated     `json:"unrated,omitempty"` // if it is not
	Aliases map[string][]string `json:"aliases,omitempty"` // see store.Result
}

// Line is a player's loop.Standing.
type Line struct {
	ID       string `json:"id"`
	Name     string `json:"name,omitempty"`
	Team     uint32 `json:"team,omitempty"`
	Points   int64  `json:"points,omitempty"`
	Bot      bool   `json:"bot,omitempty"`
	Left     bool   `json:"left,omitempty"`
	Unscored bool   `json:"unscored,omitempty"`
	Absent   bool   `json:"absent,omitempty"`
	Final    bool   `json:"final,omitempty"` // the game has fixed the points
}

// SetsRecord reports whether a line counts as a personal best. The points of a player who has left count only if they
// are earned ones: an unfinished run has a low time and few strokes.
func (x Line) SetsRecord(lowerIsBetter bool) bool {
	return !x.Bot && !x.Unscored && (!x.Left || x.Points > 0 && !lowerIsBetter)
}

func (r *Round) report(lowerIsBetter bool, ended time.Time) *Report {
	out := &Report{
		Match: r.Match, Game: r.Game, Round: r.Round, Ended: ended, Labels: r.Labels, Result: r.Result,
		Scored: r.Scored, Abandoned: r.Abandoned, CalledOff: r.CalledOff,
		Rated: r.Judge(lowerIsBetter), Unrated: r.Unrated(store.UnratedQueue).Unrated, Aliases: r.aliases,
	}
	for _, x := range r.Lines {
		if x.ID != "" {
			out.Lines = append(out.Lines, Line{
				ID: x.ID, Name: x.Name, Team: x.Team, Points: int64(x.Points), Bot: x.Bot, Left: x.Left,
				Unscored: x.Unscored, Absent: x.Absent, Final: x.Final.Tick != 0,
			})
		}
	}
	return out
}
