package replaycost

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// A load that misses its limit is repeated at once, if an interruption can explain that: it is short, or has taken
	// at most twice the limit.
	loadAttempts = 3
	shortLoad    = 20 * time.Millisecond

	// checkTimeout is the time after which the game's code counts as hanging on the copy. It is counted in ticks,
	// because the whole node may have been frozen.
	checkTimeout = 30 * time.Second
)

// A check does to a copy of a match what a failover by differences does: it loads the state, and steps it by the next
// record. The copy must arrive at the hash and the rows of the match. It belongs to the match's goroutine.
type check struct {
	def       game.Def
	state     []byte        // before the tick; not changed
	loadLimit time.Duration // a load that takes longer is repeated
	began     time.Time
	outcome   chan verdict // nil until the tick has been applied
	stepped   bool         // that tick has run the game
	waited    int          // ticks since
}

// verdict is the outcome of a check.
type verdict struct {
	load time.Duration // that loop.Adopt took
	err  error         // nil if the copy has continued like the match
}

// newCheck begins a check of the next tick.
func newCheck(def game.Def, c *loop.Core, loadLimit time.Duration) *check {
	return &check{def: def, state: bytes.Clone(c.Save()), loadLimit: loadLimit, began: time.Now()}
}

// tick is called after each following tick until it reports a verdict. It does not block.
func (k *check) tick(c *loop.Core, rec *journal.Record) (v verdict, done bool) {
	k.waited++
	switch {
	case k.outcome == nil:
		k.outcome, k.stepped = make(chan verdict, 1), c.Stepped()
		go k.run(c.Header(), journal.AppendRecord(nil, rec), rowsAfterStep(k.def, c)) // ends with the game's code
	case len(k.outcome) > 0:
		return <-k.outcome, true
	case k.waited > int(checkTimeout.Seconds())*c.Header().Hz:
		return verdict{err: fmt.Errorf("a copy has not been loaded and stepped after %v", checkTimeout)}, true
	}
	return verdict{}, false
}

// run sends one verdict. rows are the match's after the record, or nil.
func (k *check) run(head journal.Header, record []byte, rows *game.Rows) {
	v := verdict{load: math.MaxInt64}
	defer func() {
		if p := recover(); p != nil {
			v.err = fmt.Errorf("a loaded copy panics: %v", p)
		}
		k.outcome <- v
	}()
	var copied *loop.Core
	for range loadAttempts {
		saved, began := bytes.Clone(k.state), time.Now() // a game may keep and change what it loads
		if copied, v.err = loop.Adopt(k.def, head, saved); v.err != nil {
			v.err = fmt.Errorf("the state does not load: %w", v.err)
			return
		}
		v.load = min(v.load, time.Since(began))
		if v.load <= k.loadLimit || v.load > max(shortLoad, 2*k.loadLimit) {
			break
		}
	}
	v.err = stepCopy(k.def, copied, record, rows)
}

// stepCopy applies a record, and compares the outcome. It lets a panic of the game through.
func stepCopy(def game.Def, copied *loop.Core, record []byte, rows *game.Rows) error {
	rec, err := new(journal.RecordDecoder).Decode(record)
	if err == nil {
		err = copied.Apply(rec)
	}
	switch {
	case err != nil:
		return fmt.Errorf("a loaded copy cannot be stepped: %w", err)
	case !copied.HasHash(rec.Hash):
		return errors.New("a loaded copy has another state after one tick")
	case rows != nil && !sameRows(def.Kinds, rows, rowsOf(def, copied)):
		return errors.New("a loaded copy shows other rows after one tick")
	}
	return nil
}

// rowsAfterStep returns the game's rows, or nil if they say nothing about a load: a game may rebuild what it does not
// save in its first Step, and the match deals with a panic of its own.
func rowsAfterStep(def game.Def, c *loop.Core) (rows *game.Rows) {
	if !c.Stepped() {
		return nil
	}
	defer func() { _ = recover() }()
	return rowsOf(def, c)
}

func rowsOf(def game.Def, c *loop.Core) *game.Rows {
	rows := game.NewRows(def.Kinds)
	rows.AllowLargeTexts()
	c.Look(func(_ uint32, world game.Match) { rows.Collect(world) })
	return rows
}

// sameRows compares texts by their content, since their numbers depend on the order in which rows were added.
func sameRows(kinds []game.Kind, a, b *game.Rows) bool {
	a.Sort()
	b.Sort()
	as, bs := a.All(), b.All()
	if len(as) != len(bs) {
		return false
	}
	for i, x := range as {
		y := bs[i]
		if x.Channel != y.Channel || x.ID != y.ID || x.Kind != y.Kind || placeOf(a, x) != placeOf(b, y) {
			return false
		}
		for f, v := range a.Values(x) {
			w, text := b.Values(y)[f], kinds[x.Kind].Fields[f].Text
			if text && a.TextOf(v) != b.TextOf(w) || !text && v != w {
				return false
			}
		}
	}
	return true
}

func placeOf(rows *game.Rows, row game.Row) (place [2]int32) {
	if row.Channel.IsNear() {
		place[0], place[1] = rows.Place(row)
	}
	return place
}
