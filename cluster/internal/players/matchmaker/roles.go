package matchmaker

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"
)

const (
	maxRoles     = 8
	maxRoleSeats = 127 // of one role in one team; see mix

	// A large party of flexible players could fill very many mixes. These bound the search for them.
	maxMixes    = 128
	maxMixSteps = 10_000
)

func checkRoles(roles map[string]int, teams shape) error {
	if len(roles) == 0 {
		return nil
	}
	names := slices.Sorted(maps.Keys(roles))
	if err := checkNames("roles", names, maxRoles, idFault); err != nil {
		return err
	}
	total := 0
	for _, name := range names {
		if n := roles[name]; n < 1 || n > maxRoleSeats {
			return wrong("roles."+name, "is %d, must be 1 to %d", n, maxRoleSeats)
		}
		total += roles[name]
	}
	if teams == nil {
		return wrong("roles", "requires size, the total number of players")
	}
	for _, n := range teams {
		if n != total {
			return wrong("roles", "add up to %d seats, but a team has %d", total, n)
		}
	}
	return nil
}

// mix is a number of seats for each role, one byte each. Mixes add and subtract like numbers. In a queue without roles
// every mix is 0.
type mix uint64

func oneSeat(role uint8) mix { return 1 << (8 * role) }

func (m mix) seats(role uint8) int { return int(uint8(m >> (8 * role))) }

// holds reports whether m has at least the seats of o. A byte that is too small borrows its own top bit.
func (m mix) holds(o mix) bool {
	const top = 0x8080808080808080
	return ((m|top)-o)&top == top
}

// firstRole returns the lowest role that has a seat, or maxRoles.
func (m mix) firstRole() uint8 { return uint8(bits.TrailingZeros64(uint64(m)) / 8) }

// roleSet has a bit for each role.
type roleSet uint8

func (s roleSet) has(role uint8) bool { return s>>role&1 != 0 }

func (m mix) roles() (set roleSet) {
	for role := range uint8(maxRoles) {
		if m.seats(role) > 0 {
			set |= 1 << role
		}
	}
	return set
}

// roleList is the roles that a player takes, the preferred one first.
type roleList struct {
	order [maxRoles]uint8
	n     uint8
	any   bool // they have no preference
}

func (l *roleList) all() []uint8 { return l.order[:l.n] }

// roleTable numbers the roles of a queue, those with the fewest seats first. The zero value has none.
type roleTable struct {
	names []string
	team  mix // the seats of a full team
}

func newRoleTable(roles map[string]int) roleTable {
	r := roleTable{names: slices.Sorted(maps.Keys(roles))}
	slices.SortStableFunc(r.names, func(a, b string) int { return cmp.Compare(roles[a], roles[b]) })
	r.team = r.mix(roles)
	return r
}

// mix leaves out the seats of unknown roles.
func (r *roleTable) mix(seats map[string]int) (m mix) {
	for role, name := range r.names {
		m += oneSeat(uint8(role)) * mix(min(max(seats[name], 0), maxRoleSeats))
	}
	return m
}

// take removes a seat of a named role from m, if there is one.
func (r *roleTable) take(m *mix, name string) {
	if role := slices.Index(r.names, name); role >= 0 && m.seats(uint8(role)) > 0 {
		*m -= oneSeat(uint8(role))
	}
}

func (r *roleTable) list(names []string) (l roleList, err error) {
	if len(names) == 0 {
		names, l.any = r.names, true
	}
	for _, name := range names {
		role := slices.Index(r.names, name)
		if role < 0 {
			return l, fmt.Errorf("there is no role %q; the queue has %s", name, listed(r.names))
		}
		l.order[l.n] = uint8(role)
		l.n++
	}
	return l, nil
}

func listed(names []string) string { return cmp.Or(strings.Join(names, ", "), "none") }

// resolve works out which seats of a team a ticket can fill.
func (r *roleTable) resolve(t *ticket) (err error) {
	t.mixes, t.roles = noRoles, 0
	for i := range t.players {
		m := &t.players[i]
		if m.roles, err = r.list(t.wish(i).roles); err != nil {
			return err
		}
	}
	if r.team == 0 {
		return nil
	}
	if t.mixes = mixesOf(t.players, r.team); len(t.mixes) == 0 {
		return fmt.Errorf("the roles of the party do not fit into one team, which has %s", r.text())
	}
	for _, m := range t.mixes {
		t.roles |= m.roles()
	}
	return nil
}

// noRoles is the mixes of every ticket in a queue without roles.
var noRoles = []mix{0}

func (r *roleTable) text() string {
	var parts []string
	for role, name := range r.names {
		parts = append(parts, fmt.Sprint(r.team.seats(uint8(role)), " ", name))
	}
	return listed(parts)
}

// mixesOf returns the different sets of seats that a party can fill in a team.
func mixesOf(players []member, team mix) (mixes []mix) {
	players = slices.Clone(players)
	slices.SortStableFunc(players, func(a, b member) int { return cmp.Compare(a.roles.n, b.roles.n) })
	seen := map[mix]bool{}
	var walk func(i int, m mix)
	walk = func(i int, m mix) {
		if i == len(players) {
			mixes = append(mixes, m)
			return
		}
		for _, role := range players[i].roles.all() {
			next := m + oneSeat(role)
			if team.holds(next) && !seen[next] && len(mixes) < maxMixes && len(seen) < maxMixSteps {
				seen[next] = true
				walk(i+1, next)
			}
		}
	}
	walk(0, 0)
	return mixes
}
