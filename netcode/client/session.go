package client

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// A Session plays a match for a program with a game loop. The connection runs in the background, and [Session.Update]
// takes over what has arrived. Call Update once per frame: rows, messages and the roster change only then.
//
// A Session must be used by one goroutine at a time. Call [Session.Close] when done.
//
//	s, err := client.Play(ctx, place)
//	// in Update:
//	s.Update()
//	s.Control(game.Input{Axes: [4]int16{x, y}})
//	// in Draw:
//	for _, p := range s.Rows("player") { paint(p.Get("x"), p.Get("y")) }
type Session struct {
	client *Client
	cancel context.CancelFunc
	done   chan struct{} // closed when the client has ended

	predicts atomic.Bool

	// owned by the game loop
	picture picture
	now     news
	welcome *schema.Welcome
	latest  uint32 // tick

	viewpoint  game.Viewpoint
	replay     *Replay     // nil in a live match
	prediction *prediction // nil before Predict

	newest state // owned by the client's goroutine
	feed   stateFeed

	mu           sync.Mutex // guards the following, which the client's goroutine shares
	next         news
	parting      []Message // of matches that the player was transferred from; they are due before next
	input        inputLatch
	delay        time.Duration // of the screen
	steers       bool
	commands     [][]byte
	commandBytes int
	reported     uint16 // the buttons that prediction adds
}

// news is what has come since the last Update.
type news struct {
	welcome  *schema.Welcome // the last, nil if there was none
	moved    *Place          // the last transfer, nil if there was none
	states   []arrived
	messages []Message
	roster   []schema.RosterEntry
	ended    bool      // Run has returned
	err      error     // how Run ended
	steering *steering // the last, if the session predicts
}

type arrived struct {
	state
	after   time.Duration // the client began
	resumes bool          // the frames before it were left out, because nothing changed

	viewpoint game.Viewpoint
	change    *stateChange // nil unless the session predicts
}

// A Message is a reliable message from the server.
type Message struct {
	Kind   uint8 // schema.MessageGame, schema.MessageResult or schema.MessageAdmin
	Data   []byte
	Missed int // the number of messages before this one that the server or the session had to drop
}

// A Row is a replicated entity, interpolated for drawing; see [Session.Rows].
type Row struct {
	ID uint32
	of *rowValues
}

// Get returns the value of the named field, or 0 if there is no such field.
func (r Row) Get(field string) float64 {
	i := r.index(field)
	switch {
	case i < 0:
		return 0
	case r.of.drawn != nil:
		return r.of.drawn[i]
	}
	return value(&r.of.kind.Fields[i], r.of.values[i])
}

// Text returns the string in the named text field, or "" if there is no such text field.
func (r Row) Text(field string) string {
	if i := r.index(field); i >= 0 && r.of.texts != nil {
		return r.of.texts[i]
	}
	return ""
}

// index returns the index of a field, or -1.
func (r Row) index(field string) int {
	for i := 0; r.of != nil && i < len(r.of.values); i++ {
		if r.of.kind.Fields[i].Name == field {
			return i
		}
	}
	return -1
}

// Bounds of what waits for Update: a program that is suspended has the newest.
const (
	maxNews     = keptStates
	maxMessages = 1024
)

// Play starts a session at p, and returns without waiting for the connection. The session runs until it is left or
// closed, the client ends, or ctx is done. Connection errors are reported by [Session.Status] and [Session.Err].
func Play(ctx context.Context, p Place) (*Session, error) { return PlayConfig(ctx, p.Config(nil)) }

// PlayConfig is like [Play], but takes a configuration, whose Handler it ignores.
func PlayConfig(ctx context.Context, cfg Config) (*Session, error) {
	s := newSession()
	cfg.Handler = (*feeder)(s)
	c, err := New(cfg)
	if err != nil {
		return nil, err
	}
	s.client = c
	ctx, s.cancel = context.WithCancel(ctx)
	go func() {
		defer close(s.done)
		err := c.Run(ctx)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.next.ended, s.next.err = true, err
	}()
	return s, nil
}

func newSession() *Session {
	return &Session{done: make(chan struct{}), picture: picture{smooth: map[string]map[string]bool{}}}
}

