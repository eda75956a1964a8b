// Package memory decides whether a node has the memory for another match or copy.
//
// It counts the heap that survived the last garbage collection, an estimate for what has arrived since, and what each
// copy would add if its owner failed. So a failover needs no permission.
package memory

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

const (
	// Shares of the limit. Matches that exist get more, so that those which were admitted find a standby.
	// The rest is for garbage and for growth.
	newShare      = 0.7
	existingShare = 0.85

	// Until a match has started, its size is unknown, and is guessed as a part of the limit. The guess counts only for
	// guessTime, so that a game that hangs keeps no other match waiting.
	guessPart = 8
	maxGuess  = 256 << 20
	guessTime = time.Second

	// A collection is forced for no less than a collectPart of the limit. Run spends at most one in collectDuty seconds
	// on it.
	collectPart = 32
	collectDuty = 50

	// calmTime is how long a shortage must be over before that is reported.
	calmTime = 10 * time.Second
	// maxAge is how old the measurement of a node may get that is more than half full.
	maxAge = 10 * time.Second
)

// ErrShort is the reason for a refusal.
var ErrShort = errors.New("not enough memory")

// IsShort reports whether an error comes from ErrShort. Package peers keeps that across calls.
func IsShort(err error) bool { return errors.Is(err, ErrShort) }

// Budget is the memory of one node. A nil Budget has no limit. All methods may be called from any goroutine. Their
// argument state is the size of a match's saved state in bytes.
type Budget struct {
	// static
	heap Heap
	log  *slog.Logger
	door chan struct{} // held by the caller of Admit whose turn it is
	left chan struct{} // room for one: a guess has ended

	mu       sync.Mutex // guards the following, and keeps the readings in order
	ledger   ledger
	starting int // between Admit and its done
	guessed  int // those of them for which the guess counts
	refused  uint64
	shortAt  time.Time // of the last refusal, or measurement without room
}

// New returns the Budget of a heap, or nil if heap is nil or has no limit. The caller must call Run.
func New(heap Heap, log *slog.Logger) *Budget {
	if heap == nil || heap.Read().Limit == 0 {
		return nil
	}
	return &Budget{
		heap: heap, log: log, door: make(chan struct{}, 1), left: make(chan struct{}, 1),
		ledger: ledger{Reading: heap.Read(), claims: map[string]claim{}, reserves: map[string]int64{}},
	}
}

// update runs f under the lock, after a new reading. It does nothing without a limit.
func (b *Budget) update(f func(*ledger)) {
	if b == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ledger.observe(b.heap.Read(), b.starting > 0)
	f(&b.ledger)
}

// check is update for a question. It counts a refusal if the answer is no.
func (b *Budget) check(fits func(*ledger) bool) (err error) {
	b.update(func(l *ledger) {
		if !fits(l) {
			b.refused++
			b.shortAt, err = time.Now(), ErrShort
		}
	})
	return err
}

// CheckNew returns ErrShort if no match may be created or woken now.
func (b *Budget) CheckNew() error {
	return b.check(func(l *ledger) bool { return l.room(newShare) > l.growth })
}

// CheckCopy returns ErrShort if there is no room to stand by for a running match. With hold, it keeps the room for
// some seconds.
func (b *Budget) CheckCopy(match string, state int, hold bool) error {
	return b.checkRoom(match, state, hold, func(l *ledger) int64 { return l.room(existingShare) })
}

// CheckMove is CheckCopy for a match that has to leave its node. A refusal may end that match, so it can have all the
// memory that is free, also what is reserved for failovers.
func (b *Budget) CheckMove(match string, state int, hold bool) error {
	return b.checkRoom(match, state, hold, func(l *ledger) int64 { return l.Limit - l.Live - l.claimed })
}

func (b *Budget) checkRoom(match string, state int, hold bool, room func(*ledger) int64) error {
	cost := copyCost(state) + growthCost(state)
	return b.check(func(l *ledger) bool {
		fits := room(l)+l.claims[match].bytes >= cost
		if fits && hold {
			l.claim(time.Now(), match, cost)
		}
		return fits
	})
}

// Spare reports whether the node would still take new matches after it has taken this one from another node.
func (b *Budget) Spare(state int) bool {
	spare := true
	b.update(func(l *ledger) { spare = l.room(newShare) > l.growth+copyCost(state)+growthCost(state) })
	return spare
}

