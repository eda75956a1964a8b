//go:build linux

package main

import (
	"fmt"
	"testing"
	"time"
)

func TestCPUTimeIncludesChildren(t *testing.T) {
	cores, err := ownCores()
	if err != nil {
		t.Skip(err)
	}
	// The child spins until /proc says that it has had 20 clock ticks. It ends at the first line of input.
	const child = `until read -r _ _ _ _ _ _ _ _ _ _ _ _ _ u s _ </proc/$$/stat; [ $((u + s)) -ge 20 ]; do :; done
		echo spun; read -r _`
	p, err := (&lab{}).start(t.Context(), cores, "sh", "-c", `sh -c "$0"; echo ended; read -r _`, child)
	if err != nil {
		t.Fatal(err)
	}
	defer p.kill()
	if got, err := cpuTime(p); err != nil || got < 180*time.Millisecond {
		t.Errorf("with a child that runs: %v, %v", got, err)
	}
	fmt.Fprintln(p.stdin)
	if _, err := p.line(); err != nil {
		t.Fatal(err)
	}
	if got, err := cpuTime(p); err != nil || got < 180*time.Millisecond {
		t.Errorf("with a child that has ended: %v, %v", got, err)
	}
}