// Update applies everything that has arrived since the previous call, and advances the interpolation to the current
// time.
func (s *Session) Update() {
	if s.replay != nil {
		s.stepReplay()
	}
	s.mu.Lock()
	roster, err := s.now.roster, s.now.err
	if len(s.parting) > 0 {
		s.now, s.parting = news{messages: s.parting}, nil
	} else {
		s.now, s.next = s.next, news{}
	}
	if s.now.moved != nil { // until now, the loop has steered and commanded for the old match
		s.client.unsent.Add(-int32(len(s.commands)))
		s.commands, s.commandBytes, s.input = nil, 0, inputLatch{}
		s.welcome, s.latest, s.viewpoint, s.picture = nil, 0, game.Viewpoint{}, picture{smooth: s.picture.smooth}
	}
	s.mu.Unlock()
	if s.now.roster == nil {
		s.now.roster = roster
	}
	if s.now.err == nil {
		s.now.err = err
	}
	if s.now.welcome != nil {
		s.welcome = s.now.welcome
		s.picture.start(s.welcome)
	}
	for _, a := range s.now.states {
		s.latest, s.viewpoint = a.tick, a.viewpoint
		if a.resumes {
			s.picture.holdUntil(a.tick)
		}
		s.picture.push(a.state, a.after)
	}
	s.picture.frozen = s.picture.frozen || s.now.ended
	if s.replay != nil {
		s.picture.at = s.replayMoment()
		return
	}
	s.picture.pass(s.client.now())
	if s.prediction != nil {
		s.updatePrediction()
	}
}

// Rows returns the rows of a kind as they should be drawn now, in ascending order of id. Linear fields are interpolated
// between state frames. After the session has ended, Rows returns the final state.
func (s *Session) Rows(kind string) []Row { return s.prediction.over(s.picture.rows(nil, kind), kind) }

// Smooth enables interpolation for fields of a kind that are not linear, such as angles.
func (s *Session) Smooth(kind string, fields ...string) {
	if s.picture.smooth[kind] == nil {
		s.picture.smooth[kind] = map[string]bool{}
	}
	for _, f := range fields {
		s.picture.smooth[kind][f] = true
	}
}

// Control sets the player's input, which is sent once per tick until the next call. A button that is pressed and
// released between two ticks still counts once. Lag compensation judges it against what [Session.Rows] returned last.
func (s *Session) Control(in game.Input) {
	if s.replay != nil {
		return
	}
	in.Seen, in.Frac = s.picture.seen()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.steers, s.delay = true, s.picture.delay
	s.input.observe(in, s.client.now())
}

// Command queues a copy of data as a command, which the game applies exactly once and in order. It returns [ErrCommand]
// if data is too long, [ErrBusy] if too many commands are waiting, and [ErrReplayCommand] in a replay.
func (s *Session) Command(data []byte) error {
	if s.replay != nil {
		return ErrReplayCommand
	}
	if len(data) > s.client.commandLimit() {
		return ErrCommand
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.commands) >= maxCommands || s.commandBytes+len(data) > maxCommandBytes {
		return ErrBusy
	}
	s.commands, s.commandBytes = append(s.commands, bytes.Clone(data)), s.commandBytes+len(data)
	s.client.unsent.Add(1)
	return nil
}

// Tick returns the tick of the newest state frame, 0 before the first.
func (s *Session) Tick() uint32 { return s.latest }

// Viewpoint returns whose view the newest state shows; see [Client.Viewpoint]. Another's view is not predicted.
func (s *Session) Viewpoint() game.Viewpoint { return s.viewpoint }

// DrawnTick returns the tick, with a fraction, of the interpolated rows of the last Update.
func (s *Session) DrawnTick() float64 {
	if s.picture.frozen {
		return float64(s.latest)
	}
	return s.picture.at
}

// PredictedTick is the same for predicted rows. It is DrawnTick while nothing is predicted.
func (s *Session) PredictedTick() float64 {
	if p := s.prediction; p != nil && p.screen != nil {
		if tick, ok := p.screen.Predicted(); ok {
			return tick
		}
	}
	return s.DrawnTick()
}

// Moved reports whether the last Update found that the player was transferred to another match, and returns the new
// place. The session follows the transfer automatically, and discards the old match's rows, input and unacknowledged
// commands. Earlier calls of Update have delivered the old match's messages.
func (s *Session) Moved() (to Place, ok bool) {
	if s.now.moved == nil {
		return Place{}, false
	}
	return *s.now.moved, true
}

