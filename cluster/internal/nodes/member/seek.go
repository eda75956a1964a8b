package member

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	bootEvery    = 500 * time.Millisecond // until a node answered
	rejoinEvery  = 2 * time.Second
	resolveEvery = 15 * time.Second
	rememberFor  = 24 * time.Hour // addresses where nodes were seen
	maxSeen      = 1024           // of them; the oldest go
	atOnce       = 3              // addresses tried in one go while starting
)

// rejoiner remembers where other nodes are or were. It is pure and has one owner.
type rejoiner struct {
	self  string               // own address
	seeds []string             // what Join resolves to now, without self
	seen  map[string]time.Time // when an address was last that of a living node
	met   map[string]bool      // seeds at which there ever was one
}

// look learns from a view.
func (s *rejoiner) look(now time.Time, v View) {
	for i := range v.Nodes {
		switch n := &v.Nodes[i]; {
		case n.Addr == s.self:
		case n.State == Alive:
			s.seen[n.Addr] = now
		case n.State == Left && s.seen[n.Addr].Before(n.Since):
			delete(s.seen, n.Addr) // it will not come back, and no other node was seen there since
		}
	}
	for _, a := range s.seeds {
		if !s.seen[a].IsZero() {
			s.met[a] = true
		}
	}
	maps.DeleteFunc(s.met, func(a string, _ bool) bool { return !slices.Contains(s.seeds, a) })
	maps.DeleteFunc(s.seen, func(_ string, at time.Time) bool { return now.Sub(at) > rememberFor })
	for len(s.seen) > maxSeen {
		oldest := ""
		for a, at := range s.seen {
			if oldest == "" || at.Before(s.seen[oldest]) {
				oldest = a
			}
		}
		delete(s.seen, oldest)
	}
}

// unmet are the seeds at which no living node was seen yet.
func (s *rejoiner) unmet() *unmet {
	u := &unmet{seeds: len(s.seeds)}
	for _, a := range s.seeds {
		if !s.met[a] {
			u.addrs = append(u.addrs, a)
		}
	}
	return u
}

// unmet is what [Members.Newcomer] goes by.
type unmet struct {
	seeds int
	addrs []string
}

// Newcomer reports whether this node has not met more than half of the nodes that Config.Join names, itself included: what it sees may be a few others
// that are as new, beside a cluster that none of them has found. One of two that begins alone is none: it was told to.
func (m *Members) Newcomer() bool {
	u := m.unmet.Load()
	return u != nil && u.most(m.View())
}

// most is [Members.Newcomer] by a view.
func (u *unmet) most(v View) bool {
	count := len(u.addrs)
	for _, n := range v.Nodes {
		if n.State == Alive && slices.Contains(u.addrs, n.Addr) {
			count--
		}
	}
	return 2*count > u.seeds+1 || 2*count == u.seeds+1 && u.seeds > 1
}

// lost returns the addresses at which no living node is known: of a split's other half, or of what is gone.
func (s *rejoiner) lost(v View) []string {
	lost := map[string]bool{}
	for _, a := range s.seeds {
		lost[a] = true
	}
	for a := range s.seen {
		lost[a] = true
	}
	for i := range v.Nodes {
		if v.Nodes[i].State == Alive {
			delete(lost, v.Nodes[i].Addr)
		}
	}
	return slices.Sorted(maps.Keys(lost))
}

// second returns the addresses to ask once more a second after the first answer: when many nodes start at once, the first answer
// came before most of them were known, and the next regular exchange is 10 s away. So it is where unknownNodes are heard of.
func (s *rejoiner) second(v View) []string {
	var pick []string
	for _, i := range rand.Perm(len(v.Nodes)) {
		if n := &v.Nodes[i]; n.State == Alive && n.Addr != s.self && len(pick) < 2 {
			pick = append(pick, n.Addr)
		}
	}
	if len(s.seeds) > 0 {
		pick = append(pick, s.seeds[rand.IntN(len(s.seeds))])
	}
	return pick
}

