//go:build overtimedev

package server

import (
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/develop"
)

func init() {
	develop.RunCommand = func(config any) { Main(config.(cluster.Config)) }
}
