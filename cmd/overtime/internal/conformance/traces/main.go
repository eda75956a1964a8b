// Traces writes recorded connections for the tests and benchmarks of the C# and Godot clients. The frames come
// from the server's own encoder.
//
//	traces random DIR   seeded traces of random edits and faults, with the complete state after each step
//	traces bench DIR    traces of small and large matches, without the states
//	traces trees DIR    likewise, of the game tavern
//	traces replay DIR   the responses of a server with replays of that game, as one JSON object
//
// Each other file is a JSON array of steps.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// step is what a client receives in one state frame.
type step struct {
	Time     float64  `json:"time"`     // of arrival, in seconds
	Welcome  bool     `json:"welcome"`  // the messages are the first of a new connection
	Messages [][]byte `json:"messages"` // in base64
	Tick     uint32   `json:"tick"`     // of the state that the messages complete, or 0
	Held     bool     `json:"held"`     // the match was quiet, so the previous state lasted until one frame ago
	Rows     []result `json:"rows"`     // ascending by id, then by channel
}

// result is a row as the client must have it.
type result struct {
	Kind          uint8   `json:"kind"`
	ID            uint32  `json:"id"`
	Rank          int     `json:"rank"`          // how many rows of lower channels have the same kind and id
	Values        []any   `json:"values"`        // numbers and texts
	Displacements []int32 `json:"displacements"` // by field
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "traces:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	sets := map[string]func(dir string) error{
		"random": writer(randomTraces), "bench": writer(benchTraces), "trees": writer(treeTraces),
		"replay": writer(replayTraces),
	}
	if len(args) != 2 || sets[args[0]] == nil {
		return fmt.Errorf("got the arguments %q, want random, bench, trees or replay, and a directory", args)
	}
	if err := os.MkdirAll(args[1], 0o755); err != nil {
		return err
	}
	return sets[args[0]](args[1])
}

// writer returns a function that writes each trace of a set to a file.
func writer[T any](set func() map[string]T) func(dir string) error {
	return func(dir string) error {
		for name, trace := range set() {
			data, err := json.Marshal(trace)
			if err != nil {
				return err
			}
			if err := os.WriteFile(filepath.Join(dir, name+".json"), data, 0o644); err != nil {
				return err
			}
		}
		return nil
	}
}
