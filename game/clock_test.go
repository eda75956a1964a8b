package game

import (
	"testing"
	"time"
)

func TestNext(t *testing.T) {
	at := func(text string) Time {
		parsed, err := time.Parse(time.DateTime, text)
		if err != nil {
			t.Fatal(err)
		}
		return Time(parsed.UnixMilli())
	}
	for _, c := range []struct {
		from           string
		period, offset Time
		want           string
	}{
		{"2029-01-01 12:00:00", Day, 0, "2029-01-02 00:00:00"},
		{"2029-01-02 00:00:00", Day, 0, "2029-01-03 00:00:00"},
		{"2029-01-01 12:00:00", Day, -5 * Hour, "2029-01-01 19:00:00"},
		{"2029-01-01 12:00:00", Week, Sunday + 18*Hour, "2029-01-07 18:00:00"},
		{"2029-01-07 17:59:59", Week, Sunday + 18*Hour, "2029-01-07 18:00:00"},
		{"2029-01-01 12:00:00", Week, Wednesday, "2029-01-03 00:00:00"},
		{"1970-01-01 00:00:00", Week, Monday, "1970-01-05 00:00:00"},
	} {
		if got := at(c.from).Next(c.period, c.offset); got != at(c.want) {
			t.Errorf("%+v: got %v", c, time.UnixMilli(int64(got)).UTC())
		}
	}
}
