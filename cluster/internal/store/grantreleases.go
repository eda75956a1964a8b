package store

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
)

// Grant.Release is kept in overtime_applied, which needs no new schema. Each game has a row, whose column round has the
// game's key in its high half and the version in its low half. The rows last for as long as the grant waits.

const releasePrefix = "release of grant "

func releaseKey(id int64) string { return releasePrefix + strconv.FormatInt(id, 10) }

func (c *conn) addRelease(g *Grant) {
	var rows [][]any
	for _, game := range slices.Sorted(maps.Keys(g.Release)) {
		rows = append(rows, []any{releaseKey(g.ID), int64(game)<<32 | int64(g.Release[game]), now()})
	}
	c.exec(`DELETE FROM overtime_applied WHERE match_id = $1`, releaseKey(g.ID)) // of an earlier use of the key
	c.insert(`INSERT INTO overtime_applied (match_id, round, applied)`, rows, `ON CONFLICT DO NOTHING`)
}

// readReleases sets the Release of some grants.
func (c *conn) readReleases(list []Grant) {
	for batch := range slices.Chunk(list, insertBatch) {
		keys := make([]string, len(batch))
		for i := range batch {
			keys[i] = releaseKey(batch[i].ID)
		}
		var key string
		var packed int64
		args := padded(keys)
		c.each(`SELECT match_id, round FROM overtime_applied WHERE match_id IN (`+parameters(1, len(args))+`)`, args,
			[]any{&key, &packed}, func() {
				g := &batch[slices.Index(keys, key)]
				if g.Release == nil {
					g.Release = map[uint32]uint32{}
				}
				g.Release[uint32(packed>>32)] = uint32(packed)
			})
	}
}

// keepReleases renews the rows of grants that have waited for long, before Prune would remove them.
func (c *conn) keepReleases() {
	c.exec(`UPDATE overtime_applied SET applied = $1 WHERE applied < $2 AND match_id IN
		(SELECT '`+releasePrefix+`' || CAST(id AS TEXT) FROM overtime_grants WHERE settled <= 0 AND sent < $2)`,
		now(), now()-appliedLife.Milliseconds()/2)
}

// isRepeat reports whether a grant repeats the stored one with its id, although their digests differ. Another release
// may encode the same purchase in any way, and so may one that is not known.
func (c *conn) isRepeat(g *Grant) bool {
	first := []Grant{{ID: g.ID}}
	c.readReleases(first)
	var kind string
	var data []byte
	c.row(`SELECT kind, data FROM overtime_grants WHERE id = $1`, []any{g.ID}, &kind, &data)
	if kind != "" && kind != g.Kind {
		return false
	}
	return !maps.Equal(first[0].Release, g.Release) || sameValue(data, g.Data)
}

// sameValue reports whether two JSON objects differ only in the order of their members, and in empty ones.
func sameValue(a, b []byte) bool {
	var objects [2]map[string]json.RawMessage
	for i, data := range [][]byte{a, b} {
		if json.Unmarshal(data, &objects[i]) != nil {
			return false
		}
		maps.DeleteFunc(objects[i], func(_ string, value json.RawMessage) bool {
			return slices.Contains([]string{"null", "false", "0", `""`}, string(value))
		})
	}
	return reflect.DeepEqual(objects[0], objects[1])
}
