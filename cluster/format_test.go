package cluster_test

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game/journal"
)

func TestUnknownFormatCannotBeConfirmed(t *testing.T) {
	_, err := cluster.Start(cluster.Config{Games: nodetest.Games(), ConfirmFormat: int(journal.Latest()) + 1})
	if err == nil || !strings.Contains(err.Error(), "--confirm-format") {
		t.Fatal(err)
	}
}
