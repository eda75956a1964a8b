package directory

import "slices"

// RoomPrefix is the length of the prefix by which rooms are indexed. A room is a match whose id begins with "r".
const RoomPrefix = 7

// Room returns the id of the live room with a prefix, or "". If there are several, all nodes choose the same.
func (d *Directory) Room(prefix string) string {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if ids := d.rooms[prefix]; len(ids) > 0 {
		return slices.Min(ids)
	}
	return ""
}

// Rooms returns how many prefixes have a live room.
func (d *Directory) Rooms() int {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return len(d.rooms)
}

func liveRoom(r *Record) bool { return r.Live() && len(r.Match) > RoomPrefix && r.Match[0] == 'r' }

func (d *Directory) index(r *Record) {
	if liveRoom(r) {
		d.rooms[r.Match[:RoomPrefix]] = append(d.rooms[r.Match[:RoomPrefix]], r.Match)
	}
}

func (d *Directory) unindex(r *Record) {
	if !liveRoom(r) {
		return
	}
	prefix := r.Match[:RoomPrefix]
	d.rooms[prefix] = slices.DeleteFunc(d.rooms[prefix], func(id string) bool { return id == r.Match })
	if len(d.rooms[prefix]) == 0 {
		delete(d.rooms, prefix)
	}
}
