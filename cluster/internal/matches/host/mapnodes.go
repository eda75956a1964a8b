package host

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// MapKey and its hash are the key of a map in the locator.
const MapKey = "map "

func (h *Host) hasMap(key string) bool {
	hash, isMap := strings.CutPrefix(key, MapKey)
	if !isMap {
		return false
	}
	body, _ := h.Map(hash)
	return body != nil
}

// MapNodes returns the other nodes that may have a map, in no order.
func (h *Host) MapNodes(ctx context.Context, hash string) []string {
	nodes := h.cfg.Locator.Locate(ctx, []string{MapKey + hash})
	delete(nodes, h.cfg.Peers.ID())
	return slices.Collect(maps.Keys(nodes))
}
