package loop

import (
	"bytes"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// This file implements game.Def.Pinned. What a match keeps is in its header, and never changes.

// pin completes the header of a new match. Named matches are not pinned, because new clients must enter them too.
func (c *Core) pin() error {
	if !c.def.Pinned || c.head.Name != "" || !c.has(behavior.PinnedLevels) {
		return nil
	}
	if len(c.static) > journal.MaxStatic {
		return fmt.Errorf("game %s: %w: Def.Static returns %d bytes, and the maximum with Def.Pinned is %d",
			c.def.Name, journal.ErrLimit, len(c.static), journal.MaxStatic)
	}
	c.head.Pinned, c.head.MinClient, c.head.Static = true, c.def.MinClient, statics.deflate(c.static)
	c.head.LargePayloads = c.wantsLargePayloads()
	return nil
}

// loadStatic sets the static data of a core that has only its definition and its header.
func (c *Core) loadStatic() error {
	if !c.head.Pinned {
		c.static = c.currentStatic()
		return nil
	}
	s, err := statics.inflate(c.head.Static)
	if err != nil {
		return fmt.Errorf("cannot read the static data of the match: %w", err)
	}
	c.static, c.head.Static = s.plain, s.deflated
	return nil
}

// currentStatic returns the static data that the match would get if it began now.
func (c *Core) currentStatic() []byte {
	if c.def.Static == nil {
		return nil
	}
	setup := c.setup(1)
	setup.Static = nil
	return c.def.Static(setup)
}

// minClient returns the oldest version whose clients may play in the match.
func (c *Core) minClient() uint32 {
	if c.head.Pinned && c.def.Pinned {
		return min(c.head.MinClient, c.def.MinClient)
	}
	return c.def.MinClient
}

// superseded reports whether a match that began now would have other static data or other clients.
func (c *Core) superseded() (differs bool) {
	defer func() {
		if recover() != nil { // Def.Static no longer knows these settings
			differs = true
		}
	}()
	otherClients := c.def.MinClient > c.head.MinClient || c.wantsLargePayloads() != c.largePayloads()
	return c.head.Pinned && (otherClients || !bytes.Equal(c.currentStatic(), c.static))
}

// Superseded reports whether the match keeps static data or clients that a release has replaced; see game.Def.Pinned.
// It should then not be offered to further players. Any goroutine may call it.
func (m *Match) Superseded() bool { return m.superseded }

// statics lets the matches on one level share its memory, and the work of compressing it.
var statics staticCache

// maxCachedStatic bounds the bytes in a staticCache, and maxCachedStatics its entries. The oldest give way.
const maxCachedStatic, maxCachedStatics = 4 * journal.MaxStatic, 64

// staticCache locks itself. It stays locked while it compresses, since those who wait mostly want the same data.
type staticCache struct {
	mu      sync.Mutex
	entries []staticData // oldest first
	size    int
}

type staticData struct {
	plain    []byte
	deflated string
}

func (s staticData) size() int { return len(s.plain) + len(s.deflated) }

func (c *staticCache) deflate(plain []byte) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.entries, func(s staticData) bool { return bytes.Equal(s.plain, plain) }); i >= 0 {
		return c.entries[i].deflated
	}
	var out bytes.Buffer
	w, _ := flate.NewWriter(&out, flate.BestSpeed) // a valid level, and a writer that cannot fail
	_, _ = w.Write(plain)
	_ = w.Close()
	return c.add(staticData{plain, out.String()}).deflated
}

func (c *staticCache) inflate(deflated string) (staticData, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.entries, func(s staticData) bool { return s.deflated == deflated }); i >= 0 {
		return c.entries[i], nil
	}
	plain, err := io.ReadAll(io.LimitReader(flate.NewReader(strings.NewReader(deflated)), journal.MaxStatic+1))
	switch {
	case err != nil:
		return staticData{}, err
	case len(plain) > journal.MaxStatic:
		return staticData{}, errors.New("it is too large")
	case len(plain) == 0:
		plain = nil
	}
	return c.add(staticData{plain, deflated}), nil
}

func (c *staticCache) add(s staticData) staticData {
	c.entries, c.size = append(c.entries, s), c.size+s.size()
	for len(c.entries) > maxCachedStatics || c.size > maxCachedStatic {
		c.size -= c.entries[0].size()
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	return s
}
