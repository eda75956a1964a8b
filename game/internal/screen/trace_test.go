package screen

import (
	"bufio"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"os"
	"testing"
)

// The traces are what a server got from real clients without redundant connections. A line is a sample: the ticks
// since the last one arrived; its Tick, Ack and Seen relative to its arrival; its Frac and Buttons.
// To take another, let a client play for a minute or two through a line of package bots/relay, on an idle machine.
func TestRealClientsHit(t *testing.T) {
	for _, c := range []struct {
		name       string
		hz         int
		mostMissed float64
	}{
		{"csharp-loss", 60, 0.015},      // the line "lossy" of package relay; its screen jumps ahead now and then
		{"godot-loss", 128, 0.015},      // the same line
		{"typescript-stalls", 60, 0.01}, // v0.6.0; it stands still for 200 to 800 ms, every 7 s
	} {
		missed := replay(t, "testdata/"+c.name+".txt.gz", c.hz)
		if t.Logf("%s: %.1f%% missed", c.name, 100*missed); !(missed <= c.mostMissed) {
			t.Errorf("%s: want at most %.1f%%", c.name, 100*c.mostMissed)
		}
	}
}

// replay returns the share of a trace's samples that would miss the runner's head, and hit if they were believed.
// That includes the first seconds, in which a program stutters and its screen jumps.
func replay(t *testing.T, path string, hz int) float64 {
	const rewind = 0.4 // seconds
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	d, lines := &duel{clock: New(hz, 1)}, bufio.NewReader(text)
	for samples, missed := 0.0, 0.0; ; samples++ {
		var s Sample
		var waited, tick, ack, seen int32
		if _, err := fmt.Fscanln(lines, &waited, &tick, &ack, &seen, &s.Frac, &s.Buttons); err == io.EOF {
			return missed / samples
		} else if err != nil {
			t.Fatal(err)
		}
		d.now += uint32(waited)
		s.Tick, s.Ack, s.Seen = d.now+uint32(tick), d.now+uint32(ack), d.now+uint32(seen)
		age := (float64(max(d.now+1, s.Tick)) - moment(s)) / float64(hz)
		if off := math.Abs(d.send(s)-moment(s)) / float64(hz); off*runnerSpeed > headRadius && age <= rewind {
			missed++
		}
	}
}
