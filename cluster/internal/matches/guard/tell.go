package guard

import "slices"

// Receive takes a message of a peer, whose id the link has proven. m is not kept.
func (g *Guard) Receive(now int64, from string, m *Message) {
	if from == g.cfg.Self || m.Epoch == 0 {
		return
	}
	if m.Kind != KindRefuse && m.Kind != KindTold {
		g.forgive(from)
	}
	g.heard(from)
	if m.Epoch >= g.list.Epoch && !g.ended {
		g.answered(from)
	}
	switch {
	case g.over && g.wentOn(from, m) && m.Kind == KindEnlist:
		g.over, g.ended, g.news = false, false, g.news[:0]
		g.receive(now, from, m)
	case g.ended:
		g.receiveEnded(from, m)
	case g.over:
		g.refuse(from, m)
	default:
		g.receive(now, from, m)
	}
	g.settle(now)
}

func (g *Guard) receive(now int64, from string, m *Message) {
	switch m.Kind {
	case KindEnlist:
		g.onEnlist(now, from, m)
	case KindEnlisted:
		g.onEnlisted(now, from)
	case KindPrepare, KindPropose:
		g.onRequest(now, from, m)
	case KindPromise:
		g.onPromise(now, from, m)
	case KindVote:
		g.onVote(now, from, m)
	case KindNack:
		g.onNack(now, from, m)
	case KindDecided:
		g.hear(now, from, m.List)
		g.send(from, Message{Kind: KindTold})
	case KindAt:
		g.onAt(now, from, m)
	case KindJack:
		g.onAck(now, from, m)
	case KindProbe:
		if !g.stale(from, m) && g.owning && from == g.list.Witness {
			g.send(from, Message{Kind: KindAlive})
		}
	case KindAlive:
		g.onAlive(from, m)
	case KindDismiss:
		g.onDismiss(now, from, m)
	case KindEnded:
		g.onEnded(now, from, m)
	case KindRefuse:
		g.onRefuse(from)
	}
}

// hear takes a decided list from a peer.
func (g *Guard) hear(now int64, from string, l List) {
	switch {
	case !l.sound():
	case l.Epoch > g.list.Epoch:
		g.learn(now, l)
	case l.Epoch == g.list.Epoch && l != g.list && g.list.Epoch > 0:
		// Cannot be, unless a node continued by policy. Then the smaller owner id wins.
		if (g.cfg.Pair == Available || g.cfg.Last == Available) && l.Owner < g.list.Owner {
			g.unsafe = true
			g.learn(now, l)
		}
	case l.Epoch < g.list.Epoch:
		g.send(from, Message{Kind: KindDecided, List: g.list})
	case from == l.Owner && g.armed(timerAt):
		g.sendAt(now) // it had not known the epoch when it was asked first
	}
}

// stale answers a message of an older epoch with what was decided since.
func (g *Guard) stale(from string, m *Message) bool {
	if m.Epoch < g.list.Epoch {
		g.send(from, Message{Kind: KindDecided, List: g.list})
	}
	return m.Epoch != g.list.Epoch
}

// news is a node that has not answered to decided or ended yet.
type news struct {
	id    string
	epoch uint32 // told last
	until int64  // a node that is not a member and cannot be reached is given up then
}

// maxNews bounds who is still to be told: two lists and two candidates are eight.
const maxNews = 8

// spread starts telling these nodes of the current list, or of the end; it continues until each has answered.
func (ls *links) spread(now int64, to ...string) {
	for _, id := range to {
		if id == "" || id == ls.g.cfg.Self {
			continue
		}
		i := ls.unheard(id)
		if i < 0 {
			if len(ls.news) == maxNews {
				ls.news = slices.Delete(ls.news, 0, 1)
			}
			ls.news, ls.dirty = append(ls.news, news{id: id}), true
			i = len(ls.news) - 1
		}
		ls.news[i].until = now + ls.g.cfg.LostAfter
		if ls.news[i].epoch != ls.g.list.Epoch {
			ls.tellOne(i)
		}
	}
	ls.g.keep(timerTell, len(ls.news) > 0, now+ls.g.cfg.Retry)
}

// unheard is the place of id among those still to be told, -1 if it is not.
func (ls *links) unheard(id string) int {
	return slices.IndexFunc(ls.news, func(n news) bool { return n.id == id })
}

func (ls *links) tell(now int64) {
	ls.news = slices.DeleteFunc(ls.news, func(n news) bool {
		old := now >= n.until && ls.lost(n.id) && (ls.g.over || !ls.g.list.Has(n.id))
		ls.dirty = ls.dirty || old
		return old
	})
	for i := range ls.news {
		ls.tellOne(i)
	}
	ls.g.keep(timerTell, len(ls.news) > 0, now+ls.g.cfg.Retry)
}

func (ls *links) tellOne(i int) {
	n := &ls.news[i]
	n.epoch = ls.g.list.Epoch
	switch {
	case ls.lost(n.id): // Up will tell it
	case ls.g.ended:
		ls.g.send(n.id, Message{Kind: KindEnded})
	default:
		ls.g.send(n.id, Message{Kind: KindDecided, List: ls.g.list})
	}
}

func (ls *links) answered(id string) {
	if i := ls.unheard(id); i >= 0 {
		ls.news, ls.dirty = slices.Delete(ls.news, i, i+1), true
		if len(ls.news) == 0 {
			ls.g.stop(timerTell)
		}
	}
}

// onRefuse: the peer knows no such match. Whatever it was to do here, it will not do.
func (ls *links) onRefuse(from string) {
	ls.answered(from)
	if p := ls.peer(from); p != nil {
		p.state = linkRefused
	}
}

// forgive: a peer that speaks about the match knows it again.
func (ls *links) forgive(id string) {
	if p := ls.peer(id); p != nil && p.state == linkRefused {
		p.state = linkUnknown
	}
}
