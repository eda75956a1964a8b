package loop

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// burst sends commands in one tick, each of which makes a message of 10 kB for everybody.
func burst(t *testing.T, m *Match, l *link, commands int) {
	t.Helper()
	for range commands {
		l.seat.Command++
		ok(t, m.Command(l, l.seat.Command, []byte("long 10000")))
	}
	wait(1)
}

func TestLargeRepliesAllArrive(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var file bytes.Buffer
		m, s := startTest(t, func(c *Config) { c.Record = &file })
		a := enter(t, m, "a", who("a"))
		burst(t, m, a, 1000)
		first := len(a.messages)
		wait(10)
		if first < 250 || len(a.messages) != first || s.ack[1][5] != int32(first) {
			t.Fatalf("%d replies at first, %d without an acknowledgement; ack row %v", first, len(a.messages), s.ack[1])
		}
		for range 10 {
			ok(t, m.Ack(a, a.last))
			wait(1)
		}
		if len(a.messages) != 1000 || a.last != 1000 || m.cfg.Stats.Messages.Load() != 0 {
			t.Errorf("%d replies up to number %d, %d lost", len(a.messages), a.last, m.cfg.Stats.Messages.Load())
		}
		stop(m)
		head, records, _ := readJournal(t, file.Bytes())
		c, err := NewCore(counterDef(nil), head)
		ok(t, err)
		for i := range records { // a standby may start from any of these states
			ok(t, c.Replay(records[i:i+1]))
			ok(t, c.Load(bytes.Clone(c.Save())))
		}
	})
}

func TestBacklogOfASilentPlayerExpires(t *testing.T) {
	for seconds, want := range map[int]int{backlogSeconds - 1: 20, backlogSeconds + 1: 3} {
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, nil)
			a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
			b.closed = true
			m.Detach(b)
			burst(t, m, a, 20)
			wait(seconds * 30)
			if back := enter(t, m, "b again", resume(b)); len(back.messages) != want || back.last != 20 {
				t.Errorf("after %d s: %d messages up to number %d, want %d",
					seconds, len(back.messages), back.last, want)
			}
		})
	}
}

func TestBacklogsAreBoundedTogether(t *testing.T) {
	c, err := NewCore(counterDef(nil), journal.Header{
		Game: "counter", Version: 3, Hz: 30, Every: 1, Seats: 4, Format: journal.Latest(),
	})
	ok(t, err)
	var record journal.Record
	for n := uint32(1); n <= 4; n++ {
		record.Events = append(record.Events, journal.Event{Kind: game.EventJoin, Player: n})
	}
	for n := range uint32(100) {
		record.Events = append(record.Events,
			journal.Event{Kind: game.EventCommand, Player: 1, Number: n + 1, Data: []byte("long 16000")})
	}
	for record.Tick = 1; record.Tick <= 10; record.Tick++ {
		ok(t, c.Apply(&record))
		if backlog := c.totalBacklog(); backlog > maxBacklogBytes || (record.Tick == 1) != (c.cur.lost == 0) {
			t.Fatalf("tick %d: a backlog of %d bytes, %d messages lost", record.Tick, backlog, c.cur.lost)
		}
		record.Events = record.Events[len(record.Events)-100:]
	}
}

// In an earlier format the outbox keeps its size, and a command waits until its reply has room.
func TestCommandsWaitInEarlierFormats(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) { c.Format = journal.Format2 })
		a := enter(t, m, "a", who("a"))
		for range 5 {
			burst(t, m, a, 1)
		}
		if len(a.messages) != 2 {
			t.Errorf("%d replies without an acknowledgement", len(a.messages))
		}
		for range 5 {
			ok(t, m.Ack(a, a.last))
			wait(1)
		}
		if len(a.messages) != 5 {
			t.Errorf("%d replies", len(a.messages))
		}
	})
}

func TestWaitingCommandsAreBounded(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		a := enter(t, m, "a", who("a"))
		burst(t, m, a, 4)
		for i := 0; a.holds() && i < 10; i++ {
			burst(t, m, a, 500)
		}
		if a.gone != GoneSequence || m.cfg.Stats.Commands.Load() != 4 {
			t.Errorf("gone %v, %d commands taken", a.gone, m.cfg.Stats.Commands.Load())
		}
		if back := enter(t, m, "a again", resume(a)); back.seat.Command != 4 {
			t.Errorf("the welcome has command %d", back.seat.Command)
		}
	})
}

func TestWaitingCommandsAreAppliedBeforeLeaving(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		burst(t, m, a, 4)
		tell(t, m, a, "say goodbye")
		ok(t, m.Leave(a))
		wait(1)
		if len(b.messages) != 5 || b.messages[4].text != "goodbye" {
			t.Errorf("%d messages", len(b.messages))
		}
	})
}

