package sim

import (
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func TestSimTheLongestPollIsAnswered(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(1)
		c.fill("{}")
		client := http.Client{Transport: &http.Transport{DialContext: c.home.Dial, DisableKeepAlives: true}}
		began := time.Now()
		resp, err := client.Post("http://"+w.Nodes[0].Machine.Addr(8080)+"/v1/rooms?line=new&wait=30s", "", nil)
		if err != nil {
			w.T.Fatal(err)
		}
		defer resp.Body.Close()
		took := time.Since(began)
		if resp.StatusCode != http.StatusServiceUnavailable || took.Truncate(time.Second) != 10*time.Second {
			w.Fail("status %d after %v", resp.StatusCode, took)
		}
	})
}
