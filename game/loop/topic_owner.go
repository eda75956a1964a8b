package loop

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/journal"
)

// This file is what only the owner of a match does about topics: it asks the game what it hears, decides what each
// record delivers and who is throttled in it, and passes publications on when their tick is released.

const (
	// maxUnreleased bounds the publications that wait for a release. Further ones are lost.
	maxUnreleased = 2 * maxPublishedInTick
	// maxDeliveries bounds those of one record.
	maxDeliveries = 512
	// spareEvents is what a record leaves free for the events that a tick adds.
	spareEvents = 64
)

// topics is owned by the match's goroutine, apart from its inbox.
type topics struct {
	inbox topicInbox
	asked []game.TopicKey // the game's last answer
	heard []game.TopicKey // as Config.Hear has got it
	slow  int             // how often the quota of deliveries is halved; see paceDeliveries
	muted uint32          // before this tick, the game is not asked, since its last answer had to be stopped

	runaways map[string]runaway // the last of each topic

	// What has been published beyond the rates, in weight times ticks per second.
	playerDebts map[string]int // by id
	topicDebts  map[string]int

	unreleased []game.Publication // oldest first
	ticks      []uint32           // of each of those
}

// A runaway is a delivery whose handler had to be stopped.
type runaway struct {
	tick uint32
	id   cause.ID
}

// hears reports whether the game can get deliveries, now or after a pause.
func (m *Match) hears() bool {
	c := m.core
	return c.has(behavior.Topics) && !c.stopped && !c.finale.Closing() && !m.failure.halted &&
		(c.phase != Waiting || c.starts())
}

// askTopics brings the keys that the match hears up to date. If the game fails to answer, they stay as they are.
func (m *Match) askTopics() {
	if len(m.core.def.Topics) == 0 {
		return
	}
	world, ok := running.Of(m.core.world)
	if !ok || !m.hears() {
		m.hear(nil)
		return
	}
	if m.core.tick < m.topics.muted {
		return
	}
	if !m.tested {
		defer m.recoverTopics()
	}
	m.hear(m.core.heardBy(world))
}

func (m *Match) recoverTopics() {
	p := recover()
	if p == nil {
		return
	}
	m.cfg.Stats.Panics.Add(1)
	err := &panicError{what: p, stack: debug.Stack()}
	if isRunaway(err) {
		m.topics.muted = m.core.tick + ticks(faultWindow, m.cfg.Hz)
	}
	if m.faults.once("topics") {
		m.cfg.Log.Error("cannot read which topics a match hears", m.errorAttrs(m.core.tick, err)...)
	}
}

// hear takes an answer of the game. Most are the same as the one before.
func (m *Match) hear(asked []game.TopicKey) {
	t := &m.topics
	if slices.Equal(asked, t.asked) {
		return
	}
	t.asked = append(t.asked[:0], asked...)
	keys := m.audible(asked)
	if slices.Equal(keys, t.heard) {
		return
	}
	t.heard = keys
	t.inbox.hear(keys)
	if len(keys) > 0 { // a match that has hung ends without any, and must not touch its core
		m.core.causes.Withdrawn = t.inbox.isWithdrawn
	}
	if m.cfg.Hear != nil {
		m.cfg.Hear(m, keys)
	}
}

// audible returns those of some keys that the match can hear, sorted. Of too many, the first ones count.
func (m *Match) audible(asked []game.TopicKey) (keys []game.TopicKey) {
	seen := make(map[game.TopicKey]bool, len(asked))
	for _, k := range asked {
		err := checkKey(k)
		switch {
		case seen[k]:
			continue
		case err != nil:
		case !slices.Contains(m.core.def.Topics, k.Topic):
			err = fmt.Errorf("topic %s has no handler", k.Topic)
		case len(keys) == game.MaxHeard:
			err = fmt.Errorf("the maximum is %d keys", game.MaxHeard)
		default:
			keys, seen[k] = append(keys, k), true
			continue
		}
		m.cfg.Stats.Topics.Ignored.Add(1)
		m.core.remark("key of a topic not heard", "%v", err)
	}
	slices.SortFunc(keys, func(a, b game.TopicKey) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Key, b.Key))
	})
	return keys
}

// planTopics completes a record.
func (m *Match) planTopics(rec *journal.Record) {
	t, c := &m.topics, m.core
	if len(t.heard)+len(t.playerDebts)+len(t.topicDebts) == 0 {
		return
	}
	limit := journal.EventLimit(c.head.Seats) - spareEvents
	throttle := func(player uint32, topic string) {
		if len(rec.Events) < limit {
			e := journal.Event{Kind: journal.EventThrottle, Player: player, Data: []byte(topic)}
			rec.Events = append(rec.Events, e)
		}
	}
	for _, id := range repay(t.playerDebts, game.PlayerPublishRate, game.PlayerPublishBurst*c.head.Hz) {
		if s := m.plan.ids[id]; s != nil {
			throttle(s.number, "")
		}
	}
	for _, topic := range repay(t.topicDebts, game.PublishRate, game.PublishRate*c.head.Hz) {
		throttle(0, topic)
	}
	pauses := func(e journal.Event) bool { return e.Kind == journal.EventPause }
	if len(t.heard) > 0 && !c.paused && !slices.ContainsFunc(rec.Events, pauses) {
		dropped := t.inbox.take(rec, max(1, m.fullQuota()>>t.slow), min(maxDeliveries, limit-len(rec.Events)))
		addCount(&m.cfg.Stats.Topics.lost[lostFailed], uint64(dropped))
	}
}

