package store

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"
)

// progressTables have a column player.
var progressTables = []string{"overtime_scores", "overtime_ratings", "overtime_saves", "overtime_leases",
	"overtime_grants"}

// Profile is what the store holds about a player, besides a ban.
type Profile struct {
	Name    string
	Seen    time.Time          // when their progress was last used; zero for an unknown player
	Scores  map[string]int64   // by board
	Ratings map[string]float64 // by queue
	Saves   map[string][]byte  // by game
}

// Profile returns a player's data, which is empty for an unknown player.
func (s *Store) Profile(ctx context.Context, player string) (Profile, error) {
	p := Profile{Scores: map[string]int64{}, Ratings: map[string]float64{}, Saves: map[string][]byte{}}
	err := s.view(ctx, func(c *conn) {
		var (
			id     = []any{player}
			key    string
			number int64
			mu     float64
			save   saveColumns
		)
		if c.row(`SELECT name, seen FROM overtime_players WHERE id = $1`, id, &p.Name, &number) {
			p.Seen = time.UnixMilli(number).UTC()
		}
		c.each(`SELECT board, points FROM overtime_scores WHERE player = $1`, id, []any{&key, &number},
			func() { p.Scores[key] = number })
		c.each(`SELECT queue, mu FROM overtime_ratings WHERE player = $1`, id, []any{&key, &mu},
			func() { p.Ratings[key] = mu })
		c.each(`SELECT game, `+selectSave+` FROM overtime_saves WHERE player = $1 AND length(data) > 0`, id,
			save.after(&key), func() { p.Saves[key] = save.stored().Data })
	})
	return p, err
}

// ownerOfFirst is the id that has the progress of the player in a statement's first parameter.
const ownerOfFirst = `COALESCE((SELECT NULLIF(moved_to, '') FROM overtime_players WHERE id = $1), $1)`

// linkGuest makes the guest $1 one of the account $2, which must be locked. Links of v0.4.0 have the number 0.
const linkGuest = `UPDATE overtime_players SET moved_to = $2, move_number = 1 + (
	SELECT COALESCE(MAX(move_number), 0) FROM overtime_players WHERE moved_to <> '' AND moved_to = $2)`

func (c *conn) guests(player string) (owner string, guests []string) {
	var id string
	owner = player
	const linked = ` FROM overtime_players WHERE moved_to <> '' AND moved_to = ` + ownerOfFirst
	c.each(`SELECT id, moved_to`+linked+`
		ORDER BY id = (SELECT id`+linked+` ORDER BY move_number, id LIMIT 1) DESC, id = $1 DESC, seen DESC LIMIT 32`,
		[]any{player}, []any{&id, &owner}, func() { guests = append(guests, id) })
	return owner, guests
}

// Name returns a player's public name, or "".
func (s *Store) Name(ctx context.Context, player string) (name string, err error) {
	err = s.view(ctx, func(c *conn) {
		c.row(`SELECT name FROM overtime_players WHERE id = $1 AND private_name = 0`, []any{player}, &name)
	})
	return name, err
}

// Introduce makes a player known, unless they have been deleted. That does not count as a seat.
func (s *Store) Introduce(ctx context.Context, player string) error {
	var settled bool
	err := s.view(ctx, func(c *conn) {
		settled = c.row(`SELECT 1 FROM overtime_players WHERE id = $1
			UNION ALL SELECT 1 FROM overtime_deleted WHERE hash = $2`, []any{player, hash([]byte(player))}, new(int))
	})
	if err != nil || settled {
		return err
	}
	_, err = s.Settle(ctx, player, "", false)
	return err
}

// Knows reports whether one of a player's ids is known, and has not been deleted.
func (s *Store) Knows(ctx context.Context, ids ...string) (known bool, err error) {
	err = s.view(ctx, func(c *conn) {
		known = slices.ContainsFunc(ids, func(id string) bool {
			return c.row(`SELECT 1 FROM overtime_players WHERE id = $1`, []any{id}, new(int)) && !c.isGone(id)
		})
	})
	return known, err
}

