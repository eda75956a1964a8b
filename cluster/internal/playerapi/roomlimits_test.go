package playerapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRoomsPerAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var limits roomLimits
		ended := ""
		create := func(subnet int) error { // each from another /64 of one /56
			time.Sleep(newRooms.every)
			r := &http.Request{RemoteAddr: fmt.Sprintf("[2001:db8:0:%x::1]:1", subnet)}
			done, err := limits.create(r, 1, func(id string) bool { return id != ended })
			if err == nil {
				done(fmt.Sprint(subnet))
			}
			return err
		}
		for i := range roomsPerAddress {
			if err := create(i); err != nil {
				t.Fatal(err)
			}
		}
		if err := create(99); err == nil || !strings.Contains(err.Error(), "already has 50 rooms") {
			t.Errorf("one more: %v", err)
		}
		if ended = "7"; create(99) != nil || create(0x100) != nil {
			t.Error("refused after a room has ended, or from another network")
		}
	})
}
