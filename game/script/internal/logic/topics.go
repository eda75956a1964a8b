package logic

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/structs"
)

// This file reads what js/runtime/topics.ts writes.

func readKey(r *copying.Reader) game.TopicKey {
	return game.TopicKey{Topic: r.String(), Key: r.String()}
}

// hears returns the result of the handler topics.
func (s *script) hears(handler int) *[]game.TopicKey {
	if s.known.topics == nil {
		_ = s.look(handler, s.party, nil, func(r *copying.Reader) { // it cannot refuse
			var keys []game.TopicKey
			for range r.Uint32() {
				keys = append(keys, readKey(r))
			}
			s.known.topics = &keys
		})
	}
	return s.known.topics
}

// publish answers with the text of a refusal, or "".
func (r *response) publish() {
	to, text := readKey(&r.reader), ""
	if err := (structs.Topic[any]{Name: to.Topic}).Publish(r.tick, to.Key, r.value()); err != nil {
		text = err.Error()
	}
	r.request.String(text)
}
