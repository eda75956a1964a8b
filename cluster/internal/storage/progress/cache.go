package progress

import (
	"sync"
	"time"
)

// PageCache lets concurrent and recent readers of a page share it. It may be used from any goroutine. The zero value is
// ready.
type PageCache[K comparable, V any] struct {
	mu    sync.Mutex // guards the following
	since time.Time
	pages map[K]*cachedPage[V]
}

type cachedPage[V any] struct {
	value V
	ready chan struct{} // closed when value is set
}

// Get returns a page whose reading began within life, and which must not be changed. It returns false, without reading,
// if the cache has limit other pages.
func (c *PageCache[K, V]) Get(key K, life time.Duration, limit int, read func(K) V) (value V, ok bool) {
	c.mu.Lock()
	if time.Since(c.since) > life {
		c.since, c.pages = time.Now(), map[K]*cachedPage[V]{}
	}
	page, known := c.pages[key]
	if !known && len(c.pages) < limit {
		page = &cachedPage[V]{ready: make(chan struct{})}
		c.pages[key] = page
	}
	c.mu.Unlock()
	switch {
	case page == nil:
		return value, false
	case known:
		<-page.ready
	default:
		defer close(page.ready)
		page.value = read(key)
	}
	return page.value, true
}

func (c *PageCache[K, V]) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.since = time.Time{}
}