// SetName stores a player's name.
func (s *Store) SetName(ctx context.Context, player, name string) error {
	return s.update(ctx, func(c *conn) { c.lock(map[string]string{player: name}) })
}

// Move gives a guest's progress to an account that has none, including what the guest's running matches write later.
// It reports whether the guest's progress belongs to the account afterwards.
func (s *Store) Move(ctx context.Context, guest, account, name string) (moved bool, err error) {
	err = s.update(ctx, func(c *conn) {
		if owner := c.lock(map[string]string{guest: "", account: name})[guest]; owner != guest {
			moved = owner == account
			return
		}
		if !c.hasProgress(account) {
			c.moveProgress(guest, account)
			moved = c.err == nil
		}
	})
	return moved, err
}

func (c *conn) hasProgress(player string) bool {
	return c.row(`SELECT 1 FROM overtime_scores WHERE player = $1
		UNION ALL SELECT 1 FROM overtime_saves WHERE player = $1 AND length(data) > 0`, []any{player}, new(int)) ||
		c.holdsAnySave(player)
}

// moveProgress needs the locks of both players.
func (c *conn) moveProgress(guest, account string) {
	c.yieldSaves(account, guest)
	c.exec(`DELETE FROM overtime_ratings WHERE player = $1`, account)
	for _, table := range progressTables {
		c.exec(`UPDATE `+table+` SET player = $2 WHERE player = $1`, guest, account)
	}
	c.exec(linkGuest+`, name = '' WHERE id = $1`, guest, account)
}

// Ban keeps a player out.
type Ban struct {
	Reason  string    `json:"reason" doc:"shown to the player"`
	Expires time.Time `json:"expires,omitzero" doc:"left out for a permanent ban"`
}

// changeBans gives the list of bans a new version. It is random, since a database that has gone back would count to a
// known one again.
func (c *conn) changeBans() {
	c.exec(`INSERT INTO overtime_counters (name, value) VALUES ('bans', $1)
		ON CONFLICT (name) DO UPDATE SET value = excluded.value`, 1+rand.Int64N(1<<62))
}

// notBanned is a condition on the scores s.
const notBanned = `NOT EXISTS (SELECT 1 FROM overtime_bans b WHERE b.player = s.player)`

// EndBans deletes the bans that have expired, which puts their players back on the boards.
func (s *Store) EndBans(ctx context.Context) error {
	return s.update(ctx, func(c *conn) {
		c.changeBans()
		c.endBans(`expires > 0 AND expires <= $1`, now())
	})
}

// SetBan bans all ids of a player, or with nil lifts their ban.
func (s *Store) SetBan(ctx context.Context, ids []string, ban *Ban) error {
	return s.update(ctx, func(c *conn) {
		c.changeBans()
		for _, player := range slices.Sorted(slices.Values(ids)) {
			c.endBans(`player = $1`, player)
			if ban != nil {
				c.exec(`INSERT INTO overtime_bans (player, reason, expires) VALUES ($1, $2, $3)`,
					player, ban.Reason, max(0, ban.Expires.UnixMilli()))
			}
		}
	})
}

// Bans returns all bans and the version of that list. The map is nil if the version is the known one.
func (s *Store) Bans(ctx context.Context, known int64) (bans map[string]Ban, version int64, err error) {
	err = s.view(ctx, func(c *conn) {
		if c.row(`SELECT value FROM overtime_counters WHERE name = 'bans'`, nil, &version); version == known {
			return
		}
		bans = map[string]Ban{}
		var player, reason string
		var expires int64
		c.each(`SELECT player, reason, expires FROM overtime_bans`, nil, []any{&player, &reason, &expires}, func() {
			ban := Ban{Reason: reason}
			if expires > 0 {
				ban.Expires = time.UnixMilli(expires).UTC()
			}
			bans[player] = ban
		})
	})
	return bans, version, err
}
