//go:build !wasip1

package structs

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// declareTopics names the topics that have handlers in the definition.
func (p *program) declareTopics(def *game.Def) error {
	def.Topics = nil
	for _, h := range p.rules.Handlers {
		if h.trigger != onTopic {
			continue
		}
		if !(game.TopicKey{Topic: h.name}).ValidTopic() {
			return mistake(h.title(), "a name has 1 to 32 lower-case letters, digits and hyphens")
		}
		if p.rules.Topics == nil {
			return mistake(h.title(), "its handler never runs, because the rules list no topics that a match hears")
		}
		def.Topics = append(def.Topics, h.name)
	}
	if p.rules.Topics != nil && def.Topics == nil {
		return mistake("topics", "the rules list topics that a match hears, but none has a handler")
	}
	return nil
}

func newPublication(k game.TopicKey, value any) (game.Publication, error) {
	data, err := encodeStored(value)
	if err != nil {
		text := "the publication to topic " + k.Topic + " is not valid as JSON: " + err.Error()
		return game.Publication{}, calls.Error{Text: text, Kind: game.ErrCallRefused}
	}
	return game.Publication{TopicKey: k, Data: data}, nil
}

func (t *Tick) publish(k game.TopicKey, value any) error {
	data, _ := t.encode(value, game.MaxPublication) // the host refuses what is no JSON
	by := hosting.Publisher{Player: t.sender, Delivery: t.match.delivering}
	return hosting.Of(t.Host).Publish(game.Publication{TopicKey: k, Data: data}, by)
}

// Publish acts only if it succeeds, so that the refusal of a flood costs no second run of its tick.
func (w *witness) Publish(p game.Publication, by hosting.Publisher) error {
	err := w.Host.Publish(p, by)
	w.acted = w.acted || err == nil
	return err
}

// Hears implements running.Match. Like door, it may be called before the first Step of a loaded state.
func (m *match) Hears() []game.TopicKey {
	if m.rules.Topics == nil {
		return nil
	}
	if m.loaded && m.rules.Loaded != nil {
		m.rules.Loaded(m.state)
	}
	return m.rules.Topics(m.state)
}

// deliverPublications runs their handlers.
func (m *match) deliverPublications(list []game.Publication) {
	for i := range list {
		p := &list[i]
		m.run(cause.ID{Kind: cause.Delivery, Number: uint32(i)}, cause.Detail{Name: p.Topic}, func() {
			if err := m.hear(p); err != nil {
				hosting.Of(m.tick.Host).DropDelivery(p.Topic, err)
			}
		})
	}
}

func (m *match) hear(p *game.Publication) error {
	h := m.handler(onTopic, p.Topic)
	if h == nil {
		return errors.New("the topic has no handler")
	}
	m.delivering = true
	defer func() { m.delivering = false }()
	return h.hear(m.state, &m.tick, p)
}

// RandomPublication implements inspect.Match.
func (m *match) RandomPublication(topic string, r *game.Rand) []byte {
	if h := m.handler(onTopic, topic); h != nil {
		return h.randomJSON(h.argument, r)
	}
	return nil
}
