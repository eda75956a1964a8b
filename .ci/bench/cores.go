//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
)

// duelsPerCore is the load of the rows cores/CORES/NODES. Duels have the most ticks for their CPU time, so they show
// best what matches share.
const duelsPerCore = 75

// coresRows returns a row for each number of cores that the machine has, on one node and on three.
func coresRows() (names []string) {
	for cores := range runtime.NumCPU() {
		names = append(names, fmt.Sprintf("cores/%d/1", cores+1), fmt.Sprintf("cores/%d/3", cores+1))
	}
	return names
}

// serverCores returns where the nodes of a workload run.
func (w workload) serverCores(l *lab) []int { return l.cores[:max(1, w.cores)] }

// botsCores returns where its players run: on as many other cores, or on all if there are too few.
func (w workload) botsCores(l *lab) []int {
	if n := max(1, w.cores); 2*n <= len(l.cores) {
		return l.cores[len(l.cores)-n:]
	}
	return l.cores
}

// profile has each node record its mutex and block profiles for one window, which is not that of the CPU time. It adds
// "mutex" to a sample: for how many microseconds per player and second goroutines have waited for mutexes.
func (w workload) profile(l *lab, s *side, nodes []node, to sample) error {
	dir := filepath.Join(l.root, "bin", "profiles")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for i, n := range nodes {
		prefix := filepath.Join(dir, fmt.Sprintf("%s-cores-%d-%d-node%d", s.name, w.cores, w.nodes, i+1))
		if _, err := fmt.Fprintln(n.stdin, toJSON(map[string]any{"Prefix": prefix, "Length": l.window})); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		line, err := n.line()
		if err != nil {
			return err
		}
		var waited float64
		if err := json.Unmarshal([]byte(line), &waited); err != nil {
			return err
		}
		to["mutex"] += 1e6 * waited / l.window.Seconds() / float64(w.matches*w.players)
	}
	return nil
}
