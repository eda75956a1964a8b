package engine

import (
	"hash/maphash"
	"sync"
	"time"
)

// A match that is being set up has no players yet, and its tenant has no past. So it is judged by its settings, which
// a guest may have chosen. Once any have been slow, only those that are known to be cheap get a shared engine.

// maxCheapSettings is the size of a generation of a settingsRecord.
const maxCheapSettings = 1 << 14

// A settingsKey stands for a result of Party.Settings. It is 0 for an empty one.
type settingsKey uint64

var settingsSeed = maphash.MakeSeed()

func keyOf(settings []byte) settingsKey {
	if len(settings) == 0 {
		return 0
	}
	return settingsKey(maphash.Bytes(settingsSeed, settings) | 1)
}

// A settingsRecord remembers which settings have been cheap. It forgets those that have not been used for a whole
// generation. Safe for concurrent use.
type settingsRecord struct {
	mu           sync.Mutex // guards the following
	cheap, older map[settingsKey]bool
	waryUntil    time.Duration // by Pool.now
}

// note takes the outcome of a session.
func (r *settingsRecord) note(key settingsKey, cheap bool, now time.Duration) {
	if key == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !cheap {
		delete(r.cheap, key)
		delete(r.older, key)
		r.waryUntil = max(r.waryUntil, now+suspectFor)
		return
	}
	if r.cheap == nil || len(r.cheap) == maxCheapSettings {
		r.older, r.cheap = r.cheap, map[settingsKey]bool{}
	}
	r.cheap[key] = true
}

// doubts reports whether a session has to keep away from the shared engines.
func (r *settingsRecord) doubts(key settingsKey, now time.Duration) bool {
	if key == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return now < r.waryUntil && !r.cheap[key] && !r.older[key]
}
