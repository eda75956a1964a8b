package reports

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/diagnose"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

var errNoReport = httpapi.NewProblem(http.StatusNotFound, "no-such-report", "the report is unknown, or has expired")

// Routes are the operations of the admin API about reports.
func (s *Service) Routes() []admin.Route {
	return []admin.Route{
		admin.Op("listReports", "GET /v1/reports", http.StatusOK,
			"List the reports that players have made of each other, newest first", s.list),
		admin.Op("getReport", "GET /v1/reports/{id}", http.StatusOK,
			"Get a report with the diagnostics of both players", s.get).Fails(errNoReport, vocab.ErrUnreachable),
		admin.Op("reviewReport", "POST /v1/reports/{id}/review", http.StatusOK,
			"Sign a link to the replay of a report, which shows the reported player's screen", s.review).
			Fails(errNoReport, replays.ErrNoReplay, vocab.ErrUnreachable),
		admin.Op("closeReport", "POST /v1/reports/{id}/close", http.StatusOK,
			"Mark a report as dealt with", s.close).Fails(errNoReport, vocab.ErrUnreachable),
		admin.Op("reopenReport", "DELETE /v1/reports/{id}/close", http.StatusOK,
			"Open a closed report again", s.reopen).Fails(errNoReport, vocab.ErrUnreachable),
	}
}

// Report is a store.Report as the admin API and the webhook show it.
type Report struct {
	ID      string    `json:"report_id"`
	Match   string    `json:"match_id"`
	Game    string    `json:"game"`
	Created time.Time `json:"created"`
	Reason  string    `json:"reason" doc:"the code that the client has sent"`
	Text    string    `json:"text" doc:"the reporter's words, which may look like markup; empty after their deletion"`
	Closed  time.Time `json:"closed,omitzero" doc:"when an operator has closed it; absent while it is open"`

	Player       string `json:"player_id" doc:"who is reported; empty after their deletion"`
	PlayerName   string `json:"player_name"`
	Reporter     string `json:"reporter_id" doc:"empty after their deletion"`
	ReporterName string `json:"reporter_name"`

	Diagnostics *diagnose.MatchDiagnostics `json:"diagnostics,omitempty" doc:"of the player, then the reporter"`
}

func show(r store.Report) Report {
	out := Report{
		ID: r.ID, Match: r.Match, Game: r.Game, Created: time.UnixMilli(r.Created).UTC(), Reason: r.Reason,
		Text: r.Text, Player: r.Player.ID, PlayerName: r.Player.Name,
		Reporter: r.Reporter.ID, ReporterName: r.Reporter.Name,
	}
	if r.Closed != 0 {
		out.Closed = time.UnixMilli(r.Closed).UTC()
	}
	return out
}

// showWhole is show with the diagnostics.
func showWhole(r store.Report) Report {
	out := show(r)
	if log, err := loop.DecodeDiagnostics(r.Diagnostics); err == nil && len(log.Players) == 2 {
		for i, p := range []store.ReportParty{r.Player, r.Reporter} {
			log.Players[i].ID, log.Players[i].Name = p.ID, p.Name
		}
		out.Diagnostics = new(diagnose.Show(r.Match, log, diagnose.Always))
	}
	return out
}

type listIn struct {
	Player string `query:"player" max:"64" pattern:"^[!-~]*$" doc:"any id of the reported player"`
	Match  string `query:"match" max:"64" pattern:"^[!-~]*$" doc:"match id"`
	Game   string `query:"game" max:"64" pattern:"^[!-~]*$"`
	Reason string `query:"reason" max:"64" pattern:"^[!-~]*$" doc:"the code that the client has sent"`
	Status string `query:"status" enum:"open,closed" doc:"default: both"`
	After  string `query:"after" pattern:"^([0-9]{1,18}-[0-9a-f]{32})?$" doc:"cursor: next of the previous page"`
	Limit  int    `query:"limit" min:"1" max:"100" default:"20"`
}

type reportList struct {
	Reports []Report `json:"reports" doc:"without their diagnostics"`
	Next    string   `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
	Stored  bool     `json:"stored" doc:"false without a store: a report then ends with its node"`
	Missing []string `json:"missing,omitempty" doc:"nodes that did not answer, and store"`
}

func (s *Service) list(c *admin.Call, in listIn) (reportList, error) {
	limit := cmp.Or(in.Limit, 20)
	q := store.ReportQuery{Match: in.Match, Game: in.Game, Reason: in.Reason, Limit: limit + 1}
	q.Open, q.Closed = in.Status == "open", in.Status == "closed"
	if in.Player != "" {
		q.Players = s.ids(c, in.Player)
	}
	if created, id, ok := strings.Cut(in.After, "-"); ok {
		q.AfterID = id
		q.AfterTime, _ = strconv.ParseInt(created, 10, 64) // it has passed the pattern
	}
	list, silent := s.find(c, q)
	out := reportList{Reports: []Report{}, Stored: s.cfg.DB != nil, Missing: silent}
	if len(list) > limit {
		list, out.Next = list[:limit], fmt.Sprintf("%d-%s", list[limit-1].Created, list[limit-1].ID)
	}
	for _, r := range list {
		out.Reports = append(out.Reports, show(r))
	}
	return out, nil
}

type getIn struct {
	ID string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"report id"`
}

func (s *Service) get(c *admin.Call, in getIn) (Report, error) {
	switch list, silent := s.find(c, store.ReportQuery{ID: in.ID, Limit: 1}); {
	case len(list) > 0:
		c.Concerns(list[0].Match, list[0].Player.ID)
		return showWhole(list[0]), nil
	case len(silent) > 0:
		return Report{}, peers.Unavailable("no answer from %s", strings.Join(silent, ", "))
	}
	return Report{}, errNoReport
}

func (s *Service) close(c *admin.Call, in getIn) (Report, error) {
	return s.change(c, in, time.Now().UnixMilli())
}

func (s *Service) reopen(c *admin.Call, in getIn) (Report, error) { return s.change(c, in, 0) }

// change reads the report back, because only that shows whether the node or the store that has it could close it.
func (s *Service) change(c *admin.Call, in getIn, closed int64) (Report, error) {
	if err := s.setClosed(c, in.ID, closed); err != nil {
		return Report{}, err
	}
	r, err := s.get(c, in)
	if err == nil && r.Closed.IsZero() != (closed == 0) {
		return Report{}, vocab.ErrUnreachable
	}
	return r, err
}

func (s *Service) review(c *admin.Call, in getIn) (replays.ReplayLink, error) {
	r, err := s.get(c, in)
	if err != nil {
		return replays.ReplayLink{}, err
	}
	return s.cfg.Replays.ReviewLink(c, c.Host, r.Match, r.Player)
}
