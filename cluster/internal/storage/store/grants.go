package store

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"reflect"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/journal"
)

// The table overtime_grants has a row for each grant. It waits while its column settled is 0; see receipts.go and
// backlog.go. The row then stays for appliedLife, so that a repeat of its key is recognized.

// deliveredLife is how long a settled grant keeps its kind and data, for support.
const deliveredLife = 30 * 24 * time.Hour

// Grant is a value for a player's save.
type Grant struct {
	ID        int64             `json:"id"` // see GrantID
	Player    string            `json:"player"`
	Game      string            `json:"game"`
	Kind      string            `json:"kind"`
	Data      []byte            `json:"data"`
	Sent      time.Time         `json:"-"`
	Delivered time.Time         `json:"-"`       // zero while it waits
	Release   map[uint32]uint32 `json:"release"` // that has sent it, or nil; see host.Release
}

// GrantID returns the id of the grant with an idempotency key. It is positive.
func GrantID(key string) int64 { return shortHash([]byte(key)) }

func shortHash(data []byte) int64 {
	sum := sha256.Sum256(data)
	return max(1, int64(binary.LittleEndian.Uint64(sum[:])>>1))
}

// Sending is a request to add a grant. Game is "" if no game accepts its kind. Its JSON form is stored in the spool.
type Sending struct {
	Grant
	Seated  bool    `json:"seated"` // the player exists although the store may have nothing of them
	Yields  bool    `json:"yields"` // it is from a match, and no purchase: it leaves room on offer for those
	Gift    bool    `json:"gift"`   // it is from another player, and leaves room in the backlog too
	Refusal Refusal `json:"-"`      // of the sender, which counts unless the grant has been added before
	Final   bool    `json:"final"`  // a repeat gets the same refusal, as a call must that can run on two nodes

	From string `json:"from,omitempty"` // the sender, for the log

	// See rescue.go.
	RefundTo  string `json:"refund_to,omitempty"`  // who gets it if it is refused
	Handled   bool   `json:"handled,omitempty"`    // but only as an Orphan
	Orphan    bool   `json:"orphan,omitempty"`     // its match has ended, and never learns of a refusal
	MatchSave string `json:"match_save,omitempty"` // the Game of the saves of that match
	Epoch     int64  `json:"epoch,omitempty"`      // of that match
}

func (g *Grant) digest() string {
	data, _ := journal.SplitNote(g.Data)
	return hash(fmt.Appendf(nil, "%s\n%s", g.Kind, data))
}

// grantRow is a new row of overtime_grants.
type grantRow struct {
	Grant
	digest        string
	sent, settled int64
	position      int64 // in the backlog, or 0
	refusal       Refusal
	refusedEpoch  int64 // see rescue.go
}

// errRaced rolls back an attempt whose id another transaction has just taken.
var errRaced = errors.New("another request has the same key")

// AddGrant adds a grant, unless its id is known. added is false for a repeat and for a refusal. After one, see
// Rescued.
func (s *Store) AddGrant(ctx context.Context, x *Sending) (added bool, refusal Refusal, err error) {
	for err = errRaced; errors.Is(err, errRaced); {
		err = s.update(ctx, func(c *conn) {
			if x.RefundTo != "" {
				c.queueLockExisting(x.Player, x.RefundTo)
			}
			b, first := newGrantBatch(), false
			first, refusal = b.add(c, x)
			added = first && refusal == ""
			b.rescue(c, x, refusal, first)
			b.insert(c)
		})
	}
	return added && err == nil, refusal, err
}

// findGrant reports whether the id of a grant is taken, and returns the answer to a repeat.
func (c *conn) findGrant(x *Sending, owner string) (found bool, refusal Refusal) {
	var player, digest, refused string
	if !c.row(`SELECT player, digest, refusal_code FROM overtime_grants WHERE id = $1`, []any{x.ID},
		&player, &digest, &refused) {
		return false, ""
	}
	differs := digest != "" && digest != x.digest() && !c.isRepeat(&x.Grant)
	if differs || player != "" && player != owner && player != x.Player {
		return true, KeyReused
	}
	return true, Refusal(refused)
}

// isRepeat reports whether a grant repeats the stored one with its id, although their digests differ. Another version
// of the game may encode the same purchase in any way. If the version that sent the first is not known, as for grants
// of v0.5.0, nothing says that it was another.
func (c *conn) isRepeat(g *Grant) bool {
	return slices.ContainsFunc(c.grants(`id = $1`, g.ID), func(first Grant) bool {
		otherVersion := len(first.Release) > 0 && !maps.Equal(first.Release, g.Release)
		return (first.Kind == "" || first.Kind == g.Kind) && (otherVersion || sameValue(first.Data, g.Data))
	})
}

// sameValue reports whether two JSON objects differ only in the order of their members, and in empty ones.
func sameValue(a, b []byte) bool {
	var objects [2]map[string]json.RawMessage
	for i, data := range [][]byte{a, b} {
		if json.Unmarshal(data, &objects[i]) != nil {
			return false
		}
		maps.DeleteFunc(objects[i], func(_ string, value json.RawMessage) bool {
			return slices.Contains([]string{"null", "false", "0", `""`}, string(value))
		})
	}
	return reflect.DeepEqual(objects[0], objects[1])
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
		list = nil
		for batch := range slices.Chunk(players, insertBatch) {
			var x Waiting
			ids := padded(batch)
			c.each(`SELECT g.id, p.id, g.game, g.kind,
					COALESCE((SELECT lease FROM overtime_saves WHERE player = g.player AND game = g.game), 0)
				FROM overtime_players p JOIN overtime_grants g ON g.player = COALESCE(NULLIF(p.moved_to, ''), p.id)
				WHERE p.id IN (`+parameters(1, len(ids))+`) AND `+isOffered+` ORDER BY g.sent, g.id`, ids,
				[]any{&x.ID, &x.Player, &x.Game, &x.Kind, &x.Lease}, func() { list = append(list, x) })
		}
	})
	return list, err
}

// Grants returns those of some grants that may be offered to the seat with a lease, the oldest first. There must be 1
// to 256 ids.
func (s *Store) Grants(ctx context.Context, lease int64, ids []int64) (list []Grant, err error) {
	if ids = s.receipts.withoutOld(lease, ids); len(ids) == 0 {
		return nil, nil
	}
	args := padded(ids)
	err = s.view(ctx, func(c *conn) {
		list = c.grants(unindexed(isOffered)+` AND id IN (`+parameters(1, len(args))+`) ORDER BY sent, id`,
			args...)
	})
	return list, err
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
	err = s.view(ctx, func(c *conn) { list = c.grants(condition, args...) })
	return list, err
}

func (c *conn) grants(condition string, args ...any) []Grant {
	return c.readGrants(`note, game_versions`, condition, args...)
}

// readGrants takes the expressions for a grant's note and its Release.
func (c *conn) readGrants(columns, condition string, args ...any) (list []Grant) {
	var row Grant
	var note, release string
	var sent, settled int64
	c.each(`SELECT id, player, game, kind, data, `+columns+`, sent, settled
		FROM overtime_grants WHERE `+condition, args,
		[]any{&row.ID, &row.Player, &row.Game, &row.Kind, &row.Data, &note, &release, &sent, &settled}, func() {
			x := row
			x.Data, x.Sent = journal.AddNote(x.Data, note), time.UnixMilli(sent).UTC()
			if settled > 0 {
				x.Delivered = time.UnixMilli(settled).UTC()
			}
			_ = json.Unmarshal([]byte(release), &x.Release) // else it is not known
			list = append(list, x)
		})
	return list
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
}