// Messages returns the reliable messages that the last Update received, in order. The session keeps the newest 1,024
// between two calls of Update.
func (s *Session) Messages() []Message { return s.now.messages }

// Roster returns the match's players and spectators.
func (s *Session) Roster() []schema.RosterEntry { return s.now.roster }

// Welcome returns the server's latest welcome message, which describes the match, or nil before the player has been
// admitted.
func (s *Session) Welcome() *schema.Welcome { return s.welcome }

// Status returns the current connection status. It does not depend on Update.
func (s *Session) Status() Status { return s.client.Status() }

// Err returns the error that ended the session, as [Client.Run] does. It is nil while the session is running, and after
// Leave.
func (s *Session) Err() error { return s.now.err }

// Place returns the current place; see [Client.Place].
func (s *Session) Place() Place { return s.client.Place() }

// Leave sends the commands that were accepted, and gives up the seat, without waiting for the server.
// [Session.Close] waits for that.
func (s *Session) Leave() { s.client.Leave() }

// Close ends the session, and waits until the connection is closed. Unless Leave was called first, the server holds the
// seat for the player's return.
func (s *Session) Close() {
	if !s.client.isLeaving() {
		s.cancel()
	}
	<-s.done
	s.cancel()
	if s.replay != nil {
		s.endReplay(context.Canceled)
	}
}

// feeder is the session as the client's goroutine knows it.
type feeder Session

func (f *feeder) Welcome(_ *Client, w *schema.Welcome, _ bool) {
	copied := *w
	f.feed.current.Store(false)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.next.welcome, f.next.states = &copied, nil
	f.input.presses = nil // while there was no connection
}

func (f *feeder) Moved(_ *Client, to Place) {
	f.newest = state{}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.parting = append(f.parting, f.next.messages...)
	f.parting = f.parting[max(0, len(f.parting)-maxMessages):]
	f.next = news{moved: &to, roster: []schema.RosterEntry{}}
}

func (f *feeder) Frame(c *Client, _ uint32) {
	changes, known := c.state.Changes()
	f.newest = f.newest.after(c.state, c.welcome.Kinds, changes, known)
	var change *stateChange
	if c.viewpoint != (game.Viewpoint{}) {
		f.feed.current.Store(false)
	} else if f.predicts.Load() && !c.welcome.Spectator {
		change = f.feed.next(c, changes, known && !f.full())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.next.states) == maxNews {
		f.next.states = f.next.states[1:]
	}
	f.next.states = append(f.next.states, arrived{f.newest, c.now(), c.link.quiet.resumes, c.viewpoint, change})
	f.queueCommands(c)
}

// full reports whether another state would push out one that the game loop has not taken.
func (f *feeder) full() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.next.states) == maxNews
}

// tick implements ticker.
func (f *feeder) tick(c *Client) {
	f.mu.Lock()
	f.queueCommands(c)
	in, due := f.input.take(c.now())
	in.Buttons |= f.reported
	steers := due && f.steers && f.next.moved == nil
	c.clock.lead.screen = c.clock.lead.of(f.delay)
	f.mu.Unlock()
	if steers && !c.welcome.Spectator {
		c.Send(in)
	}
	if f.predicts.Load() {
		steering := c.steering()
		f.mu.Lock()
		defer f.mu.Unlock()
		f.next.steering = steering
	}
}

// queueCommands hands the client as many commands as it has room for. Called with mu held.
func (f *feeder) queueCommands(c *Client) {
	if f.next.moved != nil {
		return
	}
	n := 0
	for ; n < len(f.commands) && c.commands.add(f.commands[n]); n++ {
		f.commandBytes -= len(f.commands[n])
		c.count.commands.Add(1)
	}
	f.commands = slices.Delete(f.commands, 0, n)
}

// takeCommands empties the queue, and returns its commands unless they were for the match before a transfer.
func (f *feeder) takeCommands() [][]byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := f.commands
	f.commands, f.commandBytes = nil, 0
	if f.next.moved != nil {
		return nil
	}
	return all
}

func (f *feeder) Message(c *Client, kind uint8, data []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := append(f.next.messages, Message{kind, bytes.Clone(data), c.missed})
	if len(all) > maxMessages {
		all[1].Missed += all[0].Missed + 1
		all = all[1:]
	}
	f.next.messages = all
}

func (f *feeder) Roster(_ *Client, all []schema.RosterEntry) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.next.roster = append([]schema.RosterEntry(nil), all...)
}
