package store

import "context"

// Names returns the names of some players by their ids, also the private ones. Unknown players are left out.
func (s *Store) Names(ctx context.Context, players []string) (map[string]string, error) {
	names := map[string]string{}
	if len(players) == 0 {
		return names, nil
	}
	ids := padded(players)
	err := s.view(ctx, func(c *conn) {
		var id, name string
		c.each(`SELECT id, name FROM overtime_players WHERE id IN (`+parameters(1, len(ids))+`)`, ids,
			[]any{&id, &name}, func() { names[id] = name })
	})
	return names, err
}
