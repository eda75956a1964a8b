//go:build scripts

package main

import (
	"context"
	"log/slog"
	"os"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
)

func init() {
	compileScript = func(source, out string) error { return scripted.Compile(context.Background(), source, out) }
	startScript = func(dir string) (cluster.Config, error) {
		g, err := scripted.Start(dir, scripted.Options{Log: slog.Default(), Stderr: os.Stderr})
		if err != nil {
			return cluster.Config{}, err
		}
		return g.Config, nil // its engines end with this process
	}
}
