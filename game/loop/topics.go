package loop

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// This file is the core's half of topics, of which the state has nothing. A record has the deliveries of its tick, and
// says who may not publish in it, so every node refuses the same publications. topic_owner.go has the other half.

// maxPublishedInTick bounds the weight of a tick's publications to all topics together.
const maxPublishedInTick = 4 * game.PublishRate

// topicTick is what a tick has to do with topics.
type topicTick struct {
	// From the record.
	deliveries []game.Publication
	throttled  []publisher

	// What has happened.
	migrates  bool // the game runs outside of any tick
	handed    bool // the game has got the deliveries
	misfits   int  // those of them that it could not read
	published []game.Publication
	weights   map[publisher]int // of those
	weight    int               // of all of them
	refused   [len(refusalNames)]int
}

// revert forgets what a Step has done that has had no effect.
func (t *topicTick) revert() { *t = topicTick{deliveries: t.deliveries, throttled: t.throttled} }

// A publisher is what has a rate: a player, or with player 0 the match for one topic.
type publisher struct {
	player uint32
	topic  string
}

// checkTopics returns nil if a match of a format has topics, and otherwise an error that wraps game.ErrCallRefused.
func checkTopics(f journal.Format) error {
	if behavior.Topics.In(f) {
		return nil
	}
	return refusedf("topics need match format %d, and format %d is in use: confirm the cluster's upgrade first",
		behavior.Topics.Format(), f)
}

func refusedf(format string, args ...any) error {
	return calls.Error{Text: fmt.Sprintf(format, args...), Kind: game.ErrCallRefused}
}

// checkKey returns why nobody can hear a key, or nil.
func checkKey(k game.TopicKey) error {
	switch {
	case !k.ValidTopic():
		return refusedf("the name of topic %.40q must have 1 to 32 lower-case letters, digits and hyphens", k.Topic)
	case len(k.Key) > game.MaxTopicKey:
		return refusedf("the key for topic %s has %d bytes, the maximum is %d", k.Topic, len(k.Key), game.MaxTopicKey)
	}
	return nil
}

// checkPublication returns what is wrong with a publication by itself, if anything.
func checkPublication(p *game.Publication) (topicRefusal, error) {
	if err := checkKey(p.TopicKey); err != nil {
		return refusedInvalid, err
	}
	switch {
	case len(p.Data) > game.MaxPublication:
		return refusedSize, refusedf("the publication to topic %s has %d bytes, the maximum is %d",
			p.Topic, len(p.Data), game.MaxPublication)
	case !json.Valid(p.Data):
		return refusedInvalid, refusedf("the publication to topic %s is not valid as JSON, "+
			"which has no NaN or infinity", p.Topic)
	}
	return 0, nil
}

// A Delivery is a publication in the form in which matches journal it. Any number of matches and goroutines may share
// it. Once its handler has had to be stopped in one of those matches, the others drop it.
type Delivery struct {
	key    game.TopicKey
	weight int
	data   []byte // of its journal.EventDelivery

	withdrawn atomic.Bool
}

// NewDelivery checks and copies a publication. The error names the cause, and wraps game.ErrCallRefused.
func NewDelivery(p game.Publication) (*Delivery, error) {
	if _, err := checkPublication(&p); err != nil {
		return nil, err
	}
	data := make([]byte, 0, len(p.Topic)+len(p.Key)+len(p.Data))
	data = append(append(append(data, p.Topic...), p.Key...), p.Data...)
	return &Delivery{key: p.TopicKey, weight: p.Weight(), data: data}, nil
}

func (d *Delivery) event() journal.Event {
	lengths := uint32(len(d.key.Key)<<8 | len(d.key.Topic))
	return journal.Event{Kind: journal.EventDelivery, Number: lengths, Data: d.data}
}

// noteDelivery applies a journal.EventDelivery.
func (c *Core) noteDelivery(e *journal.Event) error {
	topic, key := int(e.Number&0xff), int(e.Number>>8)
	if topic+key > len(e.Data) {
		return fmt.Errorf("tick %d: malformed delivery", c.tick)
	}
	names := string(e.Data[:topic+key])
	c.cur.topics.deliveries = append(c.cur.topics.deliveries,
		game.Publication{TopicKey: game.TopicKey{Topic: names[:topic], Key: names[topic:]}, Data: e.Data[topic+key:]})
	return nil
}

// noteThrottle applies a journal.EventThrottle.
func (c *Core) noteThrottle(e *journal.Event) {
	c.cur.topics.throttled = append(c.cur.topics.throttled, publisher{e.Player, string(e.Data)})
}

// handDeliveries returns the deliveries for the first Step of a tick. Package structs leaves out those that it skips.
func (c *Core) handDeliveries() []game.Publication {
	if c.finale.On() {
		return nil
	}
	c.cur.topics.handed = true
	return c.cur.topics.deliveries
}

// stepForDeliveries runs a game between its rounds, and gives it nothing else. Its events wait for the next round.
func (c *Core) stepForDeliveries() {
	revived := c.revived
	c.cur.events = c.cur.events[:0]
	c.cur.drained, c.cur.between = true, true
	c.step()
	c.revived = revived
}

// Publish implements hosting.Extras.
func (h host) Publish(p game.Publication, by hosting.Publisher) error {
	c, t := h.c, &h.c.cur.topics
	if why, err := c.admit(&p, by); err != nil {
		t.refused[why]++
		c.remark("publication refused: "+refusalNames[why], "%v", err)
		return err
	}
	if t.weights == nil {
		t.weights = map[publisher]int{}
	}
	t.weights[publisher{topic: p.Topic}] += p.Weight()
	if by.Player != 0 {
		t.weights[publisher{player: by.Player}] += p.Weight()
	}
	t.weight += p.Weight()
	t.published = append(t.published, p)
	return nil
}

// admit returns why the game may not publish something now, if so. The texts can become part of its state.
func (c *Core) admit(p *game.Publication, by hosting.Publisher) (topicRefusal, error) {
	if err := checkTopics(c.head.Format); err != nil {
		return refusedFormat, err
	}
	if why, err := checkPublication(p); err != nil {
		return why, err
	}
	t := &c.cur.topics
	exceeds := func(who publisher, limit int) bool {
		return t.weights[who]+p.Weight() > limit || slices.Contains(t.throttled, who)
	}
	switch {
	case by.Delivery:
		return refusedNotAllowed, refusedf("the handler of a publication cannot publish")
	case t.migrates:
		return refusedNotAllowed, refusedf("a migration cannot publish; start a timer for that")
	case by.Player != 0 && exceeds(publisher{player: by.Player}, game.PlayerPublishBurst):
		return refusedPlayerRate, refusedf("you are publishing too fast: the limit is %d a second",
			game.PlayerPublishRate)
	case exceeds(publisher{topic: p.Topic}, game.PublishRate):
		return refusedMatchRate, refusedf("the match is publishing too fast to topic %s: the limit is %d a second",
			p.Topic, game.PublishRate)
	case t.weight+p.Weight() > maxPublishedInTick:
		return refusedMatchRate, refusedf("the match is publishing too fast: the limit is %d in a tick",
			maxPublishedInTick)
	}
	return 0, nil
}

// DropDelivery implements hosting.Extras.
func (h host) DropDelivery(topic string, why error) {
	h.c.cur.topics.misfits++
	h.c.remark("publication to topic "+topic+" dropped", "%v", why)
}
