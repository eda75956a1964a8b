package develop

import (
	"math/rand/v2"
	"net"

	"github.com/overtime-server/overtime/bots/relay"
)

// impairedListener puts network conditions on every connection that it accepts.
type impairedListener struct {
	net.Listener
	profile relay.Profile
}

func (l impairedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return relay.Wrap(c, l.profile, rand.Uint64()), nil
}
