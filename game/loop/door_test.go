package loop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

func wantKnock(t *testing.T, m *Match, id string, hold time.Duration, want string) {
	t.Helper()
	reply, err := m.Knock(who(id).Who, hold)
	ok(t, err)
	if got := fmt.Sprint((<-reply).Err); got != want {
		t.Fatalf("%s knocks: %s, want %s", id, got, want)
	}
}

func TestDoorKeepsASeatForTheOwner(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startMarket(t, nil)
		wantKnock(t, m, "b", 0, "<nil>")
		wantKnock(t, m, "c", time.Second, "<nil>")
		wantKnock(t, m, "d", time.Second, "not today")
		wantKnock(t, m, "owner", 0, "<nil>")
		wantKnock(t, m, "b", time.Second, "<nil>") // those who came later do not count
		wantKnock(t, m, "a", 0, "<nil>")
		wantKnock(t, m, "cursed", 0, notAdmittedText)
		time.Sleep(promiseFor + time.Second)
		reply, err := m.Offer(gift("party", 0, "d", "e", "f"))
		ok(t, err)
		if r := <-reply; r.Err == nil || !strings.Contains(r.Err.Error(), "not today") {
			t.Errorf("a party of three: %v", r.Err)
		}
		wantOffer(t, m, gift("pair", 0, "d", "e"), nil)
		wantOffer(t, m, gift("one", 0, "f"), game.ErrCallRefused)
		wantOffer(t, m, gift("home", 0, "owner"), nil)
	})
}

// A visitor's save may have been taken from another match since the door let them pass.
func TestDecisionOfTheDoorHolds(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, nil)
		wantKnock(t, m, "b", 5*time.Second, "<nil>")
		tell(t, m, l, "close")
		b, c, late := who("b"), who("c"), &link{name: "c"}
		b.Who.Lease, c.Who.Lease = 8, 9
		wantKnock(t, m, "b", 5*time.Second, "not today") // for another connection, which has taken nothing yet
		enter(t, m, "b", b)
		ok(t, m.Attach(late, c))
		if wait(2); late.refused != RefusedMoved {
			t.Errorf("without a knock: %+v", late)
		}
	})
}
