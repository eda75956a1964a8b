package nodetest

import (
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
)

// Parts are the parts of a node, and its configuration with the defaults filled in.
type Parts struct {
	inside.Parts
	Config *cluster.Config
}

// Inside returns the parts of a node.
func Inside(n *cluster.Node) Parts {
	parts, config := inside.PartsOf(n)
	return Parts{parts, config.(*cluster.Config)}
}

// Env returns the environment in a configuration, for a test to change before the node starts.
func Env(c *cluster.Config) *inside.Environment { return inside.EnvironmentOf(c) }
