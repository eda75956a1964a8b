package store

import (
	"cmp"
	"maps"
	"slices"
)

// playerSteps are parts of a transaction, each of which affects one locked player. Those of a player keep their order,
// and those of different players share round trips, as in a batch.
type playerSteps struct {
	accounts map[string]string // of the players who have moved
	all      []func(*conn)
	byOwner  map[string][]func(*conn)
}

func (p *playerSteps) add(player string, step func(*conn)) {
	if p.byOwner == nil {
		p.byOwner = map[string][]func(*conn){}
	}
	owner := cmp.Or(p.accounts[player], player)
	p.all, p.byOwner[owner] = append(p.all, step), append(p.byOwner[owner], step)
}

func (p *playerSteps) run(c *conn) {
	if !c.pipes || len(p.byOwner) < 2 || c.err != nil {
		for _, step := range p.all {
			step(c)
		}
		return
	}
	var ops []*operation
	var cause error
	for _, owner := range slices.Sorted(maps.Keys(p.byOwner)) {
		ops = append(ops, &operation{sharing: transactions, moved: !c.optimistic, f: func(part *conn) {
			for _, step := range p.byOwner[owner] {
				step(part)
			}
			if part.awaitsRows() {
				part.flush()
			}
			cause = cmp.Or(cause, part.err)
		}})
	}
	for group := range slices.Chunk(ops, maxSharedPlayers) {
		c.interleave(group)
	}
	if c.err == ErrAlone { // which stands for the error of a part
		c.err = cmp.Or(cause, c.err)
	}
}
