package store

import (
	"cmp"
	"context"
	"maps"
	"slices"
)

// The row of an account has the id by which the player is known in known_as. That is empty for an account that has
// signed in before schema 10. A player with a row counts as having had a seat, unless it says that they are seatless.

// Identity is what the store knows about the ids of a player.
type Identity struct {
	Owner  string   // who has their progress
	Guests []string // whose progress has moved to the owner: the first one, and then the latest
	ID     string   // that the owner has taken, if that is an account
	Seated bool     // the player has had a seat
}

// Identity returns that for any id of a player.
func (s *Store) Identity(ctx context.Context, player string) (x Identity, err error) {
	err = s.view(ctx, func(c *conn) {
		seatless := 1
		c.queueRow(`SELECT known_as, seatless FROM overtime_players WHERE id = `+ownerOfFirst, []any{player},
			&x.ID, &seatless)
		x.Owner, x.Guests = c.guests(player)
		x.Seated = seatless == 0
	})
	return x, err
}

// SignIn is a sign-in to an account.
type SignIn struct {
	Guest         string // who signs in, or ""
	Account, Name string
	Seated        bool // the account has had a seat of which the store may not know
}

// An Adoption is the outcome of a sign-in.
type Adoption struct {
	ID     string // of the account from now on; "" if it has signed in before schema 10
	Seated bool   // the player has had a seat, so that id is final
	Moved  bool   // the guest's progress belongs to the account
}

type playerRow struct {
	exists           bool
	knownAs, movedTo string
	seatless         int
}

func (row playerRow) seated() bool { return row.exists && row.seatless == 0 }

func (c *conn) playerRow(id string) (row playerRow) {
	row.exists = id != "" && c.row(`SELECT known_as, moved_to, seatless FROM overtime_players WHERE id = $1`, []any{id},
		&row.knownAs, &row.movedTo, &row.seatless)
	return row
}

// adoption decides a sign-in. An account that has never had a seat adopts the guest. It takes their id if it has none
// yet, or if the guest has had a seat, a score or a save.
func (c *conn) adoption(in SignIn, guest, account playerRow) Adoption {
	a := Adoption{ID: account.knownAs, Seated: in.Seated || account.seated()}
	switch {
	case guest.movedTo != "":
		a.Moved = guest.movedTo == in.Account
	case in.Guest != "" && !a.Seated && !c.hasProgress(in.Account):
		a.Moved, a.Seated = true, guest.seated() || guest.exists && c.hasProgress(in.Guest)
		if a.ID == "" || a.Seated {
			a.ID = in.Guest
		}
	}
	if a.ID == "" && !account.seated() {
		a.ID = in.Account
	}
	return a
}

// Adoption returns what SignIn would, and changes nothing.
func (s *Store) Adoption(ctx context.Context, in SignIn) (a Adoption, err error) {
	err = s.view(ctx, func(c *conn) {
		a = c.adoption(in, c.playerRow(in.Guest), c.playerRow(in.Account))
	})
	return a, err
}

// SignIn stores an account's name and id, and moves a guest's progress to it if it adopts them.
func (s *Store) SignIn(ctx context.Context, in SignIn) (a Adoption, err error) {
	err = s.update(ctx, func(c *conn) {
		hadGuest, hadAccount := c.playerRow(in.Guest).exists, c.playerRow(in.Account).exists // the lock creates them
		names := map[string]string{in.Account: in.Name}
		if in.Guest != "" {
			names[in.Guest] = ""
		}
		c.lock(names)
		guest, account := c.playerRow(in.Guest), c.playerRow(in.Account)
		guest.exists = hadGuest
		account.exists = hadAccount || account.knownAs != "" // after a sign-in on another device just now
		a = c.adoption(in, guest, account)
		if a.Moved && guest.movedTo == "" {
			c.moveProgress(in.Guest, in.Account)
		}
		c.exec(`UPDATE overtime_players SET known_as = $2, seatless = $3 WHERE id = $1`,
			in.Account, a.ID, seatless(a.Seated))
	})
	return a, err
}

func seatless(seated bool) int {
	if seated {
		return 0
	}
	return 1
}

// Settle notes whether a player has had a seat, and gives an account an id unless that is "" or it has a final one. It
// returns the account's id. It brings no deleted player back.
func (s *Store) Settle(ctx context.Context, player, id string, seated bool) (knownAs string, err error) {
	err = s.autocommit(ctx, func(c *conn) {
		c.row(`INSERT INTO overtime_players AS p (id, name, seen, known_as, seatless)
			SELECT CAST($1 AS TEXT), '', CAST($2 AS BIGINT), CAST($3 AS TEXT), CAST($4 AS BIGINT)
			WHERE EXISTS (SELECT 1 FROM overtime_players WHERE id = $1)
				OR NOT EXISTS (SELECT 1 FROM overtime_deleted WHERE hash = $5)
			ON CONFLICT (id) DO UPDATE SET seatless = p.seatless * excluded.seatless,
				known_as = CASE WHEN excluded.known_as <> '' AND (p.known_as = '' OR p.seatless = 1)
					THEN excluded.known_as ELSE p.known_as END
			RETURNING known_as`, []any{player, now(), id, seatless(seated), hash([]byte(player))}, &knownAs)
	})
	return knownAs, err
}

// RecordGames returns, for each game that the cluster had when it got schema 10, whether that knows the accounts from
// before by their first guests. The first call stores its argument as that list.
func (s *Store) RecordGames(ctx context.Context, games map[string]bool) (recorded map[string]bool, err error) {
	read := func(c *conn) {
		var game string
		var byGuest int
		recorded = map[string]bool{}
		c.each(`SELECT game, by_guest FROM overtime_game_ids`, nil, []any{&game, &byGuest},
			func() { recorded[game] = byGuest != 0 })
	}
	if err = s.view(ctx, read); err != nil || len(recorded) > 0 {
		return recorded, err
	}
	err = s.update(ctx, func(c *conn) {
		for _, game := range slices.Sorted(maps.Keys(games)) {
			byGuest := 0
			if games[game] {
				byGuest = 1
			}
			c.exec(`INSERT INTO overtime_game_ids (game, by_guest) VALUES ($1, $2) ON CONFLICT DO NOTHING`,
				game, byGuest)
		}
		read(c)
	})
	return recorded, err
}

// Identify gives entries the ids that their accounts have taken. An account from before schema 10 gets that of its
// first guest as its StableID, and with byGuest as its Player too.
func (s *Store) Identify(ctx context.Context, entries []Entry, byGuest bool) error {
	if len(entries) == 0 {
		return nil
	}
	ids := padded(entries)
	for i, e := range ids {
		ids[i] = e.(Entry).Player
	}
	first, knownAs := map[string]string{}, map[string]string{}
	err := s.view(ctx, func(c *conn) {
		var account, id string
		list := parameters(1, len(ids))
		c.queueEach(`SELECT id, known_as FROM overtime_players WHERE known_as <> '' AND id IN (`+list+`)`, ids,
			[]any{&account, &id}, func() { knownAs[account] = id })
		c.each(`SELECT moved_to, id FROM overtime_players WHERE moved_to <> '' AND moved_to IN (`+list+`)
			ORDER BY move_number DESC, id DESC`, ids, []any{&account, &id}, func() { first[account] = id })
	})
	for i, e := range entries {
		entries[i].StableID = cmp.Or(knownAs[e.Player], first[e.Player], e.Player)
		if byGuest || knownAs[e.Player] != "" {
			entries[i].Player = entries[i].StableID
		}
	}
	return err
}
