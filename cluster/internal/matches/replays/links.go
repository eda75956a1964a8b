package replays

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/netcode/token"
)

// Path is where the links of a player listener begin.
const Path = "/v1/replays/"

const (
	linkLife   = 24 * time.Hour
	maxIDs     = 8               // of one player in a link
	storedSoon = 6 * time.Second // by when a tick of a running match is in a segment, even if the match is idle
)

var (
	// ErrNoReplay is the problem of a match without a replay.
	ErrNoReplay = httpapi.NewProblem(http.StatusNotFound, "no-replay",
		"this match was not recorded, or its replay has expired or was deleted")
	errNoSeat   = httpapi.NewProblem(http.StatusForbidden, "forbidden", "you have had no seat in this match")
	errLongLink = httpapi.NewProblem(http.StatusForbidden, "forbidden",
		"only an admin may set ttl_seconds to more than a day and the delay")
)

// ReplayLink lets its bearer watch a match.
type ReplayLink struct {
	URL     string    `json:"url" doc:"for a client; its path works on every node, and behind a cache"`
	Token   string    `json:"token" doc:"the last part of that path"`
	Page    string    `json:"page_url" doc:"the game's web page, with the token in its fragment"`
	Expires time.Time `json:"expires"`
}

// ReplayRequest says what a link allows.
type ReplayRequest struct {
	Viewpoints []string `json:"viewpoints,omitempty" max:"16" doc:"such as overview, team-1, player-3 or players"`
	Player     string   `json:"player_id,omitempty" max:"64" doc:"adds the viewpoint of the player with this id"`
	Delay      int      `json:"delay_seconds,omitempty" min:"0" max:"2592000" doc:"how old a tick must be"`
	TTL        int      `json:"ttl_seconds,omitempty" min:"0" max:"31536000" doc:"default: a day and the delay"`
}

// A grant in a token is the id of a viewpoint, one of these groups, or "player:" or "screen:" with a segment.PlayerKey.
var groups = []string{"players", "screens", "teams"}

// openGrants are those that token.Replay.Open adds.
var openGrants = []string{"overview", "teams", "players", "sight", "public"}

// grantsNow returns the grants of a link that are in force.
func grantsNow(link *token.Replay, v *survey) []string {
	if link.Open && v.over {
		return append(strings.Fields(link.Grants), openGrants...)
	}
	return strings.Fields(link.Grants)
}

// granted returns the id of the viewpoint that a grant gives of a view, or "".
func granted(grant string, view segment.View) string {
	id := view.ID
	if strings.HasPrefix(grant, "screen") {
		id = strings.Replace(id, "player", "screen", 1)
	}
	if kind, _, _ := strings.Cut(id, "-"); grant == id || grant == kind+"s" || grant == kind+":"+view.Key {
		return id
	}
	return ""
}

// allowed returns the viewpoints that a link allows, in the order of its grants.
func allowed(link *token.Replay, v *survey) (list []segment.View) {
	listed := map[string]bool{"": true}
	for _, grant := range grantsNow(link, v) {
		first := len(list)
		for _, view := range v.views {
			if view.ID = granted(grant, view); !listed[view.ID] {
				list, listed[view.ID] = append(list, view), true
			}
		}
		slices.SortFunc(list[first:], func(a, b segment.View) int {
			return cmp.Or(cmp.Compare(len(a.ID), len(b.ID)), cmp.Compare(a.ID, b.ID))
		})
		if strings.Contains(grant, ":") { // of one player's seats, the last comes first
			slices.Reverse(list[first:])
		}
	}
	return list
}

// allows reports whether the index of a link has a viewpoint.
func allows(link *token.Replay, v *survey, id string) bool {
	view, ok := v.view(id)
	first, last := overlap(view, v.spans)
	return ok && first <= last &&
		slices.ContainsFunc(grantsNow(link, v), func(grant string) bool { return granted(grant, view) == id })
}

// grantsOf returns the grants for the viewpoints of a player, of the kind "player" or "screen".
func (s *Service) grantsOf(ctx context.Context, kind, match, player string) (grants []string) {
	s.cfg.Players.TryLoad(ctx, player)
	ids := s.cfg.Players.IDs(player)
	for _, id := range ids[:min(len(ids), maxIDs)] {
		grants = append(grants, kind+":"+segment.PlayerKey(match, id))
	}
	return grants
}

