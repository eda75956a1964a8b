package store

import (
	"context"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Named returns the ids of up to limit players whose names contain a text, whatever its case and Unicode normalization.
// Whole names come first, and otherwise the most recently seen. Unless the text is an id, it may read the whole table.
func (s *Store) Named(ctx context.Context, name string, limit int) (ids []string, err error) {
	err = s.view(ctx, func(c *conn) {
		var id, found string
		c.each(`SELECT id FROM overtime_players WHERE name = $1 AND moved_to = '' ORDER BY seen DESC LIMIT $2`,
			[]any{name, limit}, []any{&id}, func() { ids = append(ids, id) })
		if len(ids) == limit || name == "" ||
			c.row(`SELECT id FROM overtime_players WHERE id = $1`, []any{name}, &id) {
			return
		}
		var parts []string
		folded, pattern := FoldName(name), "%"+candidates(norm.NFC.String(name))+"%"
		c.each(`SELECT id, name FROM overtime_players WHERE lower(name) LIKE $1 AND name <> $2 AND moved_to = ''
			ORDER BY seen DESC`, []any{pattern, name}, []any{&id, &found}, func() {
			switch other := FoldName(found); {
			case other == folded && len(ids) < limit:
				ids = append(ids, id)
			case strings.Contains(other, folded) && len(parts) < limit:
				parts = append(parts, id)
			}
		})
		ids = append(ids, parts...)
	})
	return ids[:min(len(ids), limit)], err
}

// KeepName lets Named find a player who has no stored name yet. It stores the given one, or if that is empty the one in
// the latest report about them. It counts as a name from a private match, which no public board shows.
func (s *Store) KeepName(ctx context.Context, player, name string) error {
	return s.update(ctx, func(c *conn) {
		if c.row(`SELECT 1 FROM overtime_players WHERE id = $1 AND name <> ''`, []any{player}, new(int)) {
			return
		}
		if name == "" {
			c.row(`SELECT player_name FROM overtime_reports WHERE player_hash = $1 ORDER BY created DESC LIMIT 1`,
				[]any{hash([]byte(player))}, &name)
		}
		if name != "" {
			c.lockFor(map[string]string{player: name}, true)
		}
	})
}

// FoldName returns the form in which a search compares names.
func FoldName(name string) string { return strings.ToLower(strings.ToUpper(norm.NFC.String(name))) }

// candidates returns a LIKE pattern that all spellings of a name match. SQLite folds the case of ASCII only.
func candidates(name string) string {
	var pattern []byte
	for _, r := range name {
		if r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			pattern = append(pattern, byte(unicode.ToLower(r)))
		} else if len(pattern) == 0 || pattern[len(pattern)-1] != '%' {
			pattern = append(pattern, '%')
		}
	}
	return string(pattern)
}
