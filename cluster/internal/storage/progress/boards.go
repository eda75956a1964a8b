package progress

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

const (
	maxBoardName = 128 // bytes
	pageLife     = time.Second
	maxPages     = 256 // in the cache; others are read every time
)

// CheckBoard reports whether a board can have a name. The error wraps vocab.ErrInvalid.
func CheckBoard(name string) error {
	if len(name) > maxBoardName || strings.Trim(name, ".") == "" || !isText(name) {
		return fmt.Errorf("%w: leaderboard %.40q: want 1 to %d bytes of text", vocab.ErrInvalid, name, maxBoardName)
	}
	return nil
}

func isText(s string) bool { return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl) }

type page struct {
	entries []store.Entry
	next    string
	err     error
}

type pageKey struct {
	board store.Board
	limit int
}

// BoardSettings are what a game declares about a board; see cluster.Board.
type BoardSettings struct {
	LowerIsBetter bool `json:"lower_is_better"`
	Public        bool `json:"public"`
}

// Boards has settings by the name of a board, or by the beginning of names followed by "*".
type Boards map[string]BoardSettings

// For returns what any entry that matches a board has set. Ratings are always ranked with the highest first.
func (all Boards) For(board string) (b BoardSettings) {
	for pattern, x := range all {
		if prefix, wild := strings.CutSuffix(pattern, "*"); pattern == board || wild &&
			strings.HasPrefix(board, prefix) {
			b = BoardSettings{b.LowerIsBetter || x.LowerIsBetter, b.Public || x.Public}
		}
	}
	b.LowerIsBetter = b.LowerIsBetter && !strings.HasPrefix(board, store.RatingBoard(""))
	return b
}

// BoardQuery asks for a page of a board.
type BoardQuery struct {
	Board, After string
	Limit        int
	Player       string // whose own entry is wanted; may be ""
	Around       bool   // the page is around that entry; without one it is the first
	Stranger     bool   // the caller is neither the backend nor one of its players
}

// BoardPage is the response to a BoardQuery.
type BoardPage struct {
	Entries []store.Entry `json:"entries"`
	Me      *store.Entry  `json:"me,omitempty" doc:"the player's own entry, if they have one"`
	Next    string        `json:"next,omitempty"`
}

// Board returns a page of a board. The first page may be a second old. Errors wrap those of package admin.
func (s *Service) Board(ctx context.Context, q BoardQuery) (out BoardPage, err error) {
	if err := CheckBoard(q.Board); err != nil {
		return out, err
	}
	if q.Around && q.After != "" {
		return out, fmt.Errorf("%w: around and after cannot be combined", vocab.ErrInvalid)
	}
	settings := s.cfg.Boards().For(q.Board)
	board, owner := store.Board{Name: q.Board, LowerIsBetter: settings.LowerIsBetter}, s.players.Owner(q.Player)
	if q.Player != "" {
		err = s.DB.Read(ctx, func(ctx context.Context) (err error) {
			if q.Around {
				out.Entries, out.Next, out.Me, err = s.DB.Store.Around(ctx, board, owner, q.Limit)
			} else {
				out.Me, err = s.DB.Store.Entry(ctx, board, owner)
			}
			if err != nil || out.Me == nil {
				return err
			}
			all := append(slices.Clone(out.Entries), *out.Me)
			err = s.identify(ctx, all)
			out.Me = &all[copy(out.Entries, all)]
			return err
		})
	}
	if err == nil && out.Entries == nil {
		p := s.page(ctx, board, q.After, q.Limit)
		out.Entries, out.Next, err = slices.Clone(p.entries), p.next, p.err
	}
	for i, e := range out.Entries {
		if e.Private && q.Stranger && !settings.Public && (out.Me == nil || e.Player != out.Me.Player) {
			out.Entries[i].Player, out.Entries[i].StableID, out.Entries[i].Name = "", "", ""
		}
	}
	return out, err
}

// identify gives entries the ids by which their players are known. That is a query if players can sign in.
func (s *Service) identify(ctx context.Context, entries []store.Entry) error {
	if s.players.Enabled() {
		return s.DB.Store.Identify(ctx, entries, s.players.UsesFirstGuest(""))
	}
	for i, e := range entries {
		entries[i].StableID = e.Player
	}
	return nil
}

// page returns a page that must not be changed.
func (s *Service) page(ctx context.Context, board store.Board, after string, limit int) page {
	read := func(pageKey) (p page) {
		p.err = s.DB.Read(context.WithoutCancel(ctx), func(ctx context.Context) (err error) {
			if p.entries, p.next, err = s.DB.Store.Board(ctx, board, after, limit); err != nil {
				return err
			}
			return s.identify(ctx, p.entries)
		})
		return p
	}
	key := pageKey{board, limit}
	if after == "" {
		if p, cached := s.pages.Get(key, pageLife, maxPages, read); cached {
			return p
		}
	}
	return read(key)
}
