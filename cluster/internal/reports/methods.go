package reports

import (
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// The method that nodes call on each other.
var recentMethod = peers.Declare[store.ReportQuery, []store.Report]("reports")
