package store

import (
	"context"
	"strconv"
)

const matchColumns = `id, game, region, prefix, name, version, generation, term, tick, status, summary`

// matches returns the rows that meet a condition, without their states.
func (c *conn) matches(condition string, args ...any) []Match {
	return c.readMatches(`NULL`, condition, args)
}

func (c *conn) readMatches(state, condition string, args []any, more ...any) (list []Match) {
	var x Match
	var status string
	c.each(`SELECT due, `+matchColumns+`, `+state+` FROM overtime_matches WHERE `+condition, args,
		append([]any{&x.Due, &x.ID, &x.Game, &x.Region, &x.Prefix, &x.World, &x.Version, &x.FencingToken, &x.Term,
			&x.Tick, &status, &x.Summary, &x.State}, more...), func() {
			x.Asleep = status == "sleeping"
			list = append(list, x)
		})
	return list
}

// readMatch returns a match without its changes, or nil, and whether its state is a Base.
func (c *conn) readMatch(id string) (found *Match, base bool) {
	if c.schema < 6 {
		return c.readMatch5(id)
	}
	for _, x := range c.readMatches(`state, is_base = 1`, `id = $1 AND status <> 'ended'`, []any{id}, &base) {
		found = &x
	}
	return found, base
}

// FindMatch returns the match with an id or a prefix, without its state, or nil.
func (s *Store) FindMatch(ctx context.Context, key string) (found *Match, err error) {
	err = s.view(ctx, func(c *conn) {
		for _, x := range c.matches(`(id = $1 OR prefix = $1 AND prefix <> '') AND status <> 'ended'`, key) {
			if found == nil || x.ID < found.ID {
				found = &x
			}
		}
	})
	return found, err
}

// ReadMatch returns a match with its state, which includes its changes, or nil.
func (s *Store) ReadMatch(ctx context.Context, id string) (found *Match, err error) {
	read := func(c *conn) (base bool) {
		found, base = c.readMatch(id)
		return base
	}
	err = s.view(ctx, func(c *conn) {
		if !read(c) { // the usual case needs no transaction
			return
		}
		c.transact(beginSnapshot[s.driver], func(c *conn) {
			if read(c) {
				found.State = c.withChanges(id, found.State)
			}
		})
	})
	return found, err
}

// MatchQuery selects matches. Zero values select all.
type MatchQuery struct {
	After          string // ids above it
	Limit          int    // required
	Game           string
	Worlds, Asleep bool
	Version        uint32
}

// ListMatches returns matches without their states, ordered by id.
func (s *Store) ListMatches(ctx context.Context, q MatchQuery) (list []Match, err error) {
	condition, args := `id > $1 AND status <> 'ended'`, []any{q.After, q.Limit}
	equal := func(column string, value any) {
		args = append(args, value)
		condition += ` AND ` + column + ` = $` + strconv.Itoa(len(args))
	}
	if q.Game != "" {
		equal("game", q.Game)
	}
	if q.Version != 0 {
		equal("version", q.Version)
	}
	if q.Asleep {
		condition += ` AND status = 'sleeping'`
	}
	if q.Worlds {
		condition += ` AND name <> ''`
	}
	err = s.view(ctx, func(c *conn) { list = c.matches(condition+` ORDER BY id LIMIT $2`, args...) })
	return list, err
}

// SeatedAsleep returns some of the sleeping matches in which any of a player's ids has a seat, without their states.
func (s *Store) SeatedAsleep(ctx context.Context, ids []string, limit int) (list []Match, err error) {
	err = s.view(ctx, func(c *conn) {
		list = c.matches(`status = 'sleeping' AND id IN (SELECT match_id FROM overtime_seats WHERE player IN (`+
			parameters(2, len(ids))+`)) ORDER BY id LIMIT $1`, append([]any{limit}, values(ids)...)...)
	})
	return list, err
}

// KeepsMatches reports whether the database has the table of matches, which that of an earlier release lacks.
func (s *Store) KeepsMatches(ctx context.Context) (found bool, err error) {
	err = s.view(ctx, func(c *conn) { found = s.hasTable(c, "overtime_matches") })
	return found, err
}

// HasMatches reports whether any match has had a row lately.
func (s *Store) HasMatches(ctx context.Context) (found bool, err error) {
	err = s.view(ctx, func(c *conn) { found = c.row(`SELECT 1 FROM overtime_matches LIMIT 1`, nil, new(int)) })
	return found, err
}

// CountMatches counts the worlds, or else the other matches that sleep. Its time grows with the result.
func (s *Store) CountMatches(ctx context.Context, worlds bool) (count int, err error) {
	condition := `name = '' AND status = 'sleeping'`
	if worlds {
		condition = `name <> ''`
	}
	err = s.view(ctx, func(c *conn) { c.row(`SELECT COUNT(*) FROM overtime_matches WHERE `+condition, nil, &count) })
	return count, err
}