// seek is the goroutine that looks for the cluster, at the start and ever after: split halves hold each other for dead
// and never find together by themselves.
func (m *Members) seek() {
	defer m.wg.Done()
	s := &rejoiner{self: m.addr, seen: map[string]time.Time{}, met: map[string]bool{}}
	var resolved, secondAt time.Time
	for {
		now := time.Now()
		if resolved.IsZero() || now.Sub(resolved) >= resolveEvery || (len(s.seeds) == 0 && !m.joined.Load()) {
			resolved = now
			m.resolve(s)
		}
		v := m.View()
		s.look(now, v)
		m.unmet.Store(s.unmet())
		lost := s.lost(v)
		switch {
		case m.left.Load():
			secondAt = time.Time{} // else pause would not wait for it
		case !secondAt.IsZero() && !now.Before(secondAt):
			secondAt = time.Time{}
			m.join(s.second(v))
		case !m.joined.Load():
			rand.Shuffle(len(lost), func(i, k int) { lost[i], lost[k] = lost[k], lost[i] })
			if m.join(lost[:min(len(lost), atOnce)]) {
				secondAt = time.Now().Add(time.Second + rand.N(time.Second))
			}
		case m.strange.CompareAndSwap(true, false):
			m.join(s.second(v))
		case len(lost) > 0:
			m.join([]string{lost[rand.IntN(len(lost))]})
		}
		if !m.pause(secondAt) {
			return
		}
	}
}

// pause waits until there is something to do, and reports false when closing.
func (m *Members) pause(second time.Time) bool {
	d := rejoinEvery*3/4 + rand.N(rejoinEvery/2) // spread, so that nodes do not act in step
	if !m.joined.Load() {
		d = bootEvery/2 + rand.N(bootEvery)
	}
	if !second.IsZero() {
		d = max(0, min(d, time.Until(second)))
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-m.ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// join exchanges states with the nodes at some addresses, and reports whether one answered. It takes up to a few
// seconds for each that is silent.
func (m *Members) join(addrs []string) bool {
	any := false
	for _, a := range addrs {
		if m.ctx.Err() != nil {
			return any
		}
		// memberlist wants a name, which for a stream is only for its log. The address is an IP address: of a name it
		// would ask name servers in a way of its own.
		if _, err := m.list.Join([]string{"seed/" + a}); err != nil {
			m.count.joinErrors.Add(1)
			m.log.Debug("cannot join seed node", "addr", a, "err", err)
			m.note(a, err)
			continue
		}
		m.count.joins.Add(1)
		m.joined.Store(true)
		any = true
	}
	return any
}

// errNoAddress is what is wrong with a name that resolves to nothing.
var errNoAddress = errors.New("the name resolves to no address")

// note keeps why an address to join did not help, for Trouble.
func (m *Members) note(addr string, err error) {
	text := err.Error()
	if i := strings.LastIndex(text, "dial tcp"); i >= 0 { // memberlist says much before
		text = text[i:]
	}
	text = strings.TrimPrefix(text, "1 error occurred:\n\t* failed to join "+addr+": ")
	// A node that closes the connection with our bytes unread resets it. memberlist keeps only the text of errors.
	refusals := []string{"EOF", "decrypt", "connection reset", "broken pipe"}
	if errors.Is(err, io.EOF) ||
		slices.ContainsFunc(refusals, func(s string) bool { return strings.Contains(text, s) }) {
		text = "connection closed by the peer: its secret file or cluster name may differ"
	}
	text = addr + ": " + strings.TrimSpace(text)
	m.trouble.Store(&text)
}

// Trouble says why the last node that was asked to join has not answered; "" if none was asked in vain.
func (m *Members) Trouble() string {
	if t := m.trouble.Load(); t != nil {
		return *t
	}
	return ""
}

// Settle ends the wait for others: from now on [Members.Joined] is true though no node has answered. They are looked for all the same.
func (m *Members) Settle() { m.joined.Store(true) }

// resolve looks the names of Config.Join up. What does not resolve now keeps its addresses of before only if all fail.
func (m *Members) resolve(s *rejoiner) {
	found, failed := map[string]bool{}, 0
	for _, a := range m.cfg.Join {
		host, port, err := splitAddr(a)
		if err != nil {
			continue // was validated
		}
		ips, err := []string{host}, error(nil)
		if net.ParseIP(host) == nil {
			ctx, cancel := context.WithTimeout(m.ctx, resolveTimeout)
			ips, err = m.cfg.Resolve(ctx, host)
			cancel()
		}
		if err != nil || len(ips) == 0 {
			failed++
			m.count.resolveErrors.Add(1)
			m.log.Debug("cannot resolve seed node", "addr", a, "err", err)
			m.note(a, cmp.Or(err, errNoAddress))
		}
		for _, ip := range ips {
			if net.ParseIP(ip) != nil {
				found[net.JoinHostPort(net.ParseIP(ip).String(), strconv.Itoa(port))] = true
			}
		}
	}
	delete(found, s.self)
	if len(found) > 0 || failed == 0 {
		s.seeds = slices.Sorted(maps.Keys(found))
	}
	if len(s.seeds) == 0 && failed == 0 {
		m.joined.Store(true) // no node to ask
	}
}
