package store

import "context"

// SampleSaves returns up to limit saves with a name, by player. They are those of the lowest ids, which for guests and
// accounts are random. It works on every version of the schema, also on a database without tables.
func (s *Store) SampleSaves(ctx context.Context, name string, limit int) (saves map[string][]byte, err error) {
	saves = map[string][]byte{}
	err = s.view(ctx, func(c *conn) {
		if !s.hasTable(c, "overtime_saves") {
			return
		}
		var player string
		var data []byte
		c.each(`SELECT player, data FROM overtime_saves WHERE game = $1 AND length(data) > 0 ORDER BY player LIMIT $2`,
			[]any{name, limit}, []any{&player, &data}, func() { saves[player] = data })
	})
	return saves, err
}
