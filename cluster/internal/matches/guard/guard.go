package guard

import "slices"

// Role is what a node is for a match.
type Role uint8

const (
	RoleNone    Role = iota // not a member: a tombstone
	RoleLearner             // a candidate, with or without a copy
	RoleWitness
	RoleStandby
	RoleOwner
	RoleHeir // stalled: named owner, but its log does not reach the base, so it never starts (the standby is told)
)

// Guard is one node's part in the ownership of one match: a state machine that is told what happens, and the time, as etcd's raft is. Not safe
// for concurrent use: one goroutine owns it.
type Guard struct {
	allowance int64 // see SetAllowance
	patience  int64 // see SetPatience

	cfg       Config
	violation violation // always zero outside of this package's tests

	list   List // the highest decided one that this node knows
	owning bool // has started; never true without being list.Owner
	over   bool // takes no more part
	ended  bool // since the match is over

	votes      // on the next list
	candidates // for a seat in it
	links      // to the other nodes
	transfer   // of the match's log
	schedule   // of what happens by itself

	rng  uint64
	said Record
	out  []Action
}

// birth makes the guard of the first owner, on the node where a match is created: epoch 1 is [Self], nothing logged. The actions say
// ActPublish and ActNeed, but not ActOwn: the match is being created already.
func birth(cfg Config, now int64) (*Guard, error) { return BirthAt(cfg, 1, now) }

// BirthAt is Birth for a match that continues from its only copy. epoch must be later than all that the match has had.
func BirthAt(cfg Config, epoch uint32, now int64) (*Guard, error) {
	g, err := newGuard(cfg)
	if err != nil {
		return nil, err
	}
	g.list = List{Epoch: epoch, Since: epoch, Owner: g.cfg.Self}
	g.term, g.owning, g.dirty = epoch, true, true
	g.settle(now)
	return g, nil
}

// Join makes the guard of a candidate, which an owner has enlisted. Receive the enlist message next; tomb is what Book.Tomb says.
func Join(cfg Config, tomb List) (*Guard, error) {
	g, err := newGuard(cfg)
	if err != nil {
		return nil, err
	}
	g.list, g.mute = tomb, true
	return g, nil
}

func newGuard(cfg Config) (*Guard, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	g := &Guard{cfg: cfg, rng: cfg.Seed | 1}
	g.wire()
	for i := range g.timers {
		g.timers[i] = never
	}
	return g, nil
}

// wire tells the parts what they belong to: each owns its fields, and goes through g to those of the others.
func (g *Guard) wire() {
	g.votes.g, g.candidates.g, g.links.g, g.transfer.g = g, g, g, g
}

// Actions drains what is to be done, in order; valid until the next call of another method.
func (g *Guard) Actions() []Action {
	out := g.out
	g.out = g.out[:0]
	return out
}

// Role is what this node is now.
func (g *Guard) Role() Role {
	switch seat := g.list.seat(g.cfg.Self); {
	case g.over:
		return RoleNone
	case seat == 0 && g.owning:
		return RoleOwner
	case seat == 0:
		return RoleHeir
	case seat == 1:
		return RoleStandby
	case seat == 2:
		return RoleWitness
	case g.learner:
		return RoleLearner
	}
	return RoleNone
}

// List is the highest decided list that this node knows: a hint about who owns the match.
func (g *Guard) List() List { return g.list }

// Heirs returns the other nodes of which one is the next owner, even if this one ends now. Only Offer and Move add to
// them. Owner; a query.
func (g *Guard) Heirs() (nodes []string) {
	l, v := &g.list, &g.vote
	for _, id := range [...]string{l.Standby, l.Witness, g.newS.id, g.newW.id, v.Owner, v.Standby, v.Witness} {
		if id != "" && id != g.cfg.Self && !slices.Contains(nodes, id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// Peers appends the nodes whose links matter now.
func (g *Guard) Peers(dst []string) []string {
	from := len(dst)
	add := func(id string) {
		if id != "" && id != g.cfg.Self && !slices.Contains(dst[from:], id) {
			dst = append(dst, id)
		}
	}
	if !g.over && (g.list.Has(g.cfg.Self) || g.learner) {
		add(g.list.Owner)
		add(g.list.Standby)
		add(g.list.Witness)
		add(g.newS.id)
		add(g.newW.id)
	}
	for _, n := range g.news {
		add(n.id)
	}
	return dst
}

// settle draws the conclusions after every input.
func (g *Guard) settle(now int64) {
	for range 4 { // a decision made alone may lead to the next
		e := g.list.Epoch
		g.tendCandidates(now)
		g.tendMove(now)
		g.releaseDue()
		g.suspectOwner(now)
		g.pursue(now)
		if g.list.Epoch == e {
			break
		}
	}
	g.seek(now)
	g.judge(now)
	g.publish()
	g.watch(now)
}

func (g *Guard) do(a Action) { g.out = append(g.out, a) }

func (g *Guard) send(to string, m Message) {
	if to == "" || to == g.cfg.Self {
		return
	}
	if m.Epoch == 0 {
		m.Epoch = g.list.Epoch
	}
	g.out = append(g.out, Action{Kind: ActSend, Peer: to, Message: m})
}

// sendMembers sends to the other members, except those that done has the bit of their seat for.
func (g *Guard) sendMembers(m Message, done uint8) {
	for i, id := range g.list.members() {
		if done>>i&1 == 0 {
			g.send(id, m)
		}
	}
}
