package journal

import "encoding/binary"

// Watch is what a spectator's token says about how they watch. At most one of the first three fields is set.
type Watch struct {
	Player   string // the id of the player whom they follow
	Team     uint32
	Overview bool

	Anonymous bool // no backend has asked for the token
}

// Bits of the first byte of an encoded Watch.
const (
	flagOverview  = 1 << 0
	flagAnonymous = 1 << 1
)

func appendWatches(b []byte, r *Record) []byte {
	for i := range r.Events {
		w := &r.Events[i].Join.Watch
		if *w == (Watch{}) {
			continue
		}
		var flags byte
		if w.Overview {
			flags |= flagOverview
		}
		if w.Anonymous {
			flags |= flagAnonymous
		}
		b = append(binary.AppendUvarint(b, uint64(i)), flags)
		b = binary.AppendUvarint(appendString(b, w.Player), uint64(w.Team))
	}
	return b
}

func decodeWatches(d *decoder, r *Record) {
	d.eachEvent(r, func(e *Event) {
		flags := d.flags(flagOverview | flagAnonymous)
		e.Join.Watch = Watch{d.string(), d.uint32(), flags&flagOverview != 0, flags&flagAnonymous != 0}
	})
}
