package develop

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestJumpsAddUpAndOutlastTheProgram(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { // it begins on 2000-01-01 at midnight UTC
		c := openClock(dir)
		for _, x := range [][2]string{
			{"+1h", "is at Saturday, 2000-01-01 01:00:00"}, {" +2d", "is at Monday, 2000-01-03 01:00:00"},
			{"0:30", "is at Tuesday, 2000-01-04 00:30:00"},
			{"2000-01-05 18:00", "is at Wednesday, 2000-01-05 18:00:00"},
			{"-1h", "never goes back"}, {"1999-01-01", "never goes back"}, {"9999-01-01", "at most 100 years"},
			{"+1y", "type +1h"}, {"99999999999d", "type +1h"},
		} {
			if got := c.Jump(x[0]); !strings.Contains(got, x[1]) {
				t.Errorf("%s: %s", x[0], got)
			}
		}
		const want = (4*24 + 18) * time.Hour
		if now, next := <-c.Leads(), <-openClock(dir).Leads(); now != want || next != want {
			t.Errorf("the lead is %v, and %v in the next program", now, next)
		}
	})
}
