package replays

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	surveyLife  = 500 * time.Millisecond
	segmentLife = time.Hour // in caches; this bounds how long they outlast a deletion
	maxCached   = 64 << 10  // bytes of a segment that the node itself keeps
	serveTime   = 8 * time.Second

	// Segments that are being fetched or prepared, in all and of one match. Further requests are shed.
	maxPending, maxPendingEach = 128, 16
)

var (
	errLink      = httpapi.NewProblem(http.StatusUnauthorized, "unauthorized", "the replay link is invalid")
	errExpired   = httpapi.NewProblem(http.StatusUnauthorized, "unauthorized", "the replay link has expired")
	errRevoked   = httpapi.NewProblem(http.StatusUnauthorized, "unauthorized", "the replay link has been revoked")
	errViewpoint = httpapi.NewProblem(http.StatusForbidden, "forbidden", "the link does not allow this viewpoint")
	errNoSegment = httpapi.NewProblem(http.StatusNotFound, "no-replay", "this link has no such segment, or not yet")
	errDamaged   = httpapi.NewProblem(http.StatusInternalServerError, "replay-damaged",
		"this part of the replay is damaged")
	errUnreadable = httpapi.NewProblem(http.StatusServiceUnavailable, "unreachable",
		"the replay cannot be read right now").RetryAfter(time.Second)
	errBusy = peers.Unavailable("too many viewers want different segments")
)

// ServeHTTP answers the GET requests below Path. The response depends on the URL alone, so any cache may share it.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Access-Control-Allow-Origin", "*")
	signed, rest, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, Path), "/")
	link, err := s.cfg.Keys.VerifyReplay(signed, time.Now())
	switch {
	case errors.Is(err, token.ErrExpired):
		err = errExpired
	case err != nil:
		err = errLink
	case s.revoked(&link):
		err = errRevoked
	case rest == "":
		err = s.serveIndex(w, signed, &link)
	default:
		err = s.serveSegment(w, rest, r.URL.Query().Get("version"), &link)
	}
	if errors.Is(err, segment.ErrDamaged) {
		err = errDamaged
	} else if errors.Is(err, vocab.ErrUnreachable) {
		err = errUnreadable
	}
	if err != nil && !admin.Fail(w, err) {
		s.report("cannot serve a replay", err, "match", link.Match)
		admin.Problem(w, http.StatusInternalServerError, "something has gone wrong on the server")
	}
}

// visible surveys the ticks that are old enough for a link.
func (s *Service) visible(link *token.Replay, maxAge time.Duration) *survey {
	v, _ := s.surveys.get(fmt.Sprint(link.Match, " ", link.Delay), maxAge, func() (*survey, bool, error) {
		ctx, cancel := s.cfg.Peers.Within(serveTime)
		defer cancel()
		v := s.survey(ctx, holdingRequest{Match: link.Match, Until: s.now() - 1000*int64(link.Delay), Views: true})
		if !v.more && !v.over && len(v.spans) > 0 { // between two owners, asleep, or lost
			record, known := s.cfg.Router.Record(link.Match)
			v.more = len(v.silent) > 0 || known && record.Live() || s.cfg.Router.Sleeps(ctx, link.Match)
		}
		return v, true, nil
	})
	return v
}

func (s *Service) serveIndex(w http.ResponseWriter, signed string, link *token.Replay) error {
	v := s.visible(link, surveyLife)
	if err := v.check(); err != nil {
		return err
	}
	x := newIndex(link, v)
	if len(x.Viewpoints) == 0 && !x.Live {
		return httpapi.NewProblem(http.StatusNotFound, "no-replay", "the replay has none of this link's viewpoints")
	}
	x.GameVersion = s.namesVersion(x.Game)
	for _, node := range place.Homes(x.Match, s.others()) {
		if url := s.cfg.Peers.DirectURL(node); url != "" {
			x.Alternatives = append(x.Alternatives, address.Base(url)+Path+signed)
		}
	}
	w.Header().Set("Cache-Control", "public, max-age=1")
	httpapi.JSON(w, http.StatusOK, x)
	return nil
}

// parseViewpoint is segment.ParseViewpoint, which also takes a player's screen.
func parseViewpoint(id string) (v game.Viewpoint, screen, ok bool) {
	if number, screen := strings.CutPrefix(id, "screen-"); screen {
		v, ok = segment.ParseViewpoint("player-" + number)
		return v, true, ok
	}
	v, ok = segment.ParseViewpoint(id)
	return v, false, ok
}

// parseRef reads EPOCH/FIRST-LAST, in its one spelling.
func parseRef(path string) (ref archive.Ref, ok bool) {
	_, _ = fmt.Sscanf(path, "%d/%d-%d", &ref.Epoch, &ref.First, &ref.Last) // the comparison finds any mistake
	return ref, ref.First <= ref.Last && fmt.Sprintf("%d/%d-%d", ref.Epoch, ref.First, ref.Last) == path
}

