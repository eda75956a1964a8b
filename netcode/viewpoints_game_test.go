package netcode

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// masque is a game that changes at random. Each of its rows has one label, which says whose it is.
type masque struct {
	Guests  []guest  `show:"all"`
	Ghosts  []ghost  `show:"all,past"`
	Carts   []cart   `show:"near"`
	Trees   []tree   `show:"near"`
	Letters []letter `show:"own"`

	Follows [64]game.Viewpoint `round:"keep"` // by number
	Said    []rumor
	SaidAt  uint32
	Sight   bool // as in masqueOptions
}

type (
	labels struct {
		Label  string `show:"all"`
		Plan   string `show:"team"`
		Secret string `show:"own"`
	}
	guest struct {
		Number uint32 `show:"player"`
		X, Y   int32  `show:"all"`
		Of     labels `show:"all"`
	}
	ghost struct {
		ID     uint32  `show:"id"`
		Owner  uint32  `show:"owner"`
		Of     labels  `show:"all"`
		Traces []trace `show:"all"`
		SeenBy uint64
	}
	trace struct {
		Label  string `show:"all"`
		SeenBy uint64
	}
	cart struct {
		ID    uint32 `show:"id"`
		Owner uint32 `show:"owner"`
		X, Y  int32  `show:"linear"`
		Of    labels `show:"all"`
	}
	tree struct {
		ID    uint32 `show:"id"`
		X, Y  int32  `show:"all"`
		Label string `show:"all"`
	}
	letter struct {
		ID    uint32 `show:"id"`
		Owner uint32 `show:"owner"`
		Label string `show:"all"`
	}

	// Rumor is the message.
	Rumor string
	rumor struct {
		Text    Rumor
		To      game.Channel // of the last copy
		HeardBy []uint32
	}
)

const (
	masqueTicks = 91
	masqueReach = 150 // positions are multiples of 100, so the cells make no difference
)

// masqueOptions are the game's decisions.
type masqueOptions struct {
	Every                                       int
	TeamViews, Overview, Reveal, Chooses, Sight bool
}

func (o masqueOptions) rules() structs.Rules[masque] {
	r := structs.Rules[masque]{
		Def: game.Def{
			Name: "masque", Version: 1, Seats: 40, Every: o.Every, Pause: -1, Exact: true,
			Near: game.Interest{Cell: 8, Reach: masqueReach}, TeamViews: o.TeamViews, Overview: o.Overview,
			SightView: o.Sight,
		},
		Start: func(m *masque, _ game.Setup) error {
			m.Sight = o.Sight
			for i := range int32(70) { // enough for a block
				m.Trees = append(m.Trees, tree{uint32(70 - i), i % 7 * 100, 0, fmt.Sprint("tree ", i)})
			}
			return nil
		},
		Step:     (*masque).step,
		Messages: []any{Rumor("")},
		Handlers: []structs.Handler[masque]{
			structs.Sees(func(_ *masque, player uint32, g *ghost) bool { return g.SeenBy>>player&1 != 0 }),
			structs.Sees(func(_ *masque, player uint32, x *trace) bool { return x.SeenBy>>player&1 != 0 }),
		},
		Commands: []structs.Handler[masque]{
			structs.Request("who", func(_ *masque, _ *structs.Tick, player uint32, _ struct{}) (uint32, error) {
				return player, nil
			}).AllowSpectators().DuringPause(),
		},
	}
	if o.Overview && o.Reveal {
		r.Reveal = []any{masque{}, ghost{}, cart{}}
	}
	if o.Chooses {
		r.Viewpoint = func(m *masque, p game.Player, granted game.Viewpoint) game.Viewpoint {
			if v := m.Follows[p.Number]; v != (game.Viewpoint{}) {
				return v
			}
			return granted
		}
	}
	return r
}

func (m *masque) step(t *structs.Tick) {
	r := t.Rand
	upTo := func(n int) uint32 { return uint32(r.IntN(n + 1)) }
	somebody := func() uint32 { return t.Players[r.IntN(len(t.Players))].Number }
	name := func(what string) string { return fmt.Sprint(what, " ", t.NewID()) }
	label := func(s string) labels { return labels{s, s + " plan", s + " secret"} }
	m.Said, m.SaidAt = nil, t.N
	for range r.IntN(8) {
		switch x := int32(upTo(6)) * 100; r.IntN(10) {
		case 0:
			if p := t.Player(somebody()); !p.Spectator {
				m.Guests = slices.DeleteFunc(m.Guests, func(g guest) bool { return g.Number == p.Number })
				m.Guests = append(m.Guests, guest{p.Number, x, 0, label(name("guest"))})
			}
		case 1: // ids repeat, so keys collide
			s := name("ghost")
			traces := []trace{{s + " left", r.Uint64()}, {s + " right", r.Uint64()}}
			g := ghost{upTo(4), somebody(), label(s), traces, r.Uint64() & ^r.Uint64()}
			if m.Sight { // a player's own rows are merged with it by their ids
				g.ID = t.NewID()
			}
			m.Ghosts = insertAnywhere(r, m.Ghosts, g)
		case 2:
			m.Carts = insertAnywhere(r, m.Carts, cart{upTo(4), somebody(), x, 0, label(name("cart"))})
		case 3:
			m.Letters = insertAnywhere(r, m.Letters, letter{upTo(2), somebody(), name("letter")})
		case 4:
			t.SetTeam(somebody(), upTo(2))
		case 5:
			choices := []game.Viewpoint{{}, {}, {Player: somebody()}, {Player: upTo(9)}, {Team: upTo(2)},
				{Overview: true}, {Team: game.AnyTeam}, {Team: game.AnyTeam}}
			m.Follows[somebody()] = choices[r.IntN(len(choices))]
		case 6:
			m.say(t, name("rumor"), slices.Compact([]game.Channel{game.Own(somebody()), game.Own(somebody())})...)
		default:
			choices := []game.Channel{game.All, game.Team(upTo(2)), game.TeamView(upTo(2)), game.Overview,
				game.TeamView(game.AnyTeam)}
			m.say(t, name("rumor"), choices[r.IntN(len(choices))])
		}
	}
	if t.N >= masqueTicks {
		t.Finish(nil)
	} else if t.N == 50 {
		t.End(nil)
	}
}

