package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/running"
)

// A match whose game does not return from a call is given up; see Config.Contain. Every call of the game on the match's
// goroutine lies between Watch.Enter and Leave, and nothing leaves the match in between. So another goroutine can end
// the match in place of that one, as long as it stays away from the Core.

// InStart is what Config.Contain is told for the start of a match.
const InStart = "start"

// contain is Contain, or else runs f without a watch.
func (c *Config) contain(in string, f func(*Watch)) error {
	if c.Contain != nil {
		return c.Contain(in, f)
	}
	f(nil)
	return nil
}

// launch makes a match with build, and starts its goroutine.
func launch(cfg Config, build func(Config) (*Match, error)) (*Match, error) {
	var m *Match
	var err error
	hang := cfg.contain(InStart, func(w *Watch) {
		watched := cfg
		watched.watch = w
		m, err = build(watched)
	})
	if hang != nil {
		return nil, hang
	}
	if err == nil {
		go m.run()
	}
	return m, err
}

// giveUp ends a match with what it has last published. It has failed, unless it was about to leave for another reason.
func (m *Match) giveUp(hang error) {
	m.hung = true
	last := *m.Info()
	why, text := OverFailed, m.failureText()
	refusal := RefusedOver
	switch r := m.retired.Load(); {
	case last.Outcome != 0: // the game hangs in its final rows
		why, text = last.Outcome, last.Outcome.String()
	case r != nil:
		why, text = r.why, r.text
		refusal = RefusedMoved
	case m.stopBy.Load() != 0:
		why, text = OverShutdown, "the node stopped"
	default:
		m.cfg.Stats.Failed.Add(1)
		last.Failure = game.CutText(hang.Error(), maxFailure)
		if m.cfg.World {
			refusal = RefusedFailed
		} else {
			text = "the game logic has stopped responding"
		}
	}
	if held := m.infos.held; len(held) > 0 && held[0].parts == partOutbox && held[0].tick == last.Tick {
		last.Pending.Saves = nil // see publishFirst; no payment may leave without its grant
	}
	m.outcome, last.Outcome = why, why
	m.publish(&last, 0)
	for _, l := range m.unanswered() {
		m.sink.Refused(l, refusal)
	}
	m.close(text, refusal)
	for _, it := range m.items { // the door hangs, and some of these have their replies
		select {
		case it.reply <- Reply{Err: ErrOver}:
		default:
		}
	}
}

// unanswered returns the links that have left the inbox, and of which the sink has not been told.
func (m *Match) unanswered() (links []Link) {
	add := func(l Link) {
		if l != nil && !slices.Contains(links, l) {
			links = append(links, l)
		}
	}
	for _, o := range m.outlet.queue {
		if o.kind == outJoined || o.kind == outRefused {
			add(o.link)
		}
	}
	for _, s := range m.plan.joined {
		if m.plan.rec.Tick > m.tick.Load() {
			add(s.link)
		}
	}
	for _, it := range m.items {
		if it.kind == itemAttach {
			add(it.link)
		}
	}
	return links
}

// Hung reports whether the match has been given up because its game did not return. It then has no Core. It must not be
// called before Done is closed.
func (m *Match) Hung() bool { return m.hung }

// heardBy returns the keys of topics that the game lists.
func (c *Core) heardBy(world running.Match) []game.TopicKey {
	defer c.watch.Enter().Leave()
	return world.Hears()
}
