package playback

import (
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// viewer is a client that looks at the thing.
type viewer struct {
	client.Nop
	player atomic.Uint32
	seen   chan int32  // newest value of x; of size 1
	heard  chan string // messages of the game
}

// Frame implements client.Handler.
func (v *viewer) Frame(c *client.Client, _ uint32) {
	v.player.Store(c.Player())
	c.View().Each(0, func(_ uint32, row []int32) {
		select {
		case <-v.seen:
		default:
		}
		v.seen <- row[0]
	})
}

// Message implements client.Handler.
func (v *viewer) Message(_ *client.Client, _ uint8, data []byte) {
	select {
	case v.heard <- string(data):
	default:
	}
}

var _ game.Match = (*playback)(nil)
