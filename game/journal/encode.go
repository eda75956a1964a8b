package journal

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/game"
)

// Bits of the flag bytes in a record.
const (
	flagVoid = 1 << 0 // record

	flagBot       = 1 << 0 // join
	flagSpectator = 1 << 1
	flagClaims    = 1 << 2 // claims follow
	flagSave      = 1 << 3 // lease and save follow
	flagReceipts  = 1 << 4 // and then receipts
	flagRenames   = 1 << 5
	flagOptions   = 1 << 6 // they follow the receipts

	flagSamples = 3      // inputs: number of samples
	flagCounts  = 1 << 2 // inputs: merged, late and refused follow

	flagRepeated = 1 << 0 // sample
	flagButtons  = 1 << 1
	flagAxis     = 1 << 2 // shifted by the axis
	flagExtra    = 1 << 6 // from Format7 on: all extra axes follow
)

// minSample is the least number of bytes that a sample takes: flags, fraction and two distances.
const minSample = 4

// appendHeader appends a header's payload: match, epoch, game, version, seed, hz, every, seats, hold, pause, settings, started;
// from Format2 on the format and what came with it.
func appendHeader(b []byte, h *Header) []byte {
	b = appendString(b, h.Match)
	b = binary.AppendUvarint(b, uint64(h.Epoch))
	b = appendString(b, h.Game)
	b = binary.AppendUvarint(b, uint64(h.Version))
	b = binary.LittleEndian.AppendUint64(b, h.Seed)
	b = binary.AppendUvarint(b, uint64(h.Hz))
	b = binary.AppendUvarint(b, uint64(h.Every))
	b = binary.AppendUvarint(b, uint64(h.Seats))
	b = binary.AppendUvarint(b, uint64(h.SeatHold))
	b = binary.AppendVarint(b, int64(h.Pause))
	b = appendBytes(b, h.Settings)
	b = binary.AppendVarint(b, h.Started)
	if h.Format <= Format1 {
		return b
	}
	b = binary.AppendUvarint(b, uint64(h.Format))
	b = binary.AppendUvarint(b, uint64(h.Rounds))
	if h.Format < Format5 {
		return b
	}
	features := uint64(0)
	if h.Store {
		features |= featureStore
	}
	if h.Outbox {
		features |= featureOutbox
	}
	if h.LargeSaves {
		features |= featureLargeSaves
	}
	if h.SmallSaves {
		features |= featureSmallSaves
	}
	if h.MergedSaves {
		features |= featureMerged
	}
	if h.World {
		features |= featureWorld
	}
	if h.Name != "" {
		features |= featureName
	}
	if h.Key != (Key{}) {
		features |= featureKey
	}
	if h.Pinned {
		features |= featurePinned
	}
	if h.LargePayloads {
		features |= featurePayloads
	}
	if b = binary.AppendUvarint(b, features); h.Name != "" {
		b = appendString(b, h.Name)
	}
	if features&featureKey != 0 {
		b = appendBytes(b, h.Key[:])
	}
	if h.Pinned {
		b = appendString(binary.AppendUvarint(b, uint64(h.MinClient)), h.Static)
	}
	return b
}

// The bits of a header's features, from Format5 on.
const (
	featureStore      = 1 << 0
	featureOutbox     = 1 << 1
	featureLargeSaves = 1 << 2
	featureName       = 1 << 3 // it follows the features
	featureWorld      = 1 << 4
	featureKey        = 1 << 5 // from Format8 on; it follows the name
	featurePinned     = 1 << 6 // from Format8 on; MinClient and Static follow the key
	featurePayloads   = 1 << 7 // from Format11 on
	featureSmallSaves = 1 << 8 // from Format12 on
	featureMerged     = 1 << 9 // likewise
	knownFeatures     = featureMerged<<1 - 1
)

// appendRecord appends a record's payload: flags, hash, events, inputs, sections. The tick is in the block's head.
func appendRecord(b []byte, r *Record) []byte {
	flags := byte(0)
	if r.Void {
		flags |= flagVoid
	}
	b = append(b, flags)
	b = binary.LittleEndian.AppendUint64(b, r.Hash)
	b = binary.AppendUvarint(b, uint64(len(r.Events)))
	for i := range r.Events {
		b = appendEvent(b, &r.Events[i])
	}
	n := len(r.Inputs)
	if r.RevisedInput {
		n++
	}
	b = binary.AppendUvarint(b, uint64(n))
	player := uint32(0)
	for i := range r.Inputs {
		b = appendInputs(b, &r.Inputs[i], r.Tick, player)
		player = r.Inputs[i].Player
	}
	if r.RevisedInput {
		b = appendInputs(b, &Inputs{Player: revisedMark}, r.Tick, player)
	}
	return appendSections(b, r)
}

