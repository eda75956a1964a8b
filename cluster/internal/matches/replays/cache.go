package replays

import (
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
)

// cacheSize is the number of entries in each of a cache's two generations.
const cacheSize = 256

// cache lets viewers who want the same at about the same time share the work. It locks itself.
type cache[V any] struct {
	making singleflight.Group

	mu      sync.Mutex
	entries address.Recent[string, cached[V]]
}

type cached[V any] struct {
	value V
	made  time.Time
}

// get returns a value that is younger than maxAge, or else that of build, which says whether to keep it.
func (c *cache[V]) get(key string, maxAge time.Duration, build func() (v V, keep bool, err error)) (V, error) {
	c.mu.Lock()
	e := *c.entries.Entry(key, cacheSize)
	c.mu.Unlock()
	if time.Since(e.made) < maxAge {
		return e.value, nil
	}
	v, err, _ := c.making.Do(key, func() (any, error) {
		v, keep, err := build()
		if keep && err == nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			*c.entries.Entry(key, cacheSize) = cached[V]{v, time.Now()}
		}
		return v, err
	})
	return v.(V), err
}
