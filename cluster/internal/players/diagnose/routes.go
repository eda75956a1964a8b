package diagnose

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

// Routes are the operations of the admin API about diagnostics.
func (s *Service) Routes() []admin.Route {
	return []admin.Route{
		admin.Op("getMatchDiagnostics", "GET /v1/matches/{id}/diagnostics", http.StatusOK,
			"Get the pings and delays of a match, running or ended, and the cause of lag", s.getMatch).
			Fails(ErrNone, vocab.ErrNoPlayer, vocab.ErrUnreachable),
		admin.Op("getPlayerDiagnostics", "GET /v1/players/{id}/diagnostics", http.StatusOK,
			"Find a player's matches by time, with their pings and the cause of lag", s.getPlayer),
	}
}

// Period is the time that a complaint is about, in Unix milliseconds.
type Period struct{ From, To int64 }

// Always is the Period of a complaint without a time.
var Always = Period{0, math.MaxInt64 / 2}

// parsePeriod reads the parameter at. A whole minute stands for all of that minute.
func parsePeriod(at string) (Period, error) {
	if at == "" {
		return Always, nil
	}
	at = strings.ReplaceAll(at, " ", "+") // of a zone, which a query turns into a space unless it is escaped
	t, err := time.Parse(time.RFC3339, at)
	if err != nil {
		t, err = time.Parse("2006-01-02T15:04Z07:00", at)
	}
	if err != nil {
		return Period{}, fmt.Errorf("%w: at must be a date and time with a zone, such as 2027-01-31T21:05+01:00",
			vocab.ErrInvalid)
	}
	if t.Equal(t.Truncate(time.Minute)) {
		return Period{t.UnixMilli(), t.Add(time.Minute).UnixMilli()}, nil
	}
	return Period{t.UnixMilli(), t.UnixMilli()}, nil
}

type matchIn struct {
	ID     string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"match id"`
	At     string `query:"at" max:"40" doc:"time of the lag, as in RFC 3339, with or without seconds; default: any"`
	Player string `query:"player" max:"64" pattern:"^[!-~]*$" doc:"id of the only player to show and to explain the lag of"`
}

func (s *Service) getMatch(c *admin.Call, in matchIn) (MatchDiagnostics, error) {
	period, err := parsePeriod(in.At)
	if err != nil {
		return MatchDiagnostics{}, err
	}
	log, err := s.Match(c, in.ID)
	if err != nil {
		return MatchDiagnostics{}, err
	}
	if in.Player != "" {
		if log = log.Only(s.ids(c, in.Player)...); len(log.Players) == 0 {
			return MatchDiagnostics{}, vocab.ErrNoPlayer
		}
	}
	return Show(in.ID, log, period), nil
}

type playerIn struct {
	ID    string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
	At    string `query:"at" max:"40" doc:"time of the lag, as in RFC 3339, with or without seconds; default: any"`
	Limit int    `query:"limit" min:"1" max:"100" default:"20" doc:"maximum number of matches"`
}

type playerDiagnostics struct {
	Verdict *LagVerdict        `json:"verdict,omitempty" doc:"for all of the matches; left out if there is none"`
	Matches []MatchDiagnostics `json:"matches" doc:"within a minute of the time, the latest first; only this player"`
	Missing []string           `json:"missing,omitempty" doc:"nodes that did not answer, and store"`
}

func (s *Service) getPlayer(c *admin.Call, in playerIn) (out playerDiagnostics, err error) {
	period, err := parsePeriod(in.At)
	if err != nil {
		return out, err
	}
	list, silent := s.Player(c, in.ID,
		Query{period.From - loop.NearIncident, period.To + loop.NearIncident, cmp.Or(in.Limit, 20)})
	out = playerDiagnostics{Matches: []MatchDiagnostics{}, Missing: silent}
	var best loop.LagVerdict
	for _, x := range list {
		shown := Show(x.Match, x.Log, period)
		if v := x.Log.Explain(period.From, period.To); out.Verdict == nil || v.Outweighs(best) {
			best, out.Verdict = v, &shown.Verdict
		}
		out.Matches = append(out.Matches, shown)
	}
	return out, nil
}
