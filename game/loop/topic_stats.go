package loop

import (
	"iter"
	"sync/atomic"
)

// TopicStats counts publications. Safe for concurrent use.
type TopicStats struct {
	Published atomic.Uint64 // that have left their match
	Delivered atomic.Uint64 // to the handler of a match
	Ignored   atomic.Uint64 // keys that a match does not hear: too many, invalid, or without a handler

	refused [len(refusalNames)]atomic.Uint64
	lost    [len(lossNames)]atomic.Uint64
}

// topicRefusal is why a game could not publish.
type topicRefusal uint8

const (
	refusedFormat topicRefusal = iota
	refusedInvalid
	refusedSize
	refusedPlayerRate
	refusedMatchRate
	refusedNotAllowed
)

var refusalNames = [...]string{
	refusedFormat: "format", refusedInvalid: "invalid", refusedSize: "size", refusedPlayerRate: "player_rate",
	refusedMatchRate: "match_rate", refusedNotAllowed: "not_allowed",
}

// Why a publication or one of its deliveries is lost.
const (
	lostInboxFull  = iota // too many wait for its key or topic
	lostMisfit            // the game cannot read it
	lostFailed            // its handler has failed, its topic is suspended, or the game has not run
	lostUnreleased        // too many wait for the release of their ticks, or the match has left before that
)

var lossNames = [...]string{
	lostInboxFull: "inbox_full", lostMisfit: "misfit", lostFailed: "failed", lostUnreleased: "unreleased",
}

// Refused yields each cause for which a game can be refused a publication, and how often it was.
func (s *TopicStats) Refused() iter.Seq2[string, uint64] { return named(refusalNames[:], s.refused[:]) }

// Lost does the same for the publications and deliveries that were accepted, and then lost.
func (s *TopicStats) Lost() iter.Seq2[string, uint64] { return named(lossNames[:], s.lost[:]) }

func named(names []string, counts []atomic.Uint64) iter.Seq2[string, uint64] {
	return func(yield func(string, uint64) bool) {
		for i, name := range names {
			if !yield(name, counts[i].Load()) {
				return
			}
		}
	}
}
