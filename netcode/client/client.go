package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// A CloseError is returned by [Client.Run] when the server has closed the connection with a code that rules out
// reconnecting, for example because the match is over.
type CloseError struct {
	Code   schema.CloseCode
	Reason string
}

func (e *CloseError) Error() string {
	return fmt.Sprintf("closed by the server: %d %s (%s)", uint16(e.Code), e.Code, e.Reason)
}

// Errors returned by [Client.Run] and [Client.Command].
var (
	// ErrGaveUp means that the client could not connect within Config.GiveUp.
	ErrGaveUp = errors.New("client: reconnection timed out")

	// ErrRefused means that the server rejected the WebSocket handshake with an HTTP status.
	ErrRefused = errors.New("client: the server refused the connection")

	// ErrBusy means that 1,024 commands, or 64 KiB of commands, are waiting to be acknowledged.
	ErrBusy = errors.New("client: too many pending commands")

	// ErrCommand means that a command is longer than game.MaxCommand bytes, or than the PayloadLimit of the last
	// welcome if it has one.
	ErrCommand = errors.New("client: command too long")
)

// A Client is one player's connection to a match. It reconnects after a connection loss, and follows migrations and
// transfers. Create one with [New], and then call [Client.Run].
type Client struct {
	cfg   Config // only follow changes it: URL, Locate, Roam and Renew, between two connections
	start time.Time
	count counters
	spare spare // locks itself

	replays bool // it gets its messages from a replay, and its links have no socket

	visits *visits // of the Server that has issued its place, or nil; locks itself

	payloadLimit atomic.Uint32 // of the last welcome

	replaced atomic.Int32 // refusals with 4005 in races since the last welcome

	// Owned by the goroutine that serves: that of Run, or of the runner that has won a race while Run waits for it.
	// While there is a connection, they belong to whoever holds turn: its reader, its beat, or a redundant connection.
	turn      sync.Mutex
	link      *link // the connection, nil between connections
	writer    schema.ClientWriter
	state     *delta.State
	welcome   schema.Welcome
	viewpoint game.Viewpoint
	resume    string      // newest resume token
	url       string      // of the last welcome
	stoodBy   string      // of the node that was named last as a standby
	trying    string      // of the connection
	move      schema.Move // where the server sends us
	epoch     uint32      // the highest seen; whatever is of a lower one is old
	clock     clock
	ack       ackRow
	pending   pending
	ahead     predict.State // memory of Foresee
	settings  []byte        // of the match, if the server said them
	knows     bool          // it did
	commands  commandQueue
	message   uint32 // number of the last reliable message handed out
	missed    int    // messages before that one that never came
	roster    []schema.RosterEntry
	messages  []schema.Message
	staged    []schema.Sample // to be sent when the handler returns
	unacked   bool            // the server must be told what has arrived
	acked     uint32          // tick of the state that it was told of last
	lastFrame time.Duration   // when the last state frame came; 0 before the first
	matchKind int             // index of the kind "overtime.match", -1 if there is none
	playing   bool            // state has come on this connection
	lostRaces int             // since state last came
	token     string          // player token
	transfers int             // since state last came
	arriving  bool            // the player was transferred, and the new match has not welcomed them yet

	// What a connection leaves to the next one.
	dialsRefilledAt time.Duration // see silence
	redundantUntil  time.Duration // until when redundant connections are wanted

	ackID, matchID uint32 // of the rows of "overtime.ack" and "overtime.match", as last found

	clockField        int  // see findClock
	skippedPrediction bool // and that was logged

	// What was tried since state last came, after a token was refused.
	triedToken, triedRenew bool
	wantKey                time.Duration // when a keyframe was asked for; 0 if none is on its way
	ping                   uint32        // value of the ping on its way, 0 if none
	pingAt                 time.Duration // when the last was sent
	pings                  int           // sent on this connection

	mu      sync.Mutex // guards the following fields
	conn    net.Conn   // what Cut closes
	ws      *gws.Conn
	inside  bool // the server has welcomed us on conn
	cutting bool // by Cut
	leaving bool
	told    bool          // the server knows that we leave
	left    chan struct{} // closed by Leave

	place   Place
	status  Status
	time    matchTime
	retryAt time.Duration // when the next attempt follows; 0: it is under way

	unsent  atomic.Int32 // commands that were accepted and have not left; Leave waits for them
	greeted atomic.Bool  // a hello has left, so there may be a seat
	heard   atomic.Int64 // when anything came last, or an attempt began, as time since the client began

	restUntil     atomic.Int64 // until when a quiet match need not send anything
	transferUntil atomic.Int64 // until when a large message may take
}

