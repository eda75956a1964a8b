package store

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The column declined of a grant says why a match has last not accepted it. It is only for operators.

const maxDecline = 300 // characters

// NoteDeclines stores why some waiting grants of a player were not accepted, by their ids. A reason that is already
// known costs no write.
func (s *Store) NoteDeclines(ctx context.Context, player string, reasons map[int64]string) error {
	known, err := s.Declines(ctx, player)
	for _, id := range slices.Sorted(maps.Keys(reasons)) {
		why := fmt.Sprintf("%.*s", maxDecline, reasons[id])
		why = strings.ToValidUTF8(strings.ReplaceAll(why, "\x00", " "), "\uFFFD") // as PostgreSQL demands
		if err != nil || known[id] == why {
			continue
		}
		err = s.autocommit(ctx, func(c *conn) { // one row at a time cannot deadlock with a save
			c.exec(`UPDATE overtime_grants SET declined = $2 WHERE id = $1 AND settled <= 0`, id, why)
		})
	}
	return err
}

// Declines returns what NoteDeclines has stored of a player's waiting grants.
func (s *Store) Declines(ctx context.Context, player string) (map[int64]string, error) {
	reasons := map[int64]string{}
	var id int64
	var why string
	err := s.view(ctx, func(c *conn) {
		c.each(`SELECT id, declined FROM overtime_grants WHERE settled <= 0 AND declined <> '' AND player = `+
			ownerOfFirst, []any{player}, []any{&id, &why}, func() { reasons[id] = why })
	})
	return reasons, err
}

// forgetDeclines is for a deleted player, whom a game's reasons may name.
func (c *conn) forgetDeclines(player string) {
	c.exec(`UPDATE overtime_grants SET declined = '' WHERE player = $1 AND declined <> ''`, player)
}
