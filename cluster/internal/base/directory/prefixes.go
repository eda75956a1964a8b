package directory

import "slices"

// Lengths of the prefixes by which live matches are indexed.
const (
	RoomPrefix = 7  // of a room, whose id begins with "r"
	NamePrefix = 21 // of a named match, whose id begins with "w" or "x"
)

// prefixIndex has the ids of live matches by their prefix.
type prefixIndex map[string][]string

// first returns the id that all nodes choose, or "".
func (x prefixIndex) first(prefix string) string {
	if ids := x[prefix]; len(ids) > 0 {
		return slices.Min(ids)
	}
	return ""
}

// Room returns the id of the live room with a prefix, or "". If there are several, all nodes choose the same.
func (d *Directory) Room(prefix string) string {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.rooms.first(prefix)
}

// Rooms returns how many prefixes have a live room.
func (d *Directory) Rooms() int {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return len(d.rooms)
}

// Named is Room for named matches.
func (d *Directory) Named(prefix string) string {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.names.first(prefix)
}

// Names is Rooms for named matches.
func (d *Directory) Names() int {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return len(d.names)
}

// IsPrefix reports whether a text is the prefix of a room or a named match, and not the id of a match.
func IsPrefix(key string) bool {
	return len(key) == RoomPrefix && key[0] == 'r' || len(key) == NamePrefix && (key[0] == 'w' || key[0] == 'x')
}

// prefixOf returns the prefix of a room or a named match, and "" for other matches.
func prefixOf(id string) string {
	switch {
	case len(id) > RoomPrefix && id[0] == 'r':
		return id[:RoomPrefix]
	case len(id) > NamePrefix && (id[0] == 'w' || id[0] == 'x'):
		return id[:NamePrefix]
	}
	return ""
}

// indexOf returns nil for a record that is not indexed.
func (d *Directory) indexOf(r *Record) (x prefixIndex, prefix string) {
	prefix = prefixOf(r.Match)
	switch {
	case !r.Live() || prefix == "":
		return nil, ""
	case prefix[0] == 'r':
		return d.rooms, prefix
	}
	return d.names, prefix
}

func (d *Directory) index(r *Record) {
	if x, prefix := d.indexOf(r); x != nil {
		x[prefix] = append(x[prefix], r.Match)
	}
}

func (d *Directory) unindex(r *Record) {
	if x, prefix := d.indexOf(r); x != nil {
		if x[prefix] = slices.DeleteFunc(x[prefix],
			func(id string) bool { return id == r.Match }); len(x[prefix]) == 0 {
			delete(x, prefix)
		}
	}
}