// whole surveys a replay without a delay or its views, after it has set some marks.
func (s *Service) whole(ctx context.Context, match string, marks archive.Marks) *survey {
	return s.survey(ctx, holdingRequest{Match: match, Until: math.MaxInt64, Marks: marks})
}

// Link returns a link on the node at playURL. Errors are an *httpapi.Problem, or wrap vocab.ErrUnreachable.
func (s *Service) Link(ctx context.Context, playURL, match string, in ReplayRequest) (ReplayLink, error) {
	var grants []string
	if in.Player != "" {
		grants = s.grantsOf(ctx, "player", match, in.Player)
	}
	for _, id := range in.Viewpoints {
		if _, _, ok := parseViewpoint(id); !ok && !slices.Contains(groups, id) {
			return ReplayLink{}, httpapi.Invalid("viewpoint %.40q: want public, sight, overview, team-N, player-N, "+
				"screen-N, teams, players or screens", id)
		}
	}
	if grants = append(grants, in.Viewpoints...); len(grants) == 0 {
		return ReplayLink{}, httpapi.Invalid("viewpoints or player_id is required")
	}
	if err := s.whole(ctx, match, archive.Marks{}).check(); err != nil {
		return ReplayLink{}, err
	}
	link := token.Replay{Match: match, Grants: strings.Join(grants, " "), Delay: uint32(in.Delay), Live: true}
	life := cmp.Or(time.Duration(in.TTL)*time.Second, linkLife+time.Duration(in.Delay)*time.Second)
	return s.sign(ctx, playURL, link, life)
}

// PlayerLink is Link for somebody who has played in the match.
func (s *Service) PlayerLink(ctx context.Context, playURL, match, player string) (ReplayLink, error) {
	link := token.Replay{Match: match, Grants: strings.Join(s.grantsOf(ctx, "player", match, player), " ")}
	for began := time.Now(); ; {
		v := s.survey(ctx, holdingRequest{Match: match, Until: math.MaxInt64, Views: true})
		switch err := v.check(); {
		case err != nil:
			return ReplayLink{}, err
		case len(newIndex(&link, v).Viewpoints) > 0:
			def, _ := s.cfg.Games.Find(v.spans[0].Game) // a game that is gone opens nothing
			link.Open, link.Rounds = def.OpenReplays || def.OpenRounds, def.OpenRounds
			return s.sign(ctx, playURL, link, linkLife)
		case !v.more || time.Since(began) >= storedSoon:
			return ReplayLink{}, cmp.Or(v.incomplete(), error(errNoSeat))
		}
		select {
		case <-ctx.Done():
			return ReplayLink{}, ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

// ReviewLink is Link for all viewpoints, beginning with a suspect's screen. host is that of an admin.Call.
func (s *Service) ReviewLink(ctx context.Context, host, match, suspect string) (ReplayLink, error) {
	if err := s.whole(ctx, match, archive.Marks{Held: s.now()}).check(); err != nil {
		return ReplayLink{}, err
	}
	grants := slices.Concat(s.grantsOf(ctx, "screen", match, suspect), openGrants, []string{"screens"})
	link := token.Replay{Match: match, Grants: strings.Join(grants, " ")}
	return s.sign(ctx, s.cfg.PlayURL(host), link, linkLife)
}

// issuedBy begins a last grant, which gives no viewpoint: it has the admin.Issuer of the link.
const issuedBy = " issuer:"

// revoked reports whether a link is from an operator who has been revoked since.
func (s *Service) revoked(link *token.Replay) bool {
	_, mark, issued := strings.Cut(link.Grants, issuedBy)
	return issued && s.cfg.Revoked(mark)
}

func (s *Service) sign(ctx context.Context, playURL string, link token.Replay, life time.Duration) (ReplayLink, error) {
	if mark := admin.Issuer(ctx); mark != "" {
		link.Grants += issuedBy + mark
	}
	link.Expiry = time.Now().Add(life + time.Second - 1).Truncate(time.Second).UTC()
	signed, err := s.cfg.Keys.SealReplay(link)
	if err != nil {
		return ReplayLink{}, httpapi.Invalid("too many viewpoints for one link: use teams, players or screens")
	}
	base := address.Base(playURL)
	return ReplayLink{base + Path + signed, signed, base + "/#replay=" + signed, link.Expiry}, nil
}
