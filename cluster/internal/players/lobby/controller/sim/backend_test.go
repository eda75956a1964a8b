package sim

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func TestSimKeysThatAreNeverRepeatedKeepNoLine(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 20, nil)
		w.Grow(1)
		time.Sleep(5 * time.Second)
		matches, n := c.fill("{}"), w.Alive()[0]
		player := c.send("player", byRoom, time.Hour)
		time.Sleep(5 * time.Second)
		codes := make([]int, 30)
		var requests sync.WaitGroup
		for i := range codes {
			requests.Go(func() {
				time.Sleep(time.Duration(i) * time.Second / 2)
				codes[i] = n.Call(w.T.Context(), "POST", "/v1/matches", "{}", fmt.Sprint("key", i)).Code
			})
		}
		time.Sleep(7 * time.Second)
		for _, match := range matches {
			c.end(match)
		}
		requests.Wait()
		c.served(player)
		for _, code := range codes[22:] {
			if code/100 != 2 {
				w.Fail("the backend is refused beside free room: %v", codes)
			}
		}
	})
}
