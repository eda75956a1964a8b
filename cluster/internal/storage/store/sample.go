package store

import "context"

// Sample is a player's save, which may be empty, and some of the grants that wait for it.
type Sample struct {
	Stored
	Grants []Grant
}

// SampleSaves returns up to limit saves with a name, by player. They are those of the lowest ids, which for guests and
// accounts are random. It adds the players of up to a tenth as many different waiting grants of each kind. It works on
// every version of the schema, also on a database without tables.
func (s *Store) SampleSaves(ctx context.Context, name string, limit int) (sample map[string]Sample, err error) {
	sample = map[string]Sample{}
	err = s.view(ctx, func(c *conn) {
		if c.schema == 0 {
			return
		}
		columns, grants := selectSave, c.grants
		if c.schema < 6 {
			columns, grants = c.selectSave5(), c.grants5
		}
		var player string
		var save saveColumns
		read := func(rest string, arg any) {
			c.each(`SELECT player, `+columns+` FROM overtime_saves WHERE game = $1 AND length(data) > 0 `+rest,
				[]any{name, arg}, save.after(&player), func() { sample[player] = Sample{Stored: save.stored()} })
		}
		read(`ORDER BY player LIMIT $2`, limit)
		if c.schema < 5 {
			return
		}
		for _, g := range grants(sampleOfGrants, name, max(1, limit/10)) {
			if _, known := sample[g.Player]; !known {
				read(`AND player = $2`, g.Player)
			}
			sample[g.Player] = Sample{sample[g.Player].Stored, append(sample[g.Player].Grants, g)}
		}
	})
	return sample, err
}

// sampleOfGrants is the condition for up to $2 different grants of each kind that wait for the saves with the name $1.
const sampleOfGrants = `id IN (SELECT id FROM (
		SELECT MIN(id) AS id, ROW_NUMBER() OVER (PARTITION BY kind ORDER BY digest) AS n
		FROM overtime_grants WHERE settled <= 0 AND game = $1 GROUP BY kind, digest) AS different WHERE n <= $2)
	ORDER BY sent, id`
