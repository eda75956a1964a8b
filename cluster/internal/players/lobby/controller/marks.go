package controller

import (
	"context"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// withState calls f with the matcher and the state.
func (t *term) withState(f func(*lobby.Matcher, *lobby.State)) {
	t.match(func(m *lobby.Matcher) {
		t.c.mu.Lock()
		defer t.c.mu.Unlock()
		f(m, &t.c.state)
	})
}

// marked reports whether a player has marks under this id, or a wait from before their deletion.
func (t *term) marked(player string) bool {
	return locked(t.c, func(s *lobby.State) bool { return s.IsMarked(player) })
}

// takeReports learns from a node what has become of the players of its matches. It returns once that is committed.
func (t *term) takeReports(_ context.Context, reports []lobby.Report) (out peers.Nothing, _ error) {
	var marks []lobby.Mark
	var marked []lobby.Report
	t.withState(func(m *lobby.Matcher, s *lobby.State) {
		for _, r := range reports {
			if list := m.Report(t.now(), s, r); list != nil {
				marks, marked = append(marks, list...), append(marked, r)
			}
		}
	})
	for list := range slices.Chunk(marks, perCommand) {
		if err := t.commitMarks(lobby.Command{Marks: list}); err != nil {
			return out, err
		}
	}
	var again []*lobby.Ticket // of players who were quicker than the report
	for _, r := range marked {
		for player := range r.Players {
			for _, id := range t.c.ids(player) {
				if x := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.WaitingIn(id) }); x != nil {
					again = append(again, x)
				}
			}
		}
	}
	t.review(append(again, locked(t.c, func(s *lobby.State) []*lobby.Ticket { return s.WaitingAgain(marks) })...))
	return out, nil
}

// Pardon withdraws the offences of some players in a match, or with nil those of all, and so ends their waits. It is
// safe to repeat.
func (c *Controller) Pardon(ctx context.Context, match string, players []string) error {
	_, err := ask(ctx, c, pardonMethod, lobby.Pardon{Match: match, Players: players})
	return err
}

func (t *term) pardon(_ context.Context, p lobby.Pardon) (out peers.Nothing, _ error) {
	marks := locked(t.c, func(s *lobby.State) []lobby.Mark { return s.Pardons(p) })
	if marks == nil {
		return out, nil
	}
	for list := range slices.Chunk(marks, perCommand) {
		if err := t.commitMarks(lobby.Command{Marks: list}); err != nil {
			return out, err
		}
	}
	var delayed []*lobby.Ticket
	t.match(func(m *lobby.Matcher) { delayed = m.DelayedTickets() })
	t.review(delayed)
	return out, nil
}

// commitMarks commits a command with new marks, and counts them.
func (t *term) commitMarks(cmd lobby.Command) error {
	if _, err := t.commit(cmd); err != nil {
		return err
	}
	t.c.count(func(k *vocab.TicketCounters) {
		for _, x := range cmd.Marks {
			switch x.Kind {
			case lobby.Offence:
				k.Offences++
			case lobby.KeptPlace:
				k.KeptPlaces++
			}
		}
	})
	return nil
}

// review gives waiting tickets the delay and the credit that follow from the marks of their players.
func (t *term) review(tickets []*lobby.Ticket) {
	rules := t.rules.Load()
	for part := range slices.Chunk(tickets, perCommand) {
		players := make([][][]string, len(part))
		if locked(t.c, (*lobby.State).Marked) > 0 {
			for i, x := range part {
				for _, m := range x.Members {
					players[i] = append(players[i], t.c.ids(m.ID))
				}
			}
		}
		var used []lobby.Mark
		t.withState(func(m *lobby.Matcher, s *lobby.State) {
			for i, x := range part {
				if s.WaitingIn(x.Members[0].ID) == x {
					standing, list := s.Standing(x, players[i], rules.For(x.Queue).LeaverWait)
					m.SetStanding(x, standing)
					used = append(used, list...)
				}
			}
		})
		if used != nil {
			_, _ = t.commit(lobby.Command{Marks: used}) // else the next leader does
		}
	}
}
