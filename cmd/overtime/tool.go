package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// tool implements [server.Tool] by building the game and running its program.
type tool struct{}

func (tool) Find(*server.Call) string {
	mod, err := os.ReadFile("go.mod")
	if err != nil || !strings.Contains(string(mod), starter.Module+" v") {
		return ""
	}
	if _, err := os.Stat("main.go"); err != nil {
		return ""
	}
	return "."
}

func (tool) Delegate(*server.Call, string, string) (bool, error) { return false, nil }

func (tool) Replay(c *server.Call, dir, file string) (report *cluster.ReplayReport, err error) {
	fmt.Fprintf(c.Stderr, "building the game in %s\n", dir)
	err = develop.Report(c.Context, dir, file, c.Stderr, &report)
	return report, err
}

func (tool) ServeReplay(c *server.Call, dir, file, listen string, ready func(url string)) error {
	fmt.Fprintf(c.Stderr, "building the game in %s\n", dir)
	return develop.Replay(c.Context, dir, file, listen, c.Stderr, ready)
}
