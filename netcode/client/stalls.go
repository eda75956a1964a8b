package client

import "time"

const (
	lateAfter = 30 * time.Millisecond  // a timer that is later, or a handler that takes longer, has stalled the client
	burstTime = 100 * time.Millisecond // for which messages that have waited are read after a stall
	idleAfter = 5 * time.Millisecond   // a longer pause between two messages shows that none was waiting
)

// stalls tells the program's own delays from the network's. Times are durations since the client began. Pure.
type stalls struct {
	ranAt, due   time.Duration // of the beat; due is 0 without one
	began, ended time.Duration // of the last stall
	workedAt     time.Duration // when the last message was done with
}

// running notes that the program runs, and when its timer is due next.
func (s *stalls) running(now, due time.Duration) {
	s.notice(now)
	s.ranAt, s.due = now, due
}

// reading notes that a message is read. Without a beat, only the handler stalls, and that ends with its backlog.
func (s *stalls) reading(now time.Duration) {
	if s.due == 0 && now-s.workedAt > idleAfter {
		s.ended = 0
	}
}

// worked notes a time in which the client could not read, as while its handler ran.
func (s *stalls) worked(from, to time.Duration) {
	s.workedAt = to
	if to-from > lateAfter {
		s.began, s.ended = from-s.waited(from), to // a slow handler builds up a backlog
	}
}

// waited returns for how long a message that is read now may have waited for the program; 0 if that runs on time.
func (s *stalls) waited(now time.Duration) time.Duration {
	s.notice(now)
	if s.ended == 0 || now-s.ended >= burstTime {
		return 0
	}
	return now - s.began
}

func (s *stalls) notice(now time.Duration) {
	if s.due != 0 && now-s.due > lateAfter {
		s.began, s.ended = s.ranAt, now
	}
}
