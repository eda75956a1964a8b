package replica

import (
	"bytes"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// introduced takes in how the owner says that the match began, and finds rules that carry it. What is held stays of the owner that
// it came from, and is all that counts until this one's has come.
func (s *Standby) introduced(m *Message) error {
	if bytes.Equal(m.Header, s.encoded) && s.def.New != nil {
		return nil
	}
	s.encoded, s.def = nil, game.Def{}
	var head journal.Header
	if err := journal.DecodeHeader(m.Header, &head); err != nil {
		s.cfg.Stats.Malformed.Add(1)
		return fmt.Errorf("%w: header: %w", ErrMessage, err)
	}
	def, ok := s.cfg.Game(head.Game, head.Version)
	if !ok || !def.CanLoad(head.Version) {
		return fmt.Errorf("%w: %s version %d", ErrGame, head.Game, head.Version)
	}
	head.Static = s.head.Static // of a snapshot; it never changes
	s.encoded, s.header, s.def = bytes.Clone(m.Header), head, def
	return nil
}

// upgrades reports whether this node's rules are of another version than those of the match: they load its states, and cannot
// replay its records.
func (s *Standby) upgrades() bool { return s.def.Version != s.header.Version }

// adopt notes that what is held is the owner's, byte by byte: by a message that continues from its hash.
func (s *Standby) adopt() {
	was, is := &s.head, &s.header
	if was.Version != is.Version || was.Format != is.Format || was.Outbox != is.Outbox ||
		was.LargeSaves != is.LargeSaves || was.SmallSaves != is.SmallSaves || was.MergedSaves != is.MergedSaves ||
		was.SeatHold != is.SeatHold || was.Key != is.Key || s.rules.New == nil {
		s.core = nil // of other rules
	}
	s.head, s.rules = s.header, s.def
}

// rehearsals is how many seconds lie between two attempts to load what is held under rules of another version.
const rehearsals = 2

// tryLoad tries from time to time whether Promote would find a state that this node's rules load: they have not stepped to it.
// from is the tick that was held before.
func (s *Standby) tryLoad(from uint32) error {
	if !s.upgrades() {
		return nil
	}
	if every := uint32(rehearsals * s.header.Hz); s.tick/every != from/every {
		def, head, state := s.def, s.header, bytes.Clone(s.state.Bytes())
		s.cfg.Background(func() {
			core, err := build(loop.Upgrade, def, head, state)
			if err == nil {
				_, err = save(core)
			}
			s.unloadable.Store(&err)
		})
	}
	if err := s.unloadable.Swap(nil); err != nil {
		return *err
	}
	return nil
}

// upgrade gives a Handover the header of its core. The state has another hash now, and the known hashes
// are of states that this core cannot have.
func (h *Handover) upgrade(core *loop.Core) error {
	saved, err := save(core)
	if err != nil {
		return err
	}
	now := core.Header()
	h.Hash, h.Inexact = loop.StateHash(saved), h.Inexact && h.Header.Version == now.Version
	now.Epoch = h.Header.Epoch
	h.Header, h.state = now, loop.StateOf(bytes.Clone(saved))
	h.History = History{}
	h.History.Put(h.Tick, h.Hash)
	return nil
}
