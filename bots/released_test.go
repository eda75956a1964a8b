package bots

import (
	"encoding/json"
	"os"
	"testing"
)

// "overtime bots --json" of commit 40fc204c wrote the file.
func TestReleasedReportHasItsSpeed(t *testing.T) {
	file, err := os.ReadFile("testdata/40fc204c/report.json")
	if err != nil {
		t.Fatal(err)
	}
	var r Report
	if err := json.Unmarshal(file, &r); err != nil {
		t.Fatal(err)
	}
	want := Speed{FramesDue: 30, Ticks: 1, TickLate: 0.056, BotCPU: 0.012, BotLag: 0.615, BotThink: 0.003}
	if r.Speed == nil || *r.Speed != want {
		t.Errorf("speed %+v, want %+v", r.Speed, want)
	}
}