// New returns a client that has not connected yet. It returns an error if cfg is invalid; see [Config.Validate].
func New(cfg Config) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return newClient(cfg), nil
}

func newClient(cfg Config) *Client {
	return &Client{
		cfg: cfg.withDefaults(), start: time.Now(), left: make(chan struct{}), token: cfg.Token, resume: cfg.Resume,
		status: Status{Phase: Connecting, Next: NextConnect},
		place: Place{
			Server: cfg.place.Server, Match: cfg.place.Match, URL: cfg.URL, Token: cfg.Token, Resume: cfg.Resume,
			Player: cfg.place.Player, StableID: cfg.place.StableID, Game: cfg.place.Game,
			ClientVersion: cfg.ClientVersion,
		},
		visits: issued.find(cfg.Token),
	}
}

// now is the time since the client began; never 0.
func (c *Client) now() time.Duration { return time.Since(c.start) + 1 }

// Run connects to the match, and calls the Handler until the client ends. It must be called only once. It returns:
//
//   - nil after [Client.Leave];
//   - ctx.Err() when ctx is done, in which case the server holds the seat;
//   - a [*CloseError] if the server ends the connection permanently;
//   - [ErrGaveUp] or [ErrRefused] if the client cannot connect or reconnect.
func (c *Client) Run(ctx context.Context) error {
	err := c.run(ctx)
	c.spare.close()
	c.over(err)
	return err
}

func (c *Client) run(ctx context.Context) error {
	wait := backoff{c.cfg.BackOff, c.cfg.MaxBackOff, rand.New(rand.NewPCG(c.cfg.Seed, 1))}
	plan := plan{giveUp: c.cfg.GiveUp}
	plan.start(c.now())
	for attempt := 0; ; attempt++ {
		end := c.connect(ctx, attempt)
		if err := ctx.Err(); err != nil {
			return err
		}
		if !end.welcomed {
			c.spare.close()
		}
		followed := c.follow(end.onward)
		if c.isLeaving() {
			c.quit(ctx, end.said() != 0 && end.final() && !followed)
			return nil
		}
		if followed {
			plan.start(c.now())
			plan.losses, attempt = 0, -1
			continue
		}
		c.move = end.move
		step := plan.next(end, c.now())
		if c.isTokenRefused(end) && c.anew(ctx) {
			step.err, step.wait = nil, -1
		}
		if end.reason == lockedMatch && c.cfg.place.Server != "" { // quickplay has other matches
			step.err = &CloseError{end.code, end.reason}
		}
		if step.err != nil {
			return step.err
		}
		if end.welcomed {
			attempt = 0
			c.playing = false
			c.cfg.Log.Debug("connection lost", "code", uint16(end.code), "err", end.err)
		} else if end.err != nil {
			c.cfg.Log.Debug("cannot connect", "code", uint16(end.code), "err", end.err)
		}
		pause := time.Duration(0)
		if step.wait >= 0 && c.spare.address() == "" {
			limited := wait
			limited.most = min(wait.most, wait.outageLimit(c.now()-plan.since))
			pause = limited.wait(step.wait)
		}
		c.lost(&end, pause)
		if pause > 0 && !c.sleep(ctx, pause) && ctx.Err() != nil {
			return ctx.Err()
		}
		if c.isLeaving() {
			c.quit(ctx, false)
			return nil
		}
	}
}

