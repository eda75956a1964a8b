package bots

import (
	"sync"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// maxSeen bounds the frames kept of one player: five minutes at 60 a second. Later ones are counted, not kept.
const maxSeen = 18_000

// Sights records the state frames that the bots of one run receive, so that a test can compare them with what the
// servers report. Create one with [NewSights] and set it as Config.Sights. It is safe to read from any goroutine during
// the run.
type Sights struct {
	began time.Time // static

	mu  sync.Mutex // guards the list, not what is in it
	all []*Sight
}

// NewSights returns an empty Sights whose times are relative to now.
func NewSights() *Sights { return &Sights{began: time.Now()} }

// Began returns the time to which the times of frames are relative.
func (s *Sights) Began() time.Time { return s.began }

// A Sight identifies one bot in a [Sights]. Its exported fields never change.
type Sight struct {
	Match string // the match's id
	ID    string // the player's id

	mu    sync.Mutex // guards the following
	saw   Saw
	began time.Time
	kind  uint8 // index of the player's own row of answers
	field int   // in it: the last sample answered; -1: there is none
}

// Saw holds what one bot has received so far.
type Saw struct {
	Player uint32 // the player's number, or 0 before the first welcome
	Frames []Seen // the first 18,000 frames, in order of arrival
	Missed uint64 // further frames, which were not recorded
	Others int    // welcomes that named an unexpected match or player number
	Stale  uint64 // connections dropped because the node had an old epoch
	Light  bool   // the bot does not decode frames, so their View and Ack are unknown
}

// Seen describes one state frame that a bot received. Frames that the client synthesizes in an idle match are not
// recorded separately; they extend Until of the server's last frame.
type Seen struct {
	At    time.Duration // the time of arrival, relative to Sights.Began
	Tick  uint32
	Epoch uint32 // the epoch of the node that sent it
	View  uint32 // a hash of the bot's copy of the public rows, which may be partial on a slow link
	Ack   uint32 // the last input sample that the frame acknowledges, or 0

	Until time.Duration // when the client last repeated the frame, relative to Sights.Began; 0 if never
}

// Last returns when the bot last saw the frame, relative to [Sights.Began].
func (s Seen) Last() time.Duration { return max(s.At, s.Until) }

// All calls f for every bot. saw is locked during the call, which blocks that bot, and must not be retained.
func (s *Sights) All(f func(x *Sight, saw *Saw)) {
	s.mu.Lock()
	all := s.all[:len(s.all):len(s.all)]
	s.mu.Unlock()
	for _, x := range all {
		x.mu.Lock()
		f(x, &x.saw)
		x.mu.Unlock()
	}
}

// add makes room for one player; nil if nobody wants to know.
func (s *Sights) add(match, id string) *Sight {
	if s == nil {
		return nil
	}
	x := &Sight{Match: match, ID: id, began: s.began, field: -1}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, x)
	return x
}

// welcome notes who the player is. Called by the goroutine of the client, as is frame.
func (x *Sight) welcome(c *client.Client, w *schema.Welcome) {
	if x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	switch {
	case w.Match != x.Match, x.saw.Player != 0 && x.saw.Player != w.Player:
		x.saw.Others++
	default:
		x.saw.Player = w.Player
	}
	kind, k, ok := c.Kind("overtime.ack")
	x.field = -1
	for i, f := range k.Fields {
		if ok && f.Name == "sample" {
			x.kind, x.field = kind, i
		}
	}
}

// frame notes a state frame.
func (x *Sight) frame(c *client.Client, tick uint32) {
	if x == nil {
		return
	}
	seen := Seen{At: time.Since(x.began), Tick: tick}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.saw.Stale = c.Stats().Stale
	if v, ok := c.View().(interface{ Epoch() uint32 }); ok {
		seen.Epoch = v.Epoch()
	}
	if v, ok := c.View().(interface{ Received() uint32 }); ok && c.Synthetic() {
		seen.Tick = v.Received() // a frame that the client's clock has overtaken is first shown under a later tick
		if n := len(x.saw.Frames); n > 0 && x.saw.Frames[n-1].Tick == seen.Tick &&
			x.saw.Frames[n-1].Epoch == seen.Epoch {
			x.saw.Frames[n-1].Until = seen.At
			return
		}
	}
	if v, ok := c.View().(interface{ Hash() uint32 }); ok {
		seen.View = v.Hash()
	}
	if x.field >= 0 {
		c.View().Each(x.kind, func(_ uint32, row []int32) { seen.Ack = uint32(row[x.field]) })
	}
	x.saw.add(seen)
}

// glance notes a state frame of a light player.
func (x *Sight) glance(player, epoch, tick uint32) {
	if x == nil {
		return
	}
	now := time.Since(x.began)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.saw.Player, x.saw.Light = player, true
	x.saw.add(Seen{At: now, Tick: tick, Epoch: epoch})
}

func (s *Saw) add(f Seen) {
	if len(s.Frames) >= maxSeen {
		s.Missed++
		return
	}
	s.Frames = append(s.Frames, f)
}
