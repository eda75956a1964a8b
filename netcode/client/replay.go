package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// Errors of a replay. [Session.Err] may also return a [*ServerError], as for an expired link; a [*CloseError] if the
// client is outdated; and [ErrGaveUp].
var (
	// ErrReplayDamaged means that playback has reached a segment that is corrupt.
	ErrReplayDamaged = errors.New("client: the replay is damaged")

	// ErrCannotDraw means that the replay does not fit the ReplayOptions, or that the server cannot make its viewpoint.
	ErrCannotDraw = errors.New("client: cannot draw the replay")

	// ErrReplayCommand is returned by Session.Command.
	ErrReplayCommand = errors.New("client: a replay takes no commands")
)

// A ReplayLink is the right to watch a replay. Anybody who has it can.
type ReplayLink struct {
	URL     string    `json:"url"`
	Token   string    `json:"token"` // the end of URL
	Expires time.Time `json:"expires"`
}

// ReplayLink returns a link to the replay of a match in which the player has had a seat. It allows their own viewpoint,
// and with Def.OpenReplays all others once the match has ended, unless the server has lost it. Def.OpenRounds adds
// them after each round. Without a replay, the error has the type "no-replay". If your backend issues player tokens,
// use a Server whose Token is one for that match.
func (s *Server) ReplayLink(ctx context.Context, match string) (ReplayLink, error) {
	var link ReplayLink
	err := s.asPlayer(about(ctx, match), http.MethodPost, "v1/replays", map[string]string{"match_id": match}, &link)
	return link, err
}

// ReplayOptions configure [Server.Replay]. All are optional.
type ReplayOptions struct {
	Viewpoint string        // an id; by default the link's first
	Position  time.Duration // where to begin, as for Replay.Seek; if it is 0, where the link says
	Game      string        // the game that the program draws; another one gives ErrCannotDraw

	// Check is called by Session.Update for each welcome, which has the Kinds, the MapHash and the GameVersion of the
	// following states. An error ends the session with ErrCannotDraw.
	Check func(w *schema.Welcome) error
}

var (
	replayLinkPattern = regexp.MustCompile(`^(https?://[^?#]+/v1/replays/)?[\w-][\w.~-]*$`)
	replayPagePattern = regexp.MustCompile(`^.*[#&]replay=([\w.~-]+)(&.*)?$`)
)

// Replay plays a replay, given its URL; or for this server its token, or a page's address with #replay=TOKEN. It fails
// only for a malformed link, and does not wait for the server. Use the session as one from [Play]; its controls are
// [Session.Replay]. It ignores input, predicts nothing, and makes progress only in [Session.Update].
func (s *Server) Replay(ctx context.Context, link string, o ReplayOptions) (*Session, error) {
	link = replayPagePattern.ReplaceAllString(link, "$1")
	switch parts := replayLinkPattern.FindStringSubmatch(link); {
	case parts == nil:
		return nil, errors.New("client: the link to the replay is malformed")
	case parts[1] == "" && s.URL == "":
		return nil, errors.New("client: a replay's token requires Server.URL")
	case parts[1] == "":
		link = strings.TrimSuffix(s.URL, "/") + "/v1/replays/" + link
	}
	session := newSession()
	c := newClient(Config{Handler: (*feeder)(session), ClientVersion: s.ClientVersion})
	c.replays = true
	c.restUntil.Store(math.MaxInt64) // no connection can fall silent
	ctx, session.cancel = context.WithCancel(ctx)
	close(session.done)
	session.client, session.replay = c, &Replay{
		options: o, speed: 1,
		head: playhead{viewpoint: o.Viewpoint, requested: cmp.Or(o.Position.Seconds(), math.NaN())},
		loader: loader{
			ctx: ctx, http: cmp.Or(s.HTTP, &http.Client{Timeout: 10 * time.Second}), cfg: &c.cfg,
			backoff: backoff{c.cfg.BackOff, c.cfg.MaxBackOff, rand.New(rand.NewPCG(rand.Uint64(), 1))},
			links:   []string{link}, link: link, segments: map[string]*download{},
		},
	}
	return session, nil
}

// Replay returns the controls of a session from [Server.Replay], and nil in a live match.
func (s *Session) Replay() *Replay { return s.replay }

// A Replay controls the playback of a [Session], and belongs to the same goroutine. Changes take effect in
// [Session.Update]. Positions are times since the start of the match, and are 0 until the server has responded.
type Replay struct {
	options ReplayOptions
	head    playhead
	loader  loader
	paused  bool
	speed   float64
	stepped time.Duration // since the client began
	jumped  bool
	over    bool
}

// A ReplayViewpoint is a viewpoint that a replay's link allows.
type ReplayViewpoint struct {
	ID       string        // "player-N", "screen-N", "team-N", "sight", "overview" or "public"
	Name     string        // of the player, or ""
	From, To time.Duration // when it exists
}

func duration(seconds float64) time.Duration { return time.Duration(math.Ceil(seconds * 1e9)) }

// Paused reports whether playback is paused.
func (r *Replay) Paused() bool { return r.paused }

// SetPaused pauses or resumes playback.
func (r *Replay) SetPaused(paused bool) { r.paused = paused }

// Speed returns the speed; 1 is real time.
func (r *Replay) Speed() float64 { return r.speed }

// SetSpeed sets the speed, which it keeps between 0.1 and 16. Near a live end, the replay plays no faster than 1.
func (r *Replay) SetSpeed(speed float64) {
	if !math.IsNaN(speed) {
		r.speed = max(0.1, min(16, speed))
	}
}

// Position returns the current position.
func (r *Replay) Position() time.Duration { return duration(r.head.position) }

// Start returns the first position that the viewpoint has.
func (r *Replay) Start() time.Duration {
	from, _, _ := r.head.bounds()
	return duration(from)
}

// End returns the last position that the viewpoint has.
func (r *Replay) End() time.Duration {
	_, to, _ := r.head.bounds()
	return duration(to)
}

// Live reports whether more may follow, so that End grows.
func (r *Replay) Live() bool { return r.head.index.Live }

// Ended reports whether it has played to the end. The session keeps the last state, and can seek back.
func (r *Replay) Ended() bool { return r.head.ended() }

// Seek jumps to a position between Start and End, also while paused. The old state stays until the new one has loaded.
// It stays 6 s behind an End that grows.
func (r *Replay) Seek(position time.Duration) { r.head.seek(position.Seconds() + 1e-9) } // so that End is the end

// Jumped reports whether the last Update has dropped the state to begin at another position or viewpoint, or at the
// start. Clear what the program has derived from earlier states.
func (r *Replay) Jumped() bool { return r.jumped }

// Viewpoints returns the viewpoints that the link allows.
func (r *Replay) Viewpoints() (all []ReplayViewpoint) {
	for _, v := range r.head.index.Viewpoints {
		all = append(all, ReplayViewpoint{v.ID, v.Name, duration(v.From), duration(v.To)})
	}
	return all
}

// Viewpoint returns the id of the chosen viewpoint.
func (r *Replay) Viewpoint() string { return r.head.viewpoint }

// SetViewpoint changes to one of Viewpoints at the same position, and returns an error for any other id.
func (r *Replay) SetViewpoint(id string) error {
	if r.head.index.find(id) < 0 {
		return fmt.Errorf("client: the replay has no viewpoint %q", id)
	}
	r.head.setViewpoint(id)
	return nil
}
