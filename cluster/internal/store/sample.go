package store

import (
	"context"
	"slices"
)

// SampleSaves returns up to limit saves with a name, by player. They are those of the lowest ids, which for guests and
// accounts are random. It works on every version of the schema, also on a database without tables.
func (s *Store) SampleSaves(ctx context.Context, name string, limit int) (sample map[string]Stored, err error) {
	sample = map[string]Stored{}
	err = s.view(ctx, func(c *conn) {
		if !s.hasTable(c, "overtime_saves") {
			return
		}
		column := `''`
		if slices.Contains(c.columnsOf("overtime_saves"), "versions") {
			column = `versions`
		}
		var player, versions string
		var data []byte
		c.each(`SELECT player, data, `+column+` FROM overtime_saves WHERE game = $1 AND length(data) > 0
			ORDER BY player LIMIT $2`, []any{name, limit}, []any{&player, &data, &versions},
			func() { sample[player] = Stored{Data: data, Versions: parseVersions(versions)} })
	})
	return sample, err
}
