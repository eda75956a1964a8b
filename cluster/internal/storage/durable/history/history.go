// Package history encodes the earlier states of one world, and decides which of them are kept (thin.go). The same bytes
// are a file in a data folder and a row in the store. It is pure.
//
// # Format, version 1
//
// A history is a blockfile with the magic "OVTHIST". It has two blocks for each entry, newest first: the Entry as JSON,
// and its match file as a statediff from that of the entry before. The first one is a difference from nothing.
package history

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/statediff"
	"github.com/overtime-server/overtime/game/journal"
)

const magic = "OVTHIST\x01"

// The kinds of blocks. The values are stored.
const (
	kindEntry blockfile.Kind = 1
	kindFile  blockfile.Kind = 2
)

const (
	// HeadSize is how many bytes of a history Newest needs.
	HeadSize = 512
	// maxFile bounds a match file, which may have records and a second state.
	maxFile = 4 * journal.MaxState
)

// Reason says why a state is kept. The values are stored.
type Reason string

// The reasons.
const (
	Periodic Reason = "periodic"
	Version  Reason = "version"  // another version of the game has taken the world over
	Replaced Reason = "replaced" // by a restore or an import
	Ended    Reason = "ended"    // the world's last state
)

// Entry describes one state.
type Entry struct {
	Number  int       `json:"number"` // from 1; it rises with each entry
	Time    time.Time `json:"time"`   // at which the state was the world's
	Reason  Reason    `json:"reason"`
	Version uint32    `json:"version"` // of the game
	Tick    uint32    `json:"tick"`
	Size    int       `json:"size"` // of its match file in bytes
	Sum     uint64    `json:"sum"`  // a hash; an entry with that of the newest one is not added
}

// Errors of reading a history. What follows a damaged block is lost, and that is no error.
var (
	ErrNoEntry = errors.New("the history has no such entry")
	ErrNewer   = blockfile.ErrNewer
)

// item is an entry as it is stored.
type item struct {
	Entry
	diff []byte
}

// parse returns the entries that are intact. With partial, the last one may lack its diff.
func parse(history []byte, partial bool) (items []item, err error) {
	err = blockfile.Scan(history, magic, func(k blockfile.Kind, b []byte) error {
		switch last := len(items) - 1; {
		case k >= blockfile.FirstOptional:
		case k == kindEntry && (last < 0 || items[last].diff != nil):
			items = append(items, item{})
			return json.Unmarshal(b, &items[last+1].Entry)
		case k == kindFile && last >= 0 && items[last].diff == nil:
			items[last].diff = b
		default:
			return blockfile.ErrBlock
		}
		return nil
	})
	if errors.Is(err, ErrNewer) {
		return nil, err
	}
	if last := len(items) - 1; last >= 0 && items[last].diff == nil && !partial {
		items = items[:last]
	}
	return items, nil
}

// Newest returns the first entry from the start of a history, or the zero Entry.
func Newest(head []byte) Entry {
	if items, _ := parse(head, true); len(items) > 0 {
		return items[0].Entry
	}
	return Entry{}
}

// List returns the entries, newest first. An empty history has none. The error is ErrNewer.
func List(history []byte) ([]Entry, error) {
	items, err := parse(history, false)
	return entriesOf(items), err
}

func entriesOf(items []item) (list []Entry) {
	for _, x := range items {
		list = append(list, x.Entry)
	}
	return list
}

// File returns the match file of an entry. Errors are ErrNoEntry and ErrNewer.
func File(history []byte, number int) (file []byte, err error) {
	items, err := parse(history, false)
	if err != nil {
		return nil, err
	}
	var spare []byte
	for _, x := range items {
		if spare, err = statediff.Apply(spare[:0], file, x.diff, maxFile); err != nil {
			break
		}
		if file, spare = spare, file; x.Number == number {
			return file, nil
		}
	}
	return nil, ErrNoEntry
}

// Add returns a history with another state, thinned to a span of time, and that state's entry. If the newest entry has
// the same Sum and Version, it stands for the state. The error is ErrNewer.
func Add(history []byte, e Entry, file []byte, span time.Duration) ([]byte, Entry, error) {
	items, err := parse(history, false)
	if err != nil {
		return nil, e, err
	}
	var differ statediff.Differ
	now, newest := e.Time, Newest(history)
	if len(items) > 0 && newest.Sum == e.Sum && newest.Version == e.Version {
		return encode(items, thin(entriesOf(items), now, span), &differ), newest, nil
	}
	if e.Number, e.Size = newest.Number+1, len(file); newest.Time.After(now) { // by another node's clock
		e.Time = newest.Time
	}
	if len(items) > 0 {
		previous, err := statediff.Apply(nil, nil, items[0].diff, maxFile)
		if items[0].diff = differ.Append(nil, file, previous); err != nil {
			items = nil
		}
	}
	items = append([]item{{e, differ.Append(nil, nil, file)}}, items...)
	return encode(items, thin(entriesOf(items), now, span), &differ), e, nil
}

// encode returns the history of the items that are to be kept, as far as it has room for them.
func encode(items []item, keep []bool, differ *statediff.Differ) []byte {
	b, count := []byte(magic), 0
	var file, kept []byte // of the item before, and of the last one that was kept
	for i, x := range items {
		var err error
		if file, err = statediff.Apply(nil, file, x.diff, maxFile); err != nil {
			break
		}
		if !keep[i] {
			continue
		}
		if i > 0 && !keep[i-1] {
			x.diff = differ.Append(nil, kept, file)
		}
		if count++; count > minEntries && len(b)+len(x.diff) > maxBytes {
			break
		}
		entry, _ := json.Marshal(x.Entry) // plain data
		b, kept = blockfile.Append(blockfile.Append(b, kindEntry, entry), kindFile, x.diff), file
	}
	return b
}
