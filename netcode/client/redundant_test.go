package client

import (
	"testing"
	"time"
)

func TestRedundancyOutlastsAFailover(t *testing.T) {
	for outlived, want := range map[time.Duration]bool{10 * time.Millisecond: true, time.Second: false} {
		var p lossPolicy
		p.stall(time.Second)
		p.stall(2 * time.Second)
		p.failed(5 * time.Second)
		p.frame(5*time.Second+outlived, 1, 1, time.Second/30)
		next := lossPolicy{until: p.inheritance(7 * time.Second)}
		if next.wanted(7*time.Second) != want {
			t.Errorf("the main connection outlived them by %v; they are wanted again: %t", outlived, !want)
		}
	}
}
