package replays

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAConfirmedCopyIsCheckedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all, nodes := []string{"m"}, []string{"b"}
		q := repairs{backlog: all, copies: map[string]confirmation{}}
		q.confirm(q.next(), nodes)
		time.Sleep(23 * time.Hour)
		if got := q.unconfirmed(all, nodes); got != nil {
			t.Errorf("within a day, %q are unconfirmed", got)
		}
		time.Sleep(time.Hour)
		if got := q.unconfirmed(all, nodes); !slices.Equal(got, all) {
			t.Errorf("after a day, %q are unconfirmed", got)
		}
	})
}
