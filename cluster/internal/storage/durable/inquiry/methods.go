package inquiry

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	claimMethod = peers.Declare[question, claim]("durable_claim")
	helloMethod = peers.Declare[hello, hello]("durable_hello")
)
