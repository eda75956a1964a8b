package guard

import "slices"

// Loss is the reason why a link was lost.
type Loss uint8

const (
	EOF     Loss = 1 + iota // the connection ended: most likely the process died, but the peer may only have given this node up
	Silence                 // nothing came for 300 ms
	Gone                    // exited: a dial to where the peer listened is refused: its process has ended
)

// linkState is what is known of the way to a peer.
type linkState uint8

const (
	linkUnknown linkState = iota
	linkUp
	linkEOF
	linkSilent
	linkGone    // its process has ended
	linkRefused // the peer does not know the match; stays until it is enlisted anew
)

type peer struct {
	id    string
	state linkState
}

// links are what is known of the ways to other nodes, and of what those know.
type links struct {
	g *Guard // static

	peers   []peer
	watched []string
	dirty   bool   // Peers may have changed
	suspect bool   // standby: the owner has been silent for long enough
	news    []news // nodes still to be told of the current list, or of the end
}

// Up says that there is a connection to peer. Also called after ActWatch for a peer whose link is up already.
func (g *Guard) Up(now int64, peer string) {
	returns := g.lost(peer)
	g.heard(peer)
	if g.list.Owner == peer && g.patron == peer && !g.over {
		g.sendAt(now) // what was on its way is lost
	}
	if g.list.Owner == peer && g.Role() == RoleWitness && returns {
		g.send(peer, Message{Kind: KindProbe}) // it may have been replaced meanwhile, and would never hear of it
	}
	if i := g.unheard(peer); i >= 0 {
		g.tellOne(i)
	}
	if g.prop.phase == preparing || g.prop.phase == proposing {
		g.retry(now)
	}
	g.settle(now)
}

// Down says that the connection to peer was lost, or could not be made. It may be said again with more that is known.
func (g *Guard) Down(now int64, peer string, why Loss) {
	if p := g.peer(peer); p != nil && p.state < linkGone {
		p.state = [...]linkState{EOF: linkEOF, Silence: linkSilent, Gone: linkGone}[why]
	}
	if g.request.from != "" && peer == g.list.Owner && why != Silence {
		g.grant(now)
	}
	g.settle(now)
}

// heard notes a sign of life.
func (ls *links) heard(id string) {
	p := ls.peer(id)
	if p == nil || p.state == linkRefused {
		return
	}
	p.state = linkUp
	if id == ls.g.list.Owner {
		ls.suspect = false
		ls.g.stop(timerSuspect)
	}
}

func (ls *links) peer(id string) *peer {
	for i := range ls.peers {
		if ls.peers[i].id == id {
			return &ls.peers[i]
		}
	}
	return nil
}

func (ls *links) link(id string) linkState {
	if p := ls.peer(id); p != nil {
		return p.state
	}
	return linkUnknown
}

func (ls *links) lost(id string) bool { return ls.link(id) >= linkEOF }

// gone: more than silent. Enough to ask for a vote, which decides.
func (ls *links) gone(id string) bool {
	l := ls.link(id)
	return l == linkEOF || l == linkGone || l == linkRefused
}

// noContact: silence from the very beginning is silence.
func (ls *links) noContact() {
	for i := range ls.peers {
		if ls.peers[i].state == linkUnknown {
			ls.peers[i].state = linkSilent
		}
	}
}

// suspectOwner runs the standby's patience with a silent owner.
func (ls *links) suspectOwner(now int64) {
	silent := ls.g.Role() == RoleStandby && ls.link(ls.g.list.Owner) == linkSilent
	ls.g.keep(timerSuspect, silent && !ls.suspect, now+ls.g.cfg.Suspect)
}

// watch notices that other links matter now.
func (ls *links) watch(now int64) {
	if ls.dirty {
		ls.dirty = false
		ls.rewatch()
	}
	unknown := slices.ContainsFunc(ls.peers, func(p peer) bool { return p.state == linkUnknown })
	ls.g.keep(timerContact, unknown, now+ls.g.cfg.Contact)
}

func (ls *links) rewatch() {
	var room [8]string
	ids := ls.g.Peers(room[:0])
	if slices.Equal(ids, ls.watched) {
		return
	}
	ls.watched = append(ls.watched[:0], ids...)
	ls.peers = slices.DeleteFunc(ls.peers, func(p peer) bool { return !slices.Contains(ids, p.id) })
	for _, id := range ids {
		if ls.peer(id) == nil {
			ls.peers = append(ls.peers, peer{id: id})
		}
	}
	ls.g.do(Action{Kind: ActWatch})
}