// repay takes a tick's share off all debts, and returns whose are still at a limit.
func repay(debts map[string]int, share, limit int) (over []string) {
	for name, debt := range debts {
		switch debts[name] = debt - share; {
		case debt <= share:
			delete(debts, name)
		case debt-share >= limit:
			over = append(over, name)
		}
	}
	return over
}

// fullQuota returns the weight of the deliveries for one key that a tick takes, so that each topic has its turn.
func (m *Match) fullQuota() int {
	hz := m.core.head.Hz
	return min((keyRate+hz-1)/hz, maxDeliveries/2/len(m.core.def.Topics))
}

// paceDeliveries follows a tick that took some time. While ticks with deliveries are about to overrun, they get fewer.
func (m *Match) paceDeliveries(took time.Duration) {
	switch t := &m.topics; {
	case len(m.core.cur.topics.deliveries) == 0:
	case 4*took > 3*m.interval() && m.fullQuota()>>t.slow > 1:
		t.slow++
	case 2*took < m.interval() && t.slow > 0:
		t.slow--
	}
}

// runawayDeliveries returns what to skip for a runaway. Each stalls the match, so the node's other matches drop
// it, and if another follows soon, its topic loses all deliveries for a faultWindow.
func (m *Match) runawayDeliveries(id cause.ID) []cause.ID {
	t, c := &m.topics, m.core
	topic, window := c.cur.topics.deliveries[id.Number].Topic, ticks(faultWindow, m.cfg.Hz)
	t.inbox.taken[id.Number].withdrawn.Store(true)
	if t.runaways == nil {
		t.runaways = map[string]runaway{}
	}
	now := runaway{c.tick, id}
	last, repeated := t.runaways[topic]
	t.runaways[topic] = now
	skips := []cause.ID{id}
	if !repeated || last == now || c.tick-last.tick >= 2*window {
		return skips
	}
	t.inbox.suspend(topic, c.tick+window)
	for i, p := range c.cur.topics.deliveries {
		if p.Topic == topic && uint32(i) > id.Number {
			skips = append(skips, cause.ID{Kind: cause.Delivery, Number: uint32(i)})
		}
	}
	return skips
}

// followTopics follows a tick that stands.
func (m *Match) followTopics(rec *journal.Record) {
	c, stats := m.core, &m.cfg.Stats.Topics
	for why, n := range c.cur.topics.refused {
		addCount(&stats.refused[why], uint64(n))
	}
	if len(c.cur.topics.deliveries) > 0 {
		m.countDeliveries()
	}
	if len(c.cur.topics.published) > 0 {
		m.chargePublishers()
		m.holdPublications()
	}
	changed := len(rec.Events)+len(c.cur.events) > 0 || c.since == c.tick
	if changed || c.tick%uint32(c.head.Hz) == 0 {
		m.askTopics()
	}
}

func (m *Match) countDeliveries() {
	t, stats := &m.core.cur.topics, &m.cfg.Stats.Topics
	failed := 0
	for id := range m.core.causes.Skipped {
		if id.Kind == cause.Delivery {
			failed++
		}
	}
	if !t.handed {
		failed = len(t.deliveries)
	}
	addCount(&stats.lost[lostFailed], uint64(failed))
	addCount(&stats.lost[lostMisfit], uint64(t.misfits))
	m.tally.delivered += uint64(len(t.deliveries) - failed - t.misfits)
}

// chargePublishers adds the publications of a tick to the debts. That of a player outlasts their seat.
func (m *Match) chargePublishers() {
	t, c := &m.topics, m.core
	if t.topicDebts == nil {
		t.playerDebts, t.topicDebts = map[string]int{}, map[string]int{}
	}
	for who, weight := range c.cur.topics.weights {
		if who.player == 0 {
			t.topicDebts[who.topic] += weight * c.head.Hz
		} else {
			t.playerDebts[m.idOf(who.player)] += weight * c.head.Hz
		}
	}
}

// idOf returns the id of a player who has a seat, or has left in the last tick.
func (m *Match) idOf(number uint32) string {
	if i := slices.IndexFunc(m.plan.seats, func(s *seatOf) bool { return s.number == number }); i >= 0 {
		return m.plan.seats[i].id
	}
	p, _ := m.core.presentOrLeaving(number)
	return p.ID
}

func (m *Match) holdPublications() {
	t, published := &m.topics, m.core.cur.topics.published
	kept := min(len(published), maxUnreleased-len(t.unreleased))
	addCount(&m.cfg.Stats.Topics.lost[lostUnreleased], uint64(len(published)-kept))
	t.unreleased = append(t.unreleased, published[:kept]...)
	for range kept {
		t.ticks = append(t.ticks, m.core.tick)
	}
}

// releasePublications passes on those of the ticks that have been released.
func (m *Match) releasePublications(released uint32) {
	t, n := &m.topics, 0
	for n < len(t.ticks) && t.ticks[n] <= released {
		n++
	}
	if n == 0 {
		return
	}
	batch := slices.Clone(t.unreleased[:n])
	t.unreleased, t.ticks = slices.Delete(t.unreleased, 0, n), slices.Delete(t.ticks, 0, n)
	m.cfg.Stats.Topics.Published.Add(uint64(n))
	if m.cfg.Publish != nil {
		m.cfg.Publish(batch)
	}
}

// closeTopics is called when the match leaves this node.
func (m *Match) closeTopics() {
	addCount(&m.cfg.Stats.Topics.lost[lostUnreleased], uint64(len(m.topics.unreleased)))
	m.topics.unreleased, m.topics.ticks = nil, nil
	m.hear(nil)
}
