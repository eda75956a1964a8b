package replica

// ReceiveBatch takes records that have arrived together, as those of a quiet match do, and appends one acknowledgement
// to dst. It steps every tick, but saves and compares only the last state, which is most of the work otherwise.
//
// It returns false, and holds what it held before, unless the records continue the log without a gap and lead to the
// owner's hash. They must then be passed to Receive one by one, which finds out what is wrong.
func (s *Standby) ReceiveBatch(dst []byte, records []Message) ([]byte, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.continues(records) {
		return dst, false
	}
	if s.adopt(); !s.replay(records) {
		s.core = nil // it is made of state again
		return dst, false
	}
	s.core.TakeState(&s.state)
	s.inexact = false
	for i := range records {
		s.proven(&records[i])
	}
	return s.ack(dst), true
}

// continues reports whether Receive would apply each of the messages as the next record.
func (s *Standby) continues(records []Message) bool {
	tick, hash := s.tick, s.hash
	for i := range records {
		m := &records[i]
		if m.Kind != KindRecord || m.From != tick || m.Before != hash ||
			string(m.Match) != s.cfg.Match || s.admits(m) != nil {
			return false
		}
		tick, hash = m.Tick, m.Hash
	}
	return len(records) > 0 && s.def.New != nil && !s.upgrades() && s.loaded && !s.diverged
}

// replay steps the core, and reports whether it has reached the hash of the last record.
func (s *Standby) replay(records []Message) (ok bool) {
	defer func() { _ = recover() }() // Receive reports it
	for i := range records {
		if s.step(&records[i]) != nil {
			return false
		}
	}
	return s.core.Hash() == records[len(records)-1].Hash
}
