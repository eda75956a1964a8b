package store

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

// queue adds grants with consecutive ids to the player's backlog.
func (x *saver) queue(first, count int64) {
	check(x, x.s.autocommit(x.Context(), func(c *conn) {
		c.exec(`WITH RECURSIVE n (id) AS (SELECT CAST($1 AS BIGINT) UNION ALL SELECT id + 1 FROM n WHERE id + 1 < $2)
			INSERT INTO overtime_grants (id, player, game, kind, sent, settled)
			SELECT id, 'p', 'g', 'gold', id, 0 FROM n`, first, first+count)
		c.exec(`UPDATE overtime_grants SET backlog = id WHERE id >= $1 AND id < $2`, first, first+count)
	}))
}

func TestFullBacklogRefusesGiftsFirst(t *testing.T) {
	withGrants(t, func(x *saver, _ int64) {
		fromMatch := func(id int64, gift bool) *Sending {
			g := sending(id, "p")
			g.Yields, g.Gift = true, gift
			return g
		}
		x.queue(100_000, game.MaxGrantBacklog/2-1)
		x.send(fromMatch(10, true), true, "")
		x.send(fromMatch(11, true), false, TooMany)
		x.queue(200_000, game.MaxGrantBacklog/2-1)
		x.send(fromMatch(12, false), true, "")
		x.send(fromMatch(13, false), false, TooMany)
		x.send(fromMatch(10, true), false, "")
		x.send(sending(14, "p"), true, "") // a purchase, for which there is room on offer
	})
}

func TestRewindRepeatsNoGrantOfABacklog(t *testing.T) {
	const portion, declined, count = game.MaxWaitingGifts, 1, 5 * game.MaxWaitingGifts
	for name, travels := range map[string]bool{"same seat": false, "next match on another node": true} {
		t.Run(name, func(t *testing.T) {
			rewinding(t, func(x rewinder) {
				lease := x.enter("a").Lease
				x.queue(declined, 1+count)
				_, err := x.s.Advance(x.Context(), "p", "g", nil)
				check(x, err)
				rewind := x.mark()
				var receipts Receipts
				for id := range int64(count) {
					receipts = append(receipts, declined+1+id).latest(maxReceipts)
					if (id+1)%portion == 0 {
						x.accept(lease, "more", SaveWritten, receipts...)
					}
				}
				if travels {
					x.s = open(x.T, x.address)
					save, next, err := x.s.Enter(x.Context(), entrant("p", "", "g", "m"))
					check(x, err)
					lease, receipts = next, save.Receipts
				}
				rewind()
				if list, err := x.s.Grants(x.Context(), lease, []int64{declined, 2, 3}); len(list) != 1 || err != nil {
					x.Errorf("the seat is offered %d grants: %v", len(list), err)
				}
				x.accept(lease, "all", SaveWritten, receipts...)
				if list, err := x.s.GrantsOf(x.Context(), "p"); len(list) != 1 || list[0].ID != declined {
					x.Errorf("%d grants wait: %v", len(list), err)
				}
			})
		})
	}
}

func TestReceiptLogFollowsAMatchThatGoesBack(t *testing.T) {
	var l receiptLog
	var ids Receipts
	for id := range int64(1000) {
		ids = append(ids, id)
	}
	l.begin(1, ids)
	for _, end := range []int{1000, 700, 900, 300, 10} {
		if got := l.extend(1, ids[:end].latest(maxReceipts)); got.text() != ids[:end].text() {
			t.Errorf("a save with %d grants has %d receipts", end, len(got))
		}
	}
	if got := l.withoutOld(1, ids); len(got) != len(ids) {
		t.Errorf("only %d grants can be offered again", len(got))
	}
}

func TestAReopenedGrantIsOnOffer(t *testing.T) {
	withGrants(t, func(x *saver, lease int64) {
		check(x, x.s.update(x.Context(), func(c *conn) { c.setPosition([]int64{3}, isOffered, now()) }))
		rival := x.offer("b")
		x.accept(lease, "with a late receipt", SaveWritten, 3)
		x.accept(rival, "without it", SaveWritten)
		x.wantWaiting("p", 3, 2)
	})
}
