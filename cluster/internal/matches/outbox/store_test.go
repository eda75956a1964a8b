package outbox

import (
	"testing"
	"testing/synctest"
	"time"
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
