package cluster_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	// A probe of a node that has just left waits for its time to be over, up to a second, and is no leak.
	probe := goleak.IgnoreAnyFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode")
	err := goleak.Find(probe) // which waits half a second for those that are about to end
	for end := time.Now().Add(nodetest.Patience); code == 0 && err != nil && time.Now().Before(end); {
		err = goleak.Find(probe)
	}
	if code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, "goroutines that do not end:", err)
		code = 1
	}
	os.Exit(code)
}