// authorize returns why a link does not get a segment, or nil. v must be visible to that link.
func authorize(link *token.Replay, v *survey, id string, ref archive.Ref) error {
	switch err := v.check(); {
	case err != nil:
		return err
	case !v.has(item{Ref: ref}):
		return cmp.Or(v.incomplete(), error(errNoSegment))
	case allows(link, v, id):
		return nil
	case !link.Rounds:
		return errViewpoint
	}
	switch past, run := v.finishedRounds(), (segment.Head{Epoch: ref.Epoch}); {
	case !allows(link, past, id):
		return errViewpoint
	case !past.reaches(run.At(ref.Last)):
		return errNoSegment
	}
	return nil
}

func (s *Service) serveSegment(w http.ResponseWriter, path, version string, link *token.Replay) error {
	id, rest, _ := strings.Cut(path, "/")
	ref, ok := parseRef(rest)
	if !ok {
		return errNoSegment
	}
	stated, err := strconv.ParseUint(cmp.Or(version, "0"), 10, 32)
	if err != nil {
		return httpapi.Invalid("version %.20q: want the version of the game that the client was built for", version)
	}
	v := s.visible(link, surveyLife)
	if authorize(link, v, id, ref) != nil { // the viewer may have a newer index from another node
		time.Sleep(surveyLife / 10)
		v = s.visible(link, surveyLife/10)
		if err := authorize(link, v, id, ref); err != nil {
			return err
		}
	}
	current := s.namesVersion(v.spans[len(v.spans)-1].Game)
	body, err := s.body(v, id, ref, edition{shownMatch(link), min(uint32(stated), current)})
	if err != nil {
		return err
	}
	s.served.Add(1)
	h, life := w.Header(), max(0, min(segmentLife, time.Until(link.Expiry)))
	if uint32(stated) > current { // a node with that version may have other names
		life = 0
	}
	h.Set("Cache-Control", fmt.Sprintf("public, max-age=%d, immutable", life/time.Second))
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("X-Content-Type-Options", "nosniff")
	_, _ = w.Write(body) // an error means that nobody listens any more
	return nil
}

// body returns a segment as a client gets it. It is empty outside the ticks that the viewpoint is listed with: whoever
// had that number then, the link was not checked for them.
func (s *Service) body(v *survey, id string, ref archive.Ref, e edition) ([]byte, error) {
	run := segment.Head{Epoch: ref.Epoch}
	if view, _ := v.view(id); view.Last < run.At(ref.First) || view.First > run.At(ref.Last) {
		return new(segment.Track).Encode(), v.incomplete() // a silent node may list more
	}
	return s.bodies.get(fmt.Sprintln(v.match, id, ref, e), time.Minute, func() ([]byte, bool, error) {
		body, err := s.prepare(v, id, ref, e)
		return body, len(body) <= maxCached, err
	})
}

// prepare makes a body that is not cached.
func (s *Service) prepare(v *survey, id string, ref archive.Ref, e edition) (body []byte, err error) {
	defer s.pending.add(v.match, -1)
	if !s.pending.add(v.match, 1) {
		s.shed.Add(1)
		return nil, errBusy
	}
	ctx, cancel := s.cfg.Peers.Within(serveTime)
	defer cancel()
	at, screen, _ := parseViewpoint(id)
	track, err := s.track(ctx, v, at, ref)
	if err == nil && screen {
		track, err = s.screen(ctx, v, track, ref)
	}
	if err == nil {
		err = s.work(ctx, func() (err error) {
			if err = s.adapt(track, e); err == nil {
				body = track.Encode()
			}
			return err
		})
	}
	return body, err
}

func (s *Service) track(ctx context.Context, v *survey, at game.Viewpoint, ref archive.Ref) (*segment.Track, error) {
	stored, err := s.fetch(ctx, v, item{Ref: ref})
	if err != nil {
		return nil, err
	}
	var track *segment.Track
	err = s.work(ctx, func() error {
		records, err := segment.Decompress(stored)
		if err == nil {
			track, err = segment.Extract(records, at, ref.Last)
		}
		return err
	})
	return track, err
}

// work keeps viewers from taking more than a quarter of the cores, or one.
func (s *Service) work(ctx context.Context, f func() error) error {
	select {
	case s.workers <- struct{}{}:
		defer func() { <-s.workers }()
		return f()
	case <-ctx.Done():
		s.shed.Add(1)
		return errBusy
	}
}

// pending counts the calls of prepare. It locks itself.
type pending struct {
	mu      sync.Mutex
	all     int
	byMatch map[string]int
}

// add reports whether the counts are within their limits.
func (p *pending) add(match string, n int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all += n
	if p.byMatch[match] += n; p.byMatch[match] == 0 {
		delete(p.byMatch, match)
	}
	return p.all <= maxPending && p.byMatch[match] <= maxPendingEach
}
