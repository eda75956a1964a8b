package controller

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Poller is one player of a ticket. Every node serves PolledMethod, which takes a list of them and returns those
// who have polled it lately.
type Poller struct {
	Ticket string `json:"ticket"`
	Player string `json:"player"`
	Away   bool   `json:"away,omitempty"` // in the response: they have hung up, or their next poll is overdue
	// Excused is in the response too: they may be matched although they are away.
	Excused bool `json:"excused,omitempty"`
	// Resting is in the response too: they pause between two polls, as lobby.Spot.Rest has allowed.
	Resting bool `json:"resting,omitempty"`
	// Idle is in the response too: the time since their last poll on that node, or 0 during a poll.
	Idle time.Duration `json:"idle,omitempty"`
	// Source is in the response too: the network of their last poll on that node, or "" for loopback.
	Source string `json:"source,omitempty"`
	// Age is in the response too: how long the player is known to have existed.
	Age time.Duration `json:"age,omitempty"`
}

// Key is what a node notes in its locator.Index for the poller. No player's id has a space.
func (p Poller) Key() string { return p.Ticket + " " + p.Player }

// PollerOf is the reverse of Poller.Key.
func PollerOf(key string) Poller {
	ticket, player, _ := strings.Cut(key, " ")
	return Poller{Ticket: ticket, Player: player}
}

// polled asks a node about the pollers with some keys.
func (c *Controller) polled(ctx context.Context, node string, keys []string) ([]Poller, error) {
	list := make([]Poller, len(keys))
	for i, key := range keys {
		list[i] = PollerOf(key)
	}
	return peers.Call(ctx, c.peers, node, PolledMethod, list)
}

// attention interprets a response.
func (p Poller) attention() lobby.Attention {
	switch {
	case !p.Away && p.Resting:
		return lobby.Resting
	case !p.Away:
		return lobby.Polling
	case p.Excused:
		return lobby.Excused
	}
	return lobby.Missing
}

// UseBans sets what says whether a player is banned. It is called from any goroutine, and must not block. Call UseBans
// before Run.
func (c *Controller) UseBans(banned func(player string) bool) { c.banned = banned }

// UseAliases sets what returns a new list of a player's other ids, under the same rules as UseBans.
func (c *Controller) UseAliases(aliases func(player string) []string) { c.aliases = aliases }

// ids returns all ids of a player.
func (c *Controller) ids(player string) []string { return append(c.aliases(player), player) }

// rivals returns the tickets in which a player of x waits under another id, as after a sign-in: later ones, or x
// itself.
func (t *term) rivals(x *lobby.Ticket) (list []string) {
	for _, m := range x.Members {
		for _, id := range t.c.aliases(m.ID) {
			other := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.WaitingIn(id) })
			if other != nil && x.Polled && other.Seq >= x.Seq {
				list = append(list, other.ID)
			}
		}
	}
	return list
}

// attend checks the tickets that are due, and cancels the abandoned ones.
func (t *term) attend() {
	var due []*lobby.Ticket
	t.match(func(m *lobby.Matcher) { due = m.Unchecked(t.now()) })
	for part := range slices.Chunk(due, perCommand) {
		_, abandoned := t.rollCall(t.ctx, part)
		for _, id := range abandoned {
			_, _ = t.commit(lobby.Command{Cancel: id}) // else the next leader does
		}
	}
}