// revisedMark is the player whose empty inputs stand for Record.RevisedInput, in Format6 and Format7. No player
// has a number above 30 bits.
const revisedMark = 1<<32 - 1

// appendEvent appends kind, player, number, data and, for a join, who it is.
func appendEvent(b []byte, e *Event) []byte {
	b = append(b, byte(e.Kind))
	b = binary.AppendUvarint(b, uint64(e.Player))
	b = binary.AppendUvarint(b, uint64(e.Number))
	b = appendBytes(b, e.Data)
	if !e.hasJoin() {
		return b
	}
	b = appendString(b, e.Join.ID)
	b = appendString(b, e.Join.Name)
	b = binary.AppendUvarint(b, uint64(e.Join.Team))
	flags := byte(0)
	if e.Join.Bot {
		flags |= flagBot
	}
	if e.Join.Spectator {
		flags |= flagSpectator
	}
	if e.Join.Claims != "" {
		flags |= flagClaims
	}
	if e.Join.Lease != 0 || e.Join.Save != "" {
		flags |= flagSave
	}
	if e.Join.Receipts != "" {
		flags |= flagReceipts
	}
	if e.Join.Renames {
		flags |= flagRenames
	}
	if e.Join.Options != "" {
		flags |= flagOptions
	}
	if b = append(b, flags); flags&flagClaims != 0 {
		b = appendString(b, e.Join.Claims)
	}
	if flags&flagSave != 0 {
		b = appendString(binary.LittleEndian.AppendUint64(b, e.Join.Lease), e.Join.Save)
	}
	if flags&flagReceipts != 0 {
		b = appendString(b, e.Join.Receipts)
	}
	if flags&flagOptions != 0 {
		b = appendString(b, e.Join.Options)
	}
	return b
}

// appendInputs appends one player's inputs: the gap from the player before, flags, acknowledgements, counts if there
// are any, and the samples. Samples lie close to Ack and to the tick, so they are coded as differences from those.
func appendInputs(b []byte, in *Inputs, tick, before uint32) []byte {
	b = binary.AppendUvarint(b, uint64(in.Player-before))
	flags := byte(len(in.Samples))
	if in.Merged|in.Late|in.Refused != 0 {
		flags |= flagCounts
	}
	b = append(b, flags)
	b = binary.AppendUvarint(b, uint64(in.Ack))
	b = binary.AppendUvarint(b, uint64(in.MessageAck))
	if flags&flagCounts != 0 {
		b = binary.AppendUvarint(b, uint64(in.Merged))
		b = binary.AppendUvarint(b, uint64(in.Late))
		b = binary.AppendUvarint(b, uint64(in.Refused))
	}
	for i := range in.Samples {
		b = appendSample(b, &in.Samples[i], in.Ack, tick)
	}
	return b
}

// appendSample appends flags, distances from ack and tick, the fraction, and the controls that are not zero.
func appendSample(b []byte, s *game.Input, ack, tick uint32) []byte {
	flags := byte(0)
	if s.Repeated {
		flags |= flagRepeated
	}
	if s.Buttons != 0 {
		flags |= flagButtons
	}
	for i, v := range s.Axes {
		if v != 0 {
			flags |= flagAxis << i
		}
	}
	if s.Extra != (game.Input{}).Extra {
		flags |= flagExtra
	}
	b = append(b, flags, s.Frac)
	b = binary.AppendVarint(b, int64(int32(ack-s.Seq)))
	b = binary.AppendVarint(b, int64(int32(tick-s.Seen)))
	if s.Buttons != 0 {
		b = binary.AppendUvarint(b, uint64(s.Buttons))
	}
	for _, v := range s.Axes {
		if v != 0 {
			b = binary.AppendVarint(b, int64(v))
		}
	}
	for i := 0; i < len(s.Extra) && flags&flagExtra != 0; i++ {
		b = binary.AppendVarint(b, int64(s.Extra[i]))
	}
	return b
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendBytes(b, s []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
