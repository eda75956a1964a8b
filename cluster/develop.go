//go:build overtimedev

package cluster

import (
	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/develop"
	_ "github.com/overtime-server/overtime/game/page"     // so that go mod vendor keeps what prediction modules need
	_ "github.com/overtime-server/overtime/netcode/local" // and local games
)

func init() { develop.Enable(Replay, ServeReplay) }