// rollCall finds the tickets with a player who is banned, waits twice, does not poll or has to wait as a leaver, and
// tells the matcher.
func (t *term) rollCall(ctx context.Context, tickets []*lobby.Ticket) (missing map[string]bool, abandoned []string) {
	t.review(tickets) // a sign-in may have changed whose marks count
	var asked []Poller
	var keys []string
	banned, rivals := map[string]bool{}, map[string][]string{}
	for _, x := range tickets {
		if list := t.rivals(x); list != nil {
			rivals[x.ID] = list
		}
		for _, m := range x.Members {
			if t.c.banned(m.ID) {
				banned[x.ID] = true
			} else if x.Polled {
				who := Poller{Ticket: x.ID, Player: m.ID}
				asked, keys = append(asked, who), append(keys, who.Key())
			}
		}
	}
	latest := map[Poller]Poller{} // a load balancer may send each poll to another node
	for part := range slices.Chunk(keys, 2*perCommand) {
		answers, _ := locator.Ask(ctx, t.c.locator, part, t.c.polled) // a silent node serves no polls either
		for _, p := range slices.Concat(answers...) {
			who := Poller{Ticket: p.Ticket, Player: p.Player}
			if old, ok := latest[who]; !ok || p.Idle < old.Idle || p.Idle == old.Idle && old.Away {
				latest[who] = p
			}
		}
	}
	missing = map[string]bool{}
	sources, ages := map[string]string{}, map[string]time.Duration{}
	attention := map[string]lobby.Attention{}
	for _, x := range tickets {
		attention[x.ID] = lobby.Polling
	}
	for _, p := range asked {
		sources[p.Ticket] = max(sources[p.Ticket], latest[p].Source) // of a party, always the same one
		answer, ok := latest[p]
		if age, seen := ages[p.Ticket]; !seen || answer.Age < age {
			ages[p.Ticket] = answer.Age
		}
		answer.Away = answer.Away || !ok
		attention[p.Ticket] = min(attention[p.Ticket], answer.attention())
		missing[p.Ticket] = attention[p.Ticket] == lobby.Missing
	}
	t.match(func(m *lobby.Matcher) {
		for _, x := range tickets {
			if m.Delayed(t.now(), x.ID) > 0 {
				missing[x.ID] = true
			}
			switch {
			case banned[x.ID]:
				missing[x.ID] = true
				m.Expire(x.ID, lobby.BannedReason)
			case slices.ContainsFunc(rivals[x.ID], func(id string) bool { return !m.Absent(id) }):
				missing[x.ID] = true
				m.Expire(x.ID, lobby.TwiceReason)
			case m.Attend(t.now(), x.ID, attention[x.ID], sources[x.ID], ages[x.ID]):
				abandoned = append(abandoned, x.ID)
			}
		}
	})
	return missing, abandoned
}

// complete returns the proposals whose players will all come, as far as is known, and dissolves the others.
func (t *term) complete(proposals []lobby.Proposal) []lobby.Proposal {
	var tickets []*lobby.Ticket
	for _, p := range proposals {
		tickets = append(tickets, p.Held...)
	}
	missing, _ := t.rollCall(t.ctx, tickets)
	return slices.DeleteFunc(proposals, func(p lobby.Proposal) bool {
		incomplete := slices.ContainsFunc(p.Tickets, func(id string) bool { return missing[id] })
		t.match(func(m *lobby.Matcher) {
			switch rests := m.Rests(&p); {
			case incomplete || rests && p.Match != "":
				m.Withdraw(&p)
			case rests: // the line waits for them at their turn
				m.Park(t.now(), &p, "")
			default:
				return
			}
			incomplete = true
		})
		return incomplete
	})
}

// awaitedRequest asks for the tickets of a queue whose matches keep a seat for one of some players, who has not
// come yet.
type awaitedRequest struct {
	Queue string   `json:"queue"`
	IDs   []string `json:"ids"`
	Match string   `json:"match,omitempty"` // the only one that counts; default: all
}

// Awaited returns those tickets: of one match, or with "" of all.
func (c *Controller) Awaited(ctx context.Context, queue, match string, ids []string) []string {
	answers, _ := locator.Ask(ctx, c.locator, ids, func(ctx context.Context, node string, _ []string) ([]string, error) {
		return peers.Call(ctx, c.peers, node, awaitedMethod, awaitedRequest{queue, ids, match})
	})
	return slices.Concat(answers...)
}

func (c *Controller) handleAwaited(_ context.Context, _ string, in awaitedRequest) (tickets []string, _ error) {
	ids := slices.Sorted(slices.Values(in.IDs))
	for _, m := range c.host.Involving(ids) {
		if m.Labels[QueueLabel] != in.Queue || in.Match != "" && in.Match != m.ID() {
			continue
		}
		i := m.Info()
		pending, _ := m.Reservations(i)
		for _, r := range pending {
			if _, asked := slices.BinarySearch(ids, r.Player); asked && i.Outcome == 0 && r.Ticket != "" {
				tickets = append(tickets, r.Ticket)
			}
		}
	}
	return tickets, nil
}
