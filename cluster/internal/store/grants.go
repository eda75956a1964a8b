package store

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// The table overtime_grants has a row for each grant. It is on offer while its column settled is 0; see receipts.go and
// backlog.go. The row then stays for appliedLife, so that a repeat of its key is recognized.

// deliveredLife is how long a settled grant keeps its kind and data, for support.
const deliveredLife = 30 * 24 * time.Hour

// Grant is a value for a player's save.
type Grant struct {
	ID           int64 // see GrantID
	Player, Game string
	Kind         string
	Data         []byte
	Sent         time.Time
	Delivered    time.Time         // zero while it waits
	Release      map[uint32]uint32 // that has sent it, or nil; see host.Release
}

// GrantID returns the id of the grant with an idempotency key. It is positive.
func GrantID(key string) int64 { return shortHash([]byte(key)) }

func shortHash(data []byte) int64 {
	sum := sha256.Sum256(data)
	return max(1, int64(binary.LittleEndian.Uint64(sum[:])>>1))
}

// Refusal is why a grant or a write to a board has had no effect. It is "" if there is none.
type Refusal string

// These are stored.
const (
	NoPlayer  Refusal = "the player is unknown, or has been deleted"
	NoKind    Refusal = "no game accepts grants of this kind"
	TooMany   Refusal = "too many grants wait for the player"
	KeyReused Refusal = "the idempotency key was already used for something else"
)

// Sending is a request to add a grant. Game is "" if no game accepts its kind.
type Sending struct {
	Grant
	Seated  bool    // the player exists although the store may have nothing of them
	Yields  bool    // it is from a match, and no purchase: it leaves room on offer for those
	Gift    bool    // it is from another player, and leaves room in the backlog too
	Refusal Refusal // of the sender, which counts unless the grant has been added before
	Final   bool    // a repeat gets the same refusal, as a call must that can run on two nodes
}

func (g *Grant) digest() string {
	data, _ := journal.SplitNote(g.Data) // v0.5.0 repeats the grant without it
	return hash(fmt.Appendf(nil, "%s\n%s", g.Kind, data))
}

// errRaced rolls back an attempt whose id another transaction has just taken.
var errRaced = errors.New("another request has the same key")

// AddGrant adds a grant, unless its id is known. added is false for a repeat and for a refusal.
func (s *Store) AddGrant(ctx context.Context, x *Sending) (added bool, refusal Refusal, err error) {
	for err = errRaced; errors.Is(err, errRaced); {
		err = s.update(ctx, func(c *conn) { added, refusal = c.addGrant(x) })
	}
	return added && err == nil, refusal, err
}

func (c *conn) addGrant(x *Sending) (added bool, refusal Refusal) {
	if x.Seated && !c.isGone(x.Player) {
		c.lock(map[string]string{x.Player: ""})
	}
	owner := c.touch(x.Player)
	var player, digest string
	if c.row(`SELECT player, digest, refusal FROM overtime_grants WHERE id = $1`, []any{x.ID}, &player, &digest,
		&refusal) {
		differs := digest != "" && digest != x.digest() && !c.isRepeat(&x.Grant)
		if differs || player != "" && player != owner && player != x.Player {
			return false, KeyReused
		}
		return false, refusal
	}
	var known, waiting, last, end int64
	c.row(`SELECT (SELECT COUNT(*) FROM overtime_players WHERE id = $1), COUNT(*), COALESCE(MAX(sent), 0),
			COALESCE((`+queueEnd+`), 0)
		FROM overtime_grants WHERE player = $1 AND game = $2 AND settled = 0`, []any{owner, x.Game},
		&known, &waiting, &last, &end)
	switch {
	case x.Game == "":
		refusal = NoKind
	case known == 0 || c.isGone(x.Player) && c.isGone(owner):
		refusal = NoPlayer
	}
	sent, settled := max(now(), last+1, end+1), int64(0)
	if waiting >= game.MaxWaitingGrants || x.Yields && (waiting >= game.MaxWaitingGifts || end > 0) {
		if settled = -sent; refusal == "" && c.isBacklogFull(owner, x.Gift) {
			refusal = TooMany
		}
	}
	row := []any{x.ID, owner, x.Game, x.Kind, x.Data, x.digest(), sent, settled, ""}
	if refusal = cmp.Or(x.Refusal, refusal); refusal != "" {
		if !x.Final {
			return false, refusal
		}
		row = []any{x.ID, "", "", "", nil, x.digest(), now(), now(), string(refusal)}
	}
	if c.exec(`INSERT INTO overtime_grants (id, player, game, kind, data, digest, sent, settled, refusal)
		VALUES (`+parameters(1, len(row))+`) ON CONFLICT DO NOTHING`, row...) == 0 {
		c.fail(errRaced)
	}
	c.addRelease(&x.Grant)
	return refusal == "", refusal
}

// padded repeats the last of some arguments up to a power of two. Statements then have few texts, and can be prepared.
func padded[T any](list []T) []any {
	args := make([]any, 1<<bits.Len(uint(len(list)-1)))
	for i := range args {
		args[i] = list[min(i, len(list)-1)]
	}
	return args
}