// Clients take a command that is acknowledged without a reply for dropped.
func TestCommandsBetweenRoundsAreAnsweredByTheNextRound(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, s := startTest(t, nil)
		a := enter(t, m, "a", who("a"))
		tell(t, m, a, "end {}")
		const commands = maxKeptEvents + 50
		for i := range commands {
			a.seat.Command++
			ok(t, m.Command(a, a.seat.Command, fmt.Append(nil, "say ", i)))
		}
		wait(7 * 30)
		if s.ack[1][5] != 1 || len(a.messages) != 1 {
			t.Errorf("in the pause: ack row %v, %d messages", s.ack[1], len(a.messages))
		}
		wait(2 * 30)
		if s.ack[1][5] != 1+commands || len(a.messages) != 1+commands {
			t.Errorf("in the next round: ack row %v, %d messages", s.ack[1], len(a.messages))
		}
	})
}

func TestResumeAnswersCommandsAfterTheirReplies(t *testing.T) {
	for _, acknowledges := range []bool{true, false} {
		bubble(t, func(t *testing.T) {
			m, s := startTest(t, nil)
			a := enter(t, m, "a", who("a"))
			tell(t, m, a, "say the reply")
			m.Detach(a)
			back := enter(t, m, "a again", resume(a))
			if s.ack[1][ackCommand] != 0 || back.seat.Command != 1 || len(back.messages) != 1 {
				t.Errorf("ack row %v, seat %+v, %d messages", s.ack[1], back.seat, len(back.messages))
			}
			ticks := 30
			if acknowledges {
				ok(t, m.Ack(back, 1))
				ticks = 1
			}
			if wait(ticks); s.ack[1][ackCommand] != 1 {
				t.Errorf("acknowledges %t: ack row %v", acknowledges, s.ack[1])
			}
		})
	}
}

// Messages that are merely on their way delay a command by a round trip, and no longer.
func TestCommandsPassInABusyGame(t *testing.T) {
	for _, format := range []journal.Format{journal.Format2, journal.Latest()} {
		bubble(t, func(t *testing.T) {
			def := counterDef(func(_ *counter, t *game.Tick) { t.Send(game.All, make([]byte, 4000)) })
			m, s := startTest(t, func(c *Config) { c.Game, c.Format = def, format })
			a := enter(t, m, "a", who("a"))
			const lag = 10 // ticks
			for tick := range uint32(300) {
				if tick > 2*lag && tick < 250 {
					a.seat.Command++
					ok(t, m.Command(a, a.seat.Command, []byte("id")))
				}
				ok(t, m.Ack(a, a.last-min(a.last, lag)))
				if wait(1); a.seat.Command > uint32(s.ack[1][ackCommand])+2*lag+4 {
					t.Fatalf("format %d: %d commands sent, ack row %v", format, a.seat.Command, s.ack[1])
				}
			}
		})
	}
}

func TestBacklogLastsAsLongAsItShrinks(t *testing.T) {
	for every, kept := range map[int]bool{5: true, 29: false} { // seconds between acknowledgements of 10 kB
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, nil)
			a := enter(t, m, "a", who("a"))
			burst(t, m, a, 40)
			for n := uint32(1); int(n)*every < 100; n++ {
				wait(every * 30)
				ok(t, m.Ack(a, n))
			}
			if lost := m.cfg.Stats.Messages.Load(); (lost == 0) != kept {
				t.Errorf("an acknowledgement every %d s: %d messages lost", every, lost)
			}
		})
	}
}

func TestBurstOfChatLosesNothing(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) { c.Seats = 100 })
		var all []*link
		for i := range 100 {
			all = append(all, enter(t, m, fmt.Sprint(i), who(fmt.Sprint(i))))
		}
		for n := range uint32(120) {
			ok(t, m.Command(all[0], n+1, append([]byte("say "), make([]byte, 1000)...)))
		}
		for range 10 {
			wait(1)
			for _, l := range all {
				ok(t, m.Ack(l, l.last))
			}
		}
		if lost := m.cfg.Stats.Messages.Load(); lost > 0 || len(all[99].messages) != 120 {
			t.Errorf("%d messages arrived, %d were lost", len(all[99].messages), lost)
		}
	})
}

func TestPanicOfAHeldCommandCostsOthersNothing(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, s := startTest(t, nil)
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		for round := 1; round <= 2; round++ {
			tell(t, m, a, "end {}")
			tell(t, m, a, "say kept")
			tell(t, m, b, "panic")
			wait(9 * 30)
			if s.over != 0 || len(a.messages) != 2*round || a.messages[2*round-1].text != "kept" {
				t.Fatalf("round %d: outcome %v, messages %q", round, s.over, a.texts())
			}
		}
	})
}
