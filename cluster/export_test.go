package cluster

import (
	"github.com/overtime-server/overtime/cluster/internal/base/listener/certificate"
	"github.com/overtime-server/overtime/cluster/internal/players/queuefile"
)

const WireVersion = wireVersion

var ErrNoCertificate = errNoCertificate

type TicketList = ticketList

func (n *Node) SetServing(on bool)             { n.serving.Store(on) }
func (n *Node) Certificate() *certificate.File { return n.cert }
func (n *Node) Queues() *queuefile.Queues      { return n.queues.Load() }
