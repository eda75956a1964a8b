package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A Topic carries values from one match to all that hear them, on any node, such as the lines of a chat. It has any
// number of keys, such as "global" or a player's ID. A value is encoded as JSON, in up to [game.MaxPublication] bytes.
// Game logic sends it with Publish. A match gets it if Rules.Topics lists its key, in the handler of [Published].
//
//	var Chat = structs.Topic[Line]{Name: "chat"}
//
// A publication arrives at most once, and only in matches that are awake. What must arrive is a [Grant].
type Topic[T any] struct {
	Name string // 1 to 32 lower-case letters, digits and hyphens
}

// Of returns one key of the topic, for Rules.Topics. It has up to [game.MaxTopicKey] bytes.
func (c Topic[T]) Of(key string) game.TopicKey { return game.TopicKey{Topic: c.Name, Key: key} }

// Publish sends a value to the matches that hear a key, including this one, and returns at once. It leaves when this
// tick becomes visible to players, and not at all if the handler is refused or fails. Publications of a command count
// against its player's rate.
//
// An error wraps [game.ErrCallRefused], and names the limit; a command can return it to its player. The server also
// logs and counts it. The handler of [Published] and a migration cannot publish. In prediction, Publish does nothing.
func (c Topic[T]) Publish(t *Tick, key string, value T) error {
	if inBrowser || t.Predicting {
		return nil
	}
	return t.publish(c.Of(key), value)
}

// Publication encodes a value for a key, for code outside of a match. The error wraps [game.ErrCallRefused], and says
// that JSON cannot hold the value. It checks no limit.
func (c Topic[T]) Publication(key string, value T) (game.Publication, error) {
	return newPublication(c.Of(key), value)
}

// Published declares the handler for the publications of a topic whose keys Rules.Topics lists. It also runs between
// rounds. It decides which players are told, with ordinary messages. If it fails, or the value does not fit T, only
// that delivery is lost. Members that T lacks are ignored, so versions of a game can hear each other.
func Published[S, T any](topic Topic[T], handler func(s *S, t *Tick, key string, value T)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	hear := func(s unsafe.Pointer, t *Tick, p *game.Publication) error {
		var value T
		if err := t.decode(p.Data, &value); err != nil {
			return err
		}
		handler((*S)(s), t, p.Key, value)
		return nil
	}
	return Handler[S]{callback: callback{
		trigger: onTopic, name: topic.Name, argument: reflect.TypeFor[T](), hear: hear,
	}}
}