// Waiting is a grant without its Data and Sent.
type Waiting struct {
	Grant
	Lease int64 // the current one of its save, or 0
}

// WaitingFor returns the grants on offer for some players, the oldest first. Each has the id that was asked for as its
// Player, also if that is of a guest who has signed in.
func (s *Store) WaitingFor(ctx context.Context, players []string) (list []Waiting, err error) {
	err = s.view(ctx, func(c *conn) {
		for batch := range slices.Chunk(players, insertBatch) {
			var x Waiting
			ids := padded(batch)
			c.each(`SELECT g.id, p.id, g.game, g.kind,
					COALESCE((SELECT lease FROM overtime_saves WHERE player = g.player AND game = g.game), 0)
				FROM overtime_players p JOIN overtime_grants g ON g.player = COALESCE(NULLIF(p.moved_to, ''), p.id)
				WHERE p.id IN (`+parameters(1, len(ids))+`) AND g.settled = 0 ORDER BY g.sent, g.id`, ids,
				[]any{&x.ID, &x.Player, &x.Game, &x.Kind, &x.Lease}, func() { list = append(list, x) })
		}
	})
	return list, err
}

// Grants returns those of some grants that may be offered to the seat with a lease, the oldest first. There must be 1
// to 256 ids.
func (s *Store) Grants(ctx context.Context, lease int64, ids []int64) ([]Grant, error) {
	if ids = s.receipts.withoutOld(lease, ids); len(ids) == 0 {
		return nil, nil
	}
	args := padded(ids)
	return s.grants(ctx, `settled + 0 = 0 AND id IN (`+parameters(1, len(args))+`) ORDER BY sent, id`, args)
}

// GrantsOf returns up to 1,000 grants that wait for a player, the oldest first.
func (s *Store) GrantsOf(ctx context.Context, player string) ([]Grant, error) {
	return s.grants(ctx, `settled <= 0 AND player = `+ownerOfFirst+` ORDER BY sent, id LIMIT 1000`, []any{player})
}

// DeliveredTo returns up to 100 grants that a player has got within deliveredLife, the latest first.
func (s *Store) DeliveredTo(ctx context.Context, player string) ([]Grant, error) {
	return s.grants(ctx, `settled > 0 AND kind <> '' AND player = `+ownerOfFirst+`
		ORDER BY settled DESC, sent DESC LIMIT 100`, []any{player})
}

func (s *Store) grants(ctx context.Context, condition string, args []any) (list []Grant, err error) {
	err = s.view(ctx, func(c *conn) {
		var x Grant
		var sent, settled int64
		c.each(`SELECT id, player, game, kind, data, sent, settled FROM overtime_grants WHERE `+condition, args,
			[]any{&x.ID, &x.Player, &x.Game, &x.Kind, &x.Data, &sent, &settled}, func() {
				x.Sent, x.Delivered = time.UnixMilli(sent).UTC(), time.Time{}
				if settled > 0 {
					x.Delivered = time.UnixMilli(settled).UTC()
				}
				list = append(list, x)
			})
		c.readReleases(list)
	})
	return list, err
}

// CancelGrant settles a grant without an effect, and returns its kind and data. It returns nil unless the grant was
// waiting for that player.
func (s *Store) CancelGrant(ctx context.Context, player string, id int64) (cancelled *Grant, err error) {
	err = s.update(ctx, func(c *conn) {
		cancelled = &Grant{ID: id}
		if !c.row(`SELECT kind, data FROM overtime_grants WHERE id = $2 AND player = $1 AND settled <= 0`,
			[]any{c.touch(player), id}, &cancelled.Kind, &cancelled.Data) {
			cancelled = nil
			return
		}
		c.exec(`UPDATE overtime_grants SET settled = $2, kind = '', data = NULL WHERE id = $1`, id, now())
	})
	return cancelled, err
}

// dropGrants keeps only the ids and digests of a player's grants.
const dropGrants = `UPDATE overtime_grants SET player = '', game = '', kind = '', data = NULL, lease = 0, rival = 0,
	settled = $1 WHERE `

func (c *conn) pruneGrants() {
	c.exec(`DELETE FROM overtime_grants WHERE settled > 0 AND settled < $1`, now()-appliedLife.Milliseconds())
	c.exec(`UPDATE overtime_grants SET kind = '', data = NULL WHERE kind <> '' AND settled > 0 AND settled < $1
		AND rival = 0`, now()-deliveredLife.Milliseconds())

	// v0.4.0 moves and deletes players without their grants.
	const row = ` FROM overtime_players WHERE id = overtime_grants.player`
	c.exec(`UPDATE overtime_grants SET player = (SELECT moved_to` + row + `)
		WHERE kind <> '' AND EXISTS (SELECT 1` + row + ` AND moved_to <> '')`)
	c.exec(dropGrants+`player <> '' AND NOT EXISTS (SELECT 1`+row+`)`, now())
}
