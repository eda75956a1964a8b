package controller

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

func TestCrowdedNodeStillTakesTheHeadOfTheLine(t *testing.T) {
	all := waiters{byPlayer: map[string][]*waiter{}}
	for i := range maxWaits {
		all.enter(lobby.Waiter{Player: fmt.Sprint(i), Since: int64(time.Hour)})
	}
	late, head := lobby.Waiter{Player: "late"}, lobby.Waiter{Player: "head", Since: int64(time.Minute)}
	if all.enter(late) != nil || all.enter(head) == nil {
		t.Error("want room for the earlier player only")
	}
}
