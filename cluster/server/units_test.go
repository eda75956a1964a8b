package server

import (
	"testing"
	"time"
)

func TestUnits(t *testing.T) {
	for s, want := range map[string]int64{
		"0": 0, "1024": 1024, "500MB": 500e6, "20 GB": 20e9, "1.5GiB": 3 << 29, "2g": 2 << 30,
		"": -1, "GB": -1, "-1": -1, "5 apples": -1, "NaN": -1, "9999999999TB": -1, "1e3": 1000,
	} {
		var v bytesValue
		if err := v.Set(s); (err != nil) != (want < 0) || err == nil && int64(v) != want {
			t.Errorf("%q is %d bytes, %v; want %d", s, v, err, want)
		}
	}
	for s, want := range map[string]time.Duration{
		"12h": 12 * time.Hour, "7d": 7 * 24 * time.Hour, "1.5d": 36 * time.Hour, " 90m ": 90 * time.Minute, "7": -1, "": -1, "-1d": -1, "a day": -1,
	} {
		var v daysValue
		if err := v.Set(s); (err != nil) != (want < 0) || err == nil && time.Duration(v) != want {
			t.Errorf("%q is %v, %v; want %v", s, time.Duration(v), err, want)
		}
	}
}
