package directory

import "time"

// Missing returns, for DoubtFor, the last record of a match that Get, Room or Named no longer finds because its owner
// is away. The key is the id of a match that was dropped without a tombstone, or the prefix of a room or a name whose
// match was dropped or declared lost. Such records are no part of digests.
func (d *Directory) Missing(key string) (Record, bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	e, ok := d.missing[key]
	return e.rec, ok
}

func (d *Directory) miss(key string, r Record, since time.Time) {
	if key != "" && len(d.missing) < d.capacity {
		d.missing[key] = entry{rec: r, born: since}
	}
}

// Absent returns the nodes that have gone silent within DoubtFor, and whose matches no other node has taken over.
func (d *Directory) Absent() (nodes []string) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for id, o := range d.owners {
		if o.state != alive && d.now.Sub(o.since) < DoubtFor && (o.live > 0 || o.missed) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}
