//go:build linux

package main

import (
	"bytes"
	"encoding/xml"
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

func TestDistortedCurvesAreRefused(t *testing.T) {
	c := []curve{{name: "test/1", capacity: 40, points: []sample{
		{"load": 0.5, "playing": 20}, {"load": 10, "playing": 40},
	}}}
	if err := checkCurves(c); err != nil {
		t.Error(err)
	}
	plot := drawCurves(c)
	if err := xml.Unmarshal(plot, new(struct{})); err != nil || !bytes.Contains(plot, []byte("0.0,126.0 230.0,36.0")) {
		t.Errorf("%v\n%s", err, plot)
	}
	c[0].points[1]["distorted"] = 1
	if checkCurves(c) == nil {
		t.Error("a point at which the bots were the bottleneck is accepted")
	}
}
