package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Sample is one sample of controls with the tick that it is meant for; tick 0 means the next one.
type Sample struct {
	game.Input
	Tick uint32
	Ack  uint32 // the newest tick that the client had when it sent the sample; 0: unknown
}

// Bounds of the input buffer.
const (
	maxBuffered  = 64   // samples waiting for one player, or those of two seconds; more are refused
	maxCredits   = 8    // input credits saved, or those of game.MaxLateness if that is more
	maxSampleGap = 1000 // sequence numbers that may be missing; more is out of bounds
	maxAhead     = 250  // ms that a sample may be early; more is cut to that
)

// inputBuffer holds the samples of one player until their tick, in order of their sequence numbers. It is not match state:
// what it hands out is in the journal.
type inputBuffer struct {
	recv    uint32 // highest sequence number taken or refused
	ack     uint32 // last one answered
	credits int
	starved uint32   // consecutive ticks that have left a due sample without a credit
	buf     []Sample // ascending by Seq
	refused uint16   // since the last take
	taken   [game.MaxInputsTick]game.Input
	last    game.Input // the last sample that was applied or late
	repeat  uint32     // sequence number of the sample that the player wants repeated; 0: none
	given   uint32     // Seq of the last sample that the game was given
	buttons uint16     // of that sample
}

// verdict is what became of a sample on arrival.
type verdict uint8

const (
	sampleQueued    verdict = iota
	sampleEarly             // queued, but for an earlier tick than it asked for
	sampleDuplicate         // ignored
	sampleRefused           // the buffer is full
	sampleOutOfBounds
)

// put takes a sample in while tick now was the last one stepped.
func (b *inputBuffer) put(s Sample, now uint32, hz int) verdict {
	if s.Seq <= b.recv {
		return sampleDuplicate
	}
	if s.Seq-b.recv > maxSampleGap {
		return sampleOutOfBounds
	}
	b.recv = s.Seq
	if len(b.buf) >= max(maxBuffered, 2*hz) {
		b.refused++
		return sampleRefused
	}
	v := sampleQueued
	limit := now + 1 + uint32(maxAhead*hz+999)/1000
	switch {
	case s.Tick == 0:
		s.Tick = now + 1
	case s.Tick > limit:
		s.Tick, v = limit, sampleEarly
	}
	b.buf = append(b.buf, s)
	return v
}

// take answers what is due at a tick and returns it for the journal; ok is false if there is nothing to say.
func (b *inputBuffer) take(tick uint32, hz int) (in journal.Inputs, ok bool) {
	oldest := uint32(game.MaxLateness*hz) / 1000
	// With too few credits for the samples of a stall, a backlog would remain and delay every later sample.
	b.credits = min(b.credits+1, max(maxCredits, int(oldest)+1))
	n, used, held := 0, 0, b.last.Buttons
	for ; b.due(n, tick); n++ {
		s := &b.buf[n]
		switch {
		case tick-s.Tick > oldest:
			in.Late++
		case b.starved > oldest && s.Buttons == b.last.Buttons && s.Buttons == b.buttons && b.due(n+1, tick):
			// Samples and credits come at the same rate, so a surplus, as after lost ticks, never drains by itself.
			in.Late++
		case used > 0 && !hosting.SharesTick(held, b.last.Buttons, s.Buttons, tick-s.Tick, uint32(hz)):
			goto done
		case used < len(b.taken) && b.credits > 0:
			b.taken[used] = b.give(s.Input)
			used++
			b.credits--
		default:
			goto done
		}
		b.ack, b.last = s.Seq, s.Input
	}
done:
	if b.credits == 0 && b.due(n, tick) {
		b.starved++
	} else {
		b.starved = 0
	}
	b.buf = append(b.buf[:0], b.buf[n:]...)
	if len(b.buf) == 0 {
		b.ack = b.recv
	}
	if used > 1 {
		in.Merged = uint16(used - 1)
	}
	in.Samples, in.Ack, in.Refused = b.taken[:used], b.ack, b.refused
	b.refused = 0
	return in, used > 0 || in.Late > 0 || in.Refused > 0
}

// due reports whether there is a sample at index i whose tick has come.
func (b *inputBuffer) due(i int, tick uint32) bool { return i < len(b.buf) && b.buf[i].Tick <= tick }

// repeats reports whether the last sample is to be applied again; see Match.Repeat.
func (b *inputBuffer) repeats() bool { return b.repeat != 0 && b.repeat == b.last.Seq }

// again returns the last sample for the tick after now. The player's screen has gone on by a tick.
func (b *inputBuffer) again(now uint32) []game.Input {
	b.last.Seen = min(b.last.Seen+1, now)
	b.taken[0] = b.give(b.last)
	return b.taken[:1]
}

// give numbers a sample for the game. A repetition counts as a sample, so the game's numbers can be ahead of the
// client's.
func (b *inputBuffer) give(in game.Input) game.Input {
	b.given, b.buttons = max(in.Seq, b.given+1), in.Buttons
	in.Seq = b.given
	return in
}
