package statetest

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// player judges what one client shows, and holds the calls that it is to make.
type player struct {
	t       *testing.T
	name    string
	subject *subject
	link    *link
	token   string

	mu       sync.Mutex // guards the following
	number   uint32
	shown    tree
	version  uint32 // of shown
	states   int    // different versions shown
	stamps   int    // messages, replies and results delivered
	welcomes int
	toCall   []int // the padding of each reply
	open     int   // calls without a reply
	failed   map[string]bool

	wireBytes, messageBytes uint64 // that a Go client has received, once it has ended
}

// fail reports the first fault of each sort. It is called with mu held.
func (p *player) fail(sort, format string, args ...any) {
	if !p.failed[sort] {
		p.failed[sort] = true
		p.t.Errorf("%s: %s: %s", p.name, sort, fmt.Sprintf(format, args...))
	}
}

// candidates returns the versions of a tick.
func (s *subject) candidates(tick uint32) []*version {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.versions[tick]
}

// sees judges a state. treeOf returns it, given who is in which team. It is called with mu held.
func (p *player) sees(tick uint32, treeOf func(teams) tree) {
	if tick < p.version {
		p.fail("state went back", "from tick %d to %d", p.version, tick)
	} else if tick > p.version {
		p.states++
	}
	p.version = tick
	difference := "no tick made it"
	for _, v := range p.subject.candidates(tick) {
		p.shown = treeOf(v.teams)
		if difference = v.difference(p.number, p.shown, false); difference == "" {
			return
		}
	}
	p.fail("state never existed", "version %d: %s", tick, difference)
}

// receives judges a message, reply or result, given the state that the client shows. It is called with mu held.
func (p *player) receives(what string, tick uint32) {
	if p.stamps++; what == "reply" {
		p.open--
	}
	if p.version < tick {
		p.fail(what+" before its state", "it is of tick %d, the state of tick %d", tick, p.version)
	}
}

func (p *player) call(padding int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.toCall, p.open = append(p.toCall, padding), p.open+1
}

// lacks says what keeps a player from having all replies and exactly the latest state, or returns "".
func (p *player) lacks() string {
	p.subject.mu.Lock()
	latest := p.subject.latest
	p.subject.mu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.open > 0:
		return fmt.Sprintf("%d calls have no reply", p.open)
	case p.version != latest.tick:
		return fmt.Sprintf("the state is of tick %d, want %d", p.version, latest.tick)
	}
	return latest.difference(p.number, p.shown, true)
}

// goPlayer is the handler of a Go client. It looks at the state in every callback.
type goPlayer struct {
	*player
	brain game.Brain
	calls int
}

func (p *player) playGo(ctx context.Context, seed uint64) {
	c, err := client.New(client.Config{
		URL: playURL, Token: p.token, Dial: p.link.dial, Seed: seed,
		Handler: &goPlayer{player: p, brain: p.subject.def.Brain(game.BrainSetup{})},
	})
	if err == nil {
		err = c.Run(ctx)
	}
	if ctx.Err() == nil {
		p.t.Errorf("%s: the client ended: %v", p.name, err)
	}
	p.mu.Lock()
	p.wireBytes = c.Stats().BytesIn
	p.mu.Unlock()
	if n := c.Stats().Missed; n > 0 {
		p.t.Errorf("%s: %d messages were lost", p.name, n)
	}
}

// look judges the state of the client. It is called with mu held.
func (p *goPlayer) look(c *client.Client) {
	p.brain.Think(c.View(), p.number)
	if view, ok := p.subject.decoded.LoadAndDelete(p.number); ok {
		state := reflect.ValueOf(view).Elem()
		version := uint32(state.FieldByName("Version").Uint())
		p.sees(version, func(t teams) tree { return viewer{p.number, t}.tree(state) })
	}
}

func (p *goPlayer) Welcome(c *client.Client, w *schema.Welcome, _ bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.number = w.Player
	p.welcomes++
	p.look(c)
}

func (p *goPlayer) Roster(c *client.Client, _ []schema.RosterEntry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.look(c)
}

func (p *goPlayer) Frame(c *client.Client, tick uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !c.Synthetic() || tick%7 == 0 { // most of those are the same state again
		p.look(c)
	}
	for _, padding := range p.toCall {
		p.calls++
		if err := c.Command(fmt.Appendf(nil, "ask#%d %d", p.calls, padding)); err != nil {
			p.fail("call failed", "%v", err)
		}
	}
	p.toCall = nil
}

func (p *goPlayer) Message(c *client.Client, kind uint8, data []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var m struct {
		Stamp // of a result
		Value Stamp
	}
	if err := json.Unmarshal(data, &m); err != nil {
		p.fail("malformed message", "%v", err)
	}
	p.messageBytes += uint64(len(data))
	p.look(c)
	switch {
	case kind == schema.MessageResult:
		p.receives("result", m.Version)
	case strings.HasPrefix(string(data), `{"id"`):
		p.receives("reply", m.Value.Version)
	default:
		p.receives("message", m.Value.Version)
	}
}
