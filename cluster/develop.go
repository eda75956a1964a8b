//go:build overtimedev

package cluster

import (
	"os"

	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/develop"
	_ "github.com/overtime-server/overtime/cluster/local" // and local games
	_ "github.com/overtime-server/overtime/game/page"     // so that go mod vendor keeps what prediction modules need
)

func init() { develop.Enable(os.Getenv(develop.Variable), Replay, ServeReplay) }