// isTokenRefused reports whether another token may do better. That includes the resume token of an earlier run, whose
// seat another device has taken since: this client is newer than both.
func (c *Client) isTokenRefused(end ending) bool {
	isInherited := c.resume != "" && c.resume == c.cfg.Resume && c.token != ""
	return !end.welcomed && (end.code == schema.CloseResumeToken || end.code == schema.CloseToken ||
		end.code == schema.CloseReplaced && isInherited)
}

// anew finds another way in after a token was refused: the seat may be gone, or the resume token overtaken by a newer one that got lost. Then the
// player token may lead in, or a new one. It returns false if all that was tried.
func (c *Client) anew(ctx context.Context) bool {
	if c.resume != "" && c.token != "" && !c.triedToken {
		c.triedToken, c.lostRaces = true, 0
		c.resumeBy("")
		return true
	}
	if c.cfg.Renew == nil || c.triedRenew {
		return false
	}
	c.triedRenew = true
	t, err := c.cfg.Renew(ctx)
	if err != nil {
		c.cfg.Log.Warn("cannot refresh token", "err", err)
		return false
	}
	c.token = t
	c.resumeBy("")
	return true
}

// resumeBy notes the newest resume token; "" for none.
func (c *Client) resumeBy(token string) {
	c.resume = token
	c.mu.Lock()
	defer c.mu.Unlock()
	c.place.Resume, c.place.Token = token, c.token
	if c.welcome.Match != "" {
		c.place.Match, c.place.URL, c.place.Player = c.welcome.Match, c.url, c.welcome.PlayerID
		c.place.Game = c.welcome.Game
	}
}

// Place returns the client's current place, with its newest resume token. Store it to return to the same seat with
// [Server.Resume] after the program restarts. It is safe to call from any goroutine.
func (c *Client) Place() Place {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.place
}

// sleep waits; it returns false early when the client leaves or ctx ends.
func (c *Client) sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
	case <-c.left:
	}
	return false
}

// View returns the state as of the last state frame, or nil before the first welcome. Call it only from the Handler.
func (c *Client) View() game.View {
	if c.state == nil {
		return nil
	}
	return c.state
}

// Player returns the player's number in the match, or 0 before the first welcome. Call it only from the Handler.
func (c *Client) Player() uint32 { return c.welcome.Player }

// Viewpoint returns whose view [Client.View] shows: a spectator or a dead player may get that of another player. The
// zero value is the client's own view, or the public one. Call it only from the Handler.
func (c *Client) Viewpoint() game.Viewpoint { return c.viewpoint }

// Kind returns the index and description of the kind of row with the given name, and whether it exists. Call it only
// from the Handler.
func (c *Client) Kind(name string) (uint8, schema.Kind, bool) {
	for i, k := range c.welcome.Kinds {
		if k.Name == name {
			return uint8(i), k, true
		}
	}
	return 0, schema.Kind{}, false
}

// Unanswered returns the number of input samples that were sent at least age ago and have not been acknowledged. Call
// it only from the Handler, or after Run has returned.
func (c *Client) Unanswered(age time.Duration) int { return c.pending.before(c.now() - age) }

// Cut drops the connection without notifying the server, to simulate a network failure. The client then reconnects. It
// is safe to call from any goroutine.
func (c *Client) Cut() {
	c.mu.Lock()
	conn := c.conn
	c.cutting = conn != nil
	c.mu.Unlock()
	switch x := conn.(type) {
	case nil:
	case interface{ Cut(reset bool) }:
		x.Cut(false)
	default:
		conn.Close()
	}
}

func (c *Client) isLeaving() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leaving
}

// hold makes a connection the one that Cut and Leave act on. It returns false if the client has left.
func (c *Client) hold(conn net.Conn, ws *gws.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conn, c.ws, c.inside = conn, ws, false
	if ws == nil {
		c.cutting = false
	}
	return !c.leaving
}
