package store

import (
	"context"
	"errors"
	"slices"
	"strings"
)

// A Ledger has pending grants of one match, and the saves that have paid for them. It is written in one transaction, so
// that no fault stores a payment without its grant. Its JSON form is stored in the spool.
type Ledger struct {
	Saves  []*Save       `json:"saves,omitempty"`
	Grants []LedgerGrant `json:"grants"` // in the order of sending
}

// LedgerGrant is a grant with all that is needed to decide on it.
type LedgerGrant struct {
	Sending
	Payment Payment `json:"payment"`
	Payers  []int   `json:"payers,omitempty"` // indexes of Saves; its other payments are known to be stored
}

// Players returns the ids of all whom a Ledger may affect, in order.
func (l *Ledger) Players() (ids []string) {
	for _, x := range l.Saves {
		ids = append(ids, x.Player)
	}
	for _, g := range l.Grants {
		ids = append(ids, g.Player, g.RefundTo)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == "" })
}

// Essential returns l without the grants that can follow later: those that none of its saves pays for, unless they go
// to the same player before one that a save does.
func (l *Ledger) Essential() *Ledger {
	out, followed := &Ledger{Saves: l.Saves}, map[string]bool{}
	for _, g := range slices.Backward(l.Grants) {
		if len(g.Payers) > 0 || followed[g.Player] {
			out.Grants, followed[g.Player] = append(out.Grants, g), true
		}
	}
	slices.Reverse(out.Grants)
	return out
}

// WriteLedger is Save for each save of a Ledger, and AddGrant for each grant whose payments are then stored. The others
// wait for Forfeit. Only the lease reclaim may be reclaimed. It returns a Receipt for each save, and the number of new
// grants. Call RepeatMoves first.
func (s *Store) WriteLedger(ctx context.Context, l *Ledger, reclaim int64) (receipts []Receipt, added int, err error) {
	for err = errRaced; errors.Is(err, errRaced); {
		err = s.update(ctx, func(c *conn) { receipts, added = c.writeLedger(l, reclaim) })
	}
	return receipts, added, err
}

func (c *conn) writeLedger(l *Ledger, reclaim int64) (receipts []Receipt, added int) {
	if len(l.Saves)+len(l.Grants) > maxSharedPlayers { // it cannot be divided to fit them
		c.liftTimeouts(workTimeouts)
	}
	accounts := c.queueLockExisting(l.Players()...)
	c.flush()
	receipts, written := make([]Receipt, len(l.Saves)), make([]int64, len(l.Saves))
	saves := playerSteps{accounts: accounts}
	for k, x := range l.Saves {
		saves.add(x.Player, func(c *conn) {
			row := c.touchSave(x.Player, x.Game)
			receipts[k] = c.save(row, x, x.Lease == reclaim)
			if !receipts[k].Leased {
				written[k] = c.writtenWith(row, x)
			}
		})
	}
	saves.run(c)
	var paid []*Sending
	for n := range l.Grants {
		g := &l.Grants[n]
		unpaid := func(k int) bool { return !receipts[k].Leased && (written[k] == 0 || !g.Payment.isIn(written[k])) }
		if !slices.ContainsFunc(g.Payers, unpaid) {
			paid = append(paid, &g.Sending)
		}
	}
	return receipts, c.addGrants(paid, accounts)
}

// addGrants follows queueLockExisting, and returns the number of new grants.
func (c *conn) addGrants(list []*Sending, accounts map[string]string) (added int) {
	b, steps := newGrantBatch(), playerSteps{accounts: accounts}
	refusals := make([]Refusal, len(list))
	var ids, rescueIDs []int64
	for n, x := range list {
		ids = append(ids, x.ID)
		steps.add(x.Player, func(c *conn) {
			if b.taken[x.ID] {
				return
			}
			switch first, why := b.add(c, x); {
			case first && why == "":
				added++
			case first:
				refusals[n], rescueIDs = why, append(rescueIDs, rescueID(x.ID))
			}
		})
	}
	b.lookUp(c, ids)
	steps.run(c)
	b.lookUp(c, rescueIDs)
	for n, why := range refusals { // these affect other players than their steps
		b.rescue(c, list[n], why, true)
	}
	b.insert(c)
	return added
}

// queueLockExisting locks the rows that some players and their owners have, in the order of lock. It finds the accounts
// of those who have moved. SQLite has a single writer, and needs neither.
func (c *conn) queueLockExisting(ids ...string) (accounts map[string]string) {
	accounts = map[string]string{}
	if c.postgres {
		var id, to string
		c.queueEach(`SELECT id, moved_to FROM overtime_players WHERE id = ANY(ARRAY(SELECT unnest(ARRAY[id, moved_to])
			FROM overtime_players WHERE id = ANY(string_to_array($1, ' ')))) ORDER BY id COLLATE "C" FOR UPDATE`,
			[]any{strings.Join(ids, " ")}, []any{&id, &to}, func() { accounts[id] = to })
	}
	return accounts
}
