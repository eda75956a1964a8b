//go:build linux

package main

import (
	"bytes"
	"encoding/xml"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestParseCurves(t *testing.T) {
	c, loads, err := parseCurves("heavy/3/queue/kill", "10,0.5")
	if err != nil || c[0].game != "heavy" || c[0].nodes != 3 || !c[0].queue || !c[0].kill || loads[0] != 0.5 {
		t.Errorf("%+v, %v, %v", c, loads, err)
	}
	for _, bad := range [][2]string{{"light/1/kill", "1"}, {"arena/1", "1"}, {"all", "0"}, {"all", "x"}, {"all", ""}} {
		if _, _, err := parseCurves(bad[0], bad[1]); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}

func TestOnlyUndistortedCurvesReachThePage(t *testing.T) {
	l := &lab{options: options{root: t.TempDir(), curves: "all", loads: allLoads}}
	page := filepath.Join(l.root, sizingPage)
	text, err := os.ReadFile("../../cluster/SIZING.md")
	if err != nil || os.Mkdir(filepath.Dir(page), 0o755) != nil || os.WriteFile(page, text, 0o644) != nil {
		t.Fatal("cannot copy the page:", err)
	}
	for _, distorted := range []float64{1, 0} {
		err := l.publishCurves([]curve{{name: "test/1", capacity: 40, points: []sample{
			{"load": 0.5, "playing": 20}, {"load": 10, "playing": 40, "distorted": distorted},
		}}}, "", io.Discard)
		text, _ = os.ReadFile(page)
		if want := distorted == 0; (err == nil) != want || bytes.Contains(text, []byte("40 for test/1")) != want {
			t.Errorf("distorted %v: %v\n%s", distorted, err, text)
		}
	}
	plot, _ := os.ReadFile(filepath.Join(filepath.Dir(page), launchPlot))
	if err := xml.Unmarshal(plot, new(struct{})); err != nil || !bytes.Contains(plot, []byte("0.0,126.0 230.0,36.0")) {
		t.Errorf("%v\n%s", err, plot)
	}
}
