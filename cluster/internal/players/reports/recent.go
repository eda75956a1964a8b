package reports

import (
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// maxRecent bounds the reports in a node's memory. Beyond it, the oldest is dropped.
const maxRecent = 2000

// recent has the reports that a node could not store. It locks itself; the zero value is ready.
type recent struct {
	mu   sync.Mutex     // guards list
	list []store.Report // oldest first
}

func (m *recent) add(r store.Report) (added, evicted bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.expireLocked(); slices.ContainsFunc(m.list, func(x store.Report) bool { return x.ID == r.ID }) {
		return false, false
	}
	if evicted = len(m.list) >= maxRecent; evicted {
		m.list = slices.Delete(m.list, 0, 1)
	}
	m.list = append(m.list, r)
	return true, evicted
}

func (m *recent) expireLocked() {
	horizon := time.Now().Add(-store.ReportLife).UnixMilli()
	m.list = slices.DeleteFunc(m.list, func(r store.Report) bool { return r.Created < horizon })
}

// find is store.Store.Reports, except that it does not find a deleted player's reports by their id.
func (m *recent) find(q store.ReportQuery) (list []store.Report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expireLocked()
	for _, r := range m.list {
		if q.ID == "" {
			r.Diagnostics = nil
		}
		if q.Selects(r) && (len(q.Players) == 0 || slices.Contains(q.Players, r.Player.ID)) {
			list = append(list, r)
		}
	}
	return newest(list, q.Limit)
}

// close is store.Store.CloseReport.
func (m *recent) close(id string, closed int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.list {
		if r := &m.list[i]; r.ID == id && (r.Closed == 0 || closed == 0) {
			r.Closed = closed
		}
	}
}

// has reports whether a report names one of some players.
func (m *recent) has(ids []string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.list, func(r store.Report) bool {
		return slices.Contains(ids, r.Player.ID) || slices.Contains(ids, r.Reporter.ID)
	})
}

func (m *recent) forget(deleted map[string]int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.list {
		m.list[i].Forget(deleted)
	}
}
