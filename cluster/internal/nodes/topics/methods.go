package topics

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// publishMethod returns the receiver's Bus.now.
var publishMethod = peers.Declare[publishRequest, time.Duration]("publish")

type publishRequest struct {
	Number uint64        `json:"number"` // increases with each request of a node
	Batch  []publication `json:"batch,omitempty"`
}

// publication is an entry between nodes.
type publication struct {
	Topic string        `json:"topic"`
	Key   []byte        `json:"key"` // need not be UTF-8
	Data  []byte        `json:"data"`
	Match string        `json:"match,omitempty"`
	Epoch uint32        `json:"epoch,omitempty"`
	At    time.Duration `json:"at"` // by the receiver's clock
}

// Methods are what other nodes may call.
func (b *Bus) Methods() []peers.Handler {
	return []peers.Handler{peers.Handle(publishMethod, b.handlePublish)}
}
