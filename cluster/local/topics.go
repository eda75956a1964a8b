package local

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// hearItself has a match get its own publications. There is no other match to hear them.
func hearItself(cfg *loop.Config) {
	var own *loop.Match // nil until it hears anything; the calls below do not overlap
	cfg.Hear = func(m *loop.Match, _ []game.TopicKey) { own = m }
	cfg.Publish = func(batch []game.Publication) {
		for _, p := range batch {
			if d, err := loop.NewDelivery(p); err == nil && own != nil { // the match has checked it
				_ = own.Deliver(d) // at most once, as on a server
			}
		}
	}
}