// Admit lets a match be created or woken. Call done once, after Started or after a failure. The less room there is,
// the fewer matches start at a time; the others wait here. Errors are ErrShort and that of ctx.
func (b *Budget) Admit(ctx context.Context) (done func(), err error) {
	if b == nil {
		return func() {}, nil
	}
	select {
	case b.door <- struct{}{}:
		defer func() { <-b.door }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	for collected := false; ; {
		var wait, collect bool
		err := b.check(func(l *ledger) bool {
			room, guesses := l.room(newShare), int64(b.guessed)*min(l.Limit/guessPart, maxGuess)
			wait = guesses > 0 && guesses+l.unmeasured >= room
			collect = !collected && l.unmeasured >= max(room, l.Limit/collectPart)
			return room > 0
		})
		switch {
		case err != nil:
			return nil, err
		case wait:
			select {
			case <-b.left:
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		case collect:
			b.heap.Collect()
			collected = true
		default:
			return b.begin(), nil
		}
	}
}

// begin counts a match as starting, until done is called.
func (b *Budget) begin() (done func()) {
	b.update(func(*ledger) { b.starting, b.guessed = b.starting+1, b.guessed+1 })
	endGuess := func() {
		b.update(func(*ledger) { b.guessed-- })
		select {
		case b.left <- struct{}{}:
		default: // the last signal has not been taken
		}
	}
	timeout := time.AfterFunc(guessTime, endGuess)
	return func() {
		b.update(func(*ledger) { b.starting-- })
		if timeout.Stop() {
			endGuess()
		}
	}
}

// Started notes that a match has begun to run here, with or without Admit. It is no copy any more.
func (b *Budget) Started(match string, state int) {
	b.update(func(l *ledger) {
		l.reserve(match, 0)
		l.claim(time.Now(), match, growthCost(state))
	})
}

// SetCopy notes the size of a copy, or with 0 that it is gone.
func (b *Budget) SetCopy(match string, state int) {
	b.update(func(l *ledger) {
		if state == 0 {
			l.reserve(match, 0)
			return
		}
		if l.reserves[match] == 0 {
			l.claim(time.Now(), match, copyCost(state))
		}
		l.reserve(match, growthCost(state))
	})
}

// ExpectPlayers notes how many players would connect if all copies became matches.
func (b *Budget) ExpectPlayers(players int) { b.update(func(l *ledger) { l.players = players }) }

// ExpectGrowth notes by how many bytes the saved states of all matches and copies are expected to grow, and for
// how many players seats are kept.
func (b *Budget) ExpectGrowth(state, players int) {
	b.update(func(l *ledger) { l.growth = matchFactor*int64(state) + playerOverhead*int64(players) })
}

// Status is what operators see. It is zero without a limit.
type Status struct {
	Used, Limit int64   // bytes; Used includes estimates and reserves
	Children    int64   // the part of Used that child processes have
	Capacity    float64 // from 1, new matches are refused
	Refused     uint64  // requests for room since the start
	Short       bool    // now, or in the last seconds
}

// Status returns the present state.
func (b *Budget) Status() (s Status) {
	b.update(func(l *ledger) {
		s = Status{Used: l.used(), Limit: l.Limit, Children: l.Children, Refused: b.refused}
		if s.Capacity = float64(s.Used+l.growth) / (newShare * float64(s.Limit)); s.Capacity >= 1 {
			b.shortAt = time.Now()
		}
		s.Short = time.Since(b.shortAt) < calmTime
	})
	return s
}

// String says how much is used.
func (s Status) String() string {
	text := fmt.Sprintf("%d of %d MiB are used or reserved", s.Used>>20, s.Limit>>20)
	if s.Children > 0 {
		text += fmt.Sprintf(", %d of them by the game's processes of Node.js", s.Children>>20)
	}
	return text
}

// Run replaces estimates with measurements, and logs when a shortage begins and ends, until ctx ends. It forces
// collections, since a node that refuses everything may allocate too little to notice that memory is free again.
func (b *Budget) Run(ctx context.Context) {
	if b == nil {
		return
	}
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	var short bool
	var cycles int64
	var measured, nextCollection time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		var stale bool
		settle := func(l *ledger) {
			if l.Cycles != cycles {
				cycles, measured = l.Cycles, time.Now()
			}
			old := l.room(newShare/2) < 0 && time.Since(measured) >= maxAge
			stale = l.settle(time.Now()) >= l.Limit/collectPart || old
		}
		b.update(settle)
		if began := time.Now(); (stale || b.Status().Short) && !began.Before(nextCollection) {
			b.heap.Collect()
			nextCollection = began.Add(collectDuty * time.Since(began))
			b.update(settle)
		}
		s := b.Status()
		switch {
		case s.Short && !short:
			b.log.Warn("short of memory: refusing new matches and wakes, and then standbys; add memory or a node",
				"used_mib", s.Used>>20, "limit_mib", s.Limit>>20)
		case short && !s.Short:
			b.log.Info("no longer short of memory", "used_mib", s.Used>>20, "limit_mib", s.Limit>>20)
		}
		short = s.Short
	}
}
