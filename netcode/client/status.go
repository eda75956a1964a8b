package client

import (
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// Phase is the connection state of a client.
type Phase string

// The phases of a client.
const (
	Connecting   Phase = "connecting"   // connecting to this match for the first time
	Playing      Phase = "playing"      // receiving state frames
	Reconnecting Phase = "reconnecting" // the connection was lost, and the client is retrying
	Ended        Phase = "ended"        // Run has returned, or is about to
)

// Next says what will happen next, or what the program should do.
type Next string

// The values of Status.Next.
const (
	NextPlay    Next = "play"    // the match is running normally
	NextWait    Next = "wait"    // the client is connected, but the match is paused
	NextConnect Next = "connect" // the client will connect automatically
	NextJoin    Next = "join"    // this place is no longer usable; ask the Server for a new one
	NextStop    Next = "stop"    // the client has ended, and retrying would not help
)

// Status describes the connection state of a client, for display to the player.
type Status struct {
	Phase Phase
	Text  string           // the problem, in the server's words if it gave any; "" if there is none
	Code  schema.CloseCode // the server's close code, or 0
	Next  Next
	In    time.Duration // the time until Next happens; 0 if it is immediate or unknown
}

// Outdated reports whether the client has ended because it is too old for the server. Ask the player to update.
func (s Status) Outdated() bool { return s.Code == schema.CloseVersion }

// StatusHandler is implemented by a [Handler] that wants to be notified when the client's status changes. Status is
// never called concurrently with the Handler's other methods.
type StatusHandler interface {
	Status(c *Client, s Status)
}

// tellAfter is how long a client may wait for an answer before its status says so.
const tellAfter = 1500 * time.Millisecond

// Status returns the current status. It reports an unresponsive server after 1.5 seconds, even if the client has not
// dropped the connection. It is safe to call from any goroutine, and cheap enough to call in every frame.
func (c *Client) Status() Status {
	c.mu.Lock()
	s, retry := c.status, c.retryAt
	c.mu.Unlock()
	now := c.now()
	quiet := now - time.Duration(max(c.heard.Load(), c.restUntil.Load(), c.transferUntil.Load()))
	switch {
	case s.Phase == Ended:
	case retry > now:
		s.In = retry - now
	case quiet >= tellAfter && s.Text == "":
		s.Text, s.Next = fmt.Sprintf("the server has not responded for %.1f s", quiet.Seconds()), NextConnect
	}
	return s
}

// tell notes how it stands, and tells the handler if that is news. Called by the goroutine that calls the handler.
func (c *Client) tell(s Status) {
	c.mu.Lock()
	old := c.status
	c.status, c.retryAt = s, 0
	if s.In > 0 {
		c.retryAt = c.now() + s.In
	}
	c.mu.Unlock()
	old.In = s.In
	if h, ok := c.cfg.Handler.(StatusHandler); ok && old != s {
		h.Status(c, s)
	}
}

// lost tells what ended a connection or an attempt, and when the next follows.
func (c *Client) lost(e *ending, wait time.Duration) {
	phase := Connecting
	if c.count.connects.Load() > 0 && !c.arriving {
		phase = Reconnecting
	}
	c.heard.Store(int64(c.now() + wait))
	c.tell(Status{Phase: phase, Text: e.text(), Code: e.said(), Next: NextConnect, In: wait})
}

// over tells how Run ends.
func (c *Client) over(err error) {
	s := Status{Phase: Ended, Next: NextStop}
	var closed *CloseError
	switch {
	case err == nil:
	case errors.As(err, &closed):
		s.Text, s.Code = closed.Reason, closed.Code
		if s.Text == "" {
			s.Text = closed.Code.String()
		}
		switch closed.Code {
		case schema.CloseMatchFailed, schema.CloseMatchOver, schema.CloseToken, schema.CloseResumeToken,
			schema.CloseUnavailable:
			s.Next = NextJoin
		}
	default:
		s.Text = err.Error()
		if errors.Is(err, ErrGaveUp) {
			s.Next = NextJoin
			if last := c.Status(); isRefusal(last.Code) {
				s.Text = last.Text
			} else if !c.replays { // a replay's error has the server's reason
				s.Text = "the server could not be reached in time"
			}
		}
	}
	c.tell(s)
}

// played tells that state arrives. An operator's pause is looked for once a second.
func (c *Client) played(tick uint32) {
	if c.playing && tick%uint32(max(1, c.welcome.Hz)) != 0 {
		return
	}
	c.playing, c.lostRaces, c.triedToken, c.triedRenew, c.transfers = true, 0, false, false, 0
	s := Status{Phase: Playing, Next: NextPlay}
	if row := c.single(game.All, c.matchKind, &c.matchID); len(row) > 0 && row[0] == paused {
		s.Text, s.Next = "the match is paused", NextWait
	}
	c.tell(s)
}

// paused is the state in the row of kind "overtime.match" while an operator has paused the match.
const paused = 3

// said is the close code that the server gave, or 0.
func (e *ending) said() schema.CloseCode {
	if e.code == 1006 {
		return 0
	}
	return e.code
}

// text tells the player why a connection or an attempt ended. The technical cause goes to Config.Log.
func (e *ending) text() string {
	switch {
	case e.moved:
		return "the match is moving to another server"
	case e.reason != "":
		return e.reason
	case e.said() != 0:
		return e.code.String()
	case e.welcomed:
		return "the connection was lost"
	}
	return notResponding
}
