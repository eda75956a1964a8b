package reports

import (
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// The methods that nodes call on each other.
var (
	recentMethod = peers.Declare[store.ReportQuery, []store.Report]("reports")
	closeMethod  = peers.Declare[closeRequest, struct{}]("close-report")
)

// closeRequest has the arguments of store.Store.CloseReport.
type closeRequest struct {
	ID     string
	Closed int64
}
