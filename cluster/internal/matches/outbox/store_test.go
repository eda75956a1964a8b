package outbox

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

func TestFailedDeliveryBacksOffUntilTheStoreReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var x delivery
		attempts := 0
		for range time.Minute / collectEvery {
			if !x.pauses(true) {
				x = x.failed(true)
				attempts++
			}
			time.Sleep(collectEvery)
		}
		if attempts != 11 || !x.pauses(true) || x.pauses(false) {
			t.Errorf("%d attempts in a minute, then %+v", attempts, x)
		}
	})
}

func TestRatingsOfAMatchThatLingersAreDueOnce(t *testing.T) {
	i := &loop.Info{Concluded: true, Lingering: true}
	if !roundsDue(i, delivery{}) || roundsDue(i, delivery{concluded: true}) {
		t.Error("they wait for the buyers, or are repeated")
	}
}