// insertAnywhere keeps a list short.
func insertAnywhere[E any](r *game.Rand, list []E, e E) []E {
	return slices.Insert(list, r.IntN(len(list)+1), e)[:min(len(list)+1, 6)]
}

func (m *masque) say(t *structs.Tick, text string, channels ...game.Channel) {
	x := rumor{Text: Rumor(text)}
	for _, x.To = range channels {
		t.Send(x.To, x.Text)
		for _, p := range t.Players {
			if x.To == game.All || x.To == game.Own(p.Number) || x.To == game.Team(p.Team) {
				x.HeardBy = append(x.HeardBy, p.Number)
			}
		}
	}
	m.Said = append(m.Said, x)
}

// masqueTick is a model of what may be known of one tick. It follows the manual, and shares no code with the server.
type masqueTick struct {
	masque
	masqueOptions
	players map[uint32]game.Player
}

func (m *masqueTick) seated(n uint32) bool {
	return m.players[n].Number != 0 && !m.players[n].Spectator
}

// viewpoint returns that of a player or spectator.
func (m *masqueTick) viewpoint(n uint32, token game.Viewpoint) game.Viewpoint {
	p, exists := m.players[n], func(v game.Viewpoint) bool {
		return m.seated(v.Player) || v.Team != 0 && (v.Team != game.AnyTeam || m.masque.Sight) ||
			v.Overview && m.Overview
	}
	switch chosen := m.Follows[n]; {
	case m.Chooses && chosen.Player == n:
	case m.Chooses && exists(chosen):
		return chosen
	case exists(token):
		return token
	case p.Spectator && m.TeamViews:
		return game.Viewpoint{Team: p.Team}
	}
	return game.Viewpoint{}
}

// labels returns those that a viewpoint has, sorted. team is that of a spectator without a viewpoint, and self
// the player whose stream it is.
func (m *masqueTick) labels(v game.Viewpoint, team, self uint32) (list []string) {
	sight := v.Team == game.AnyTeam
	if sight {
		v = game.Viewpoint{Player: self}
	}
	if sight || v != (game.Viewpoint{}) {
		team = max(v.Team, m.players[v.Player].Team)
	}
	anybody := func(sees func(player uint32) bool) bool {
		for n, p := range m.players {
			if m.seated(n) && (sight || n == v.Player || v.Team != 0 && p.Team == v.Team) && sees(n) {
				return true
			}
		}
		return v.Overview
	}
	near := func(x int32) bool {
		return anybody(func(n uint32) bool {
			return slices.ContainsFunc(m.Guests, func(g guest) bool {
				return g.Number == n && max(g.X-x, x-g.X) <= masqueReach
			})
		})
	}
	add := func(label string, shown bool) {
		if shown {
			list = append(list, label)
		}
	}
	revealed := v.Overview && m.Reveal
	addAll := func(l labels, owner uint32, near, revealed bool) {
		add(l.Label, near)
		add(l.Secret, revealed || owner == v.Player)
		add(l.Plan, revealed || team == 0 && owner == v.Player ||
			near && team != 0 && m.seated(owner) && m.players[owner].Team == team)
	}
	for _, g := range m.Guests {
		addAll(g.Of, g.Number, true, false)
	}
	for _, g := range m.Ghosts {
		sees := func(n uint32) bool { return n == g.Owner || g.SeenBy>>n&1 != 0 }
		if sight && !(self != 0 && sees(self)) {
			add(g.Of.Label, anybody(sees))
		} else if anybody(sees) {
			addAll(g.Of, g.Owner, true, revealed)
		}
		for _, x := range g.Traces {
			add(x.Label, anybody(func(n uint32) bool { return sees(n) && x.SeenBy>>n&1 != 0 }))
		}
	}
	for _, c := range m.Carts {
		addAll(c.Of, c.Owner, near(c.X), revealed)
	}
	for _, x := range m.Trees {
		add(x.Label, near(x.X))
	}
	for _, l := range m.Letters {
		add(l.Label, revealed || l.Owner == v.Player)
	}
	slices.Sort(list)
	return list
}

func (x *rumor) heardAt(v game.Viewpoint) bool {
	if v.Player != 0 {
		return slices.Contains(x.HeardBy, v.Player)
	}
	if v.Team == game.AnyTeam {
		return x.To == game.All || x.To == game.Team(0) || x.To == game.TeamView(v.Team)
	}
	return x.To == game.All || x.To == game.Team(v.Team) || v.Team != 0 && x.To == game.TeamView(v.Team) ||
		v.Overview && x.To == game.Overview
}
