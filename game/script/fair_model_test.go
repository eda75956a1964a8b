package script

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// fairModel is what the manual promises of the fair. It has one purse for each player, wherever they are, and knows
// nothing of elements, leases or repeated ticks. The matches tell it in which order their handlers have run.
type fairModel struct {
	// In Go, a new struct that takes the place of another within one handler is the save. The server must report if
	// that is zero, and the old one was not.
	erases  bool
	erased  fairPurse
	reports int // that are due

	purses  map[string]*fairPurse
	heroes  [2]map[string]bool // by match and seated player: whether they have a hero
	piles   [2]int32
	mail    map[string]fairPurse // what grants have yet to bring, by recipient
	charges int32                // that the shop has made

	// A seat in a turn-based match keeps a copy of a save that is in the other one. Handlers may read that, but those
	// that change it must not happen.
	holder map[string]int
	copies map[string]fairPurse

	owed map[uint32]string // the lines of the orders that have yet to run, by their ids
	may  map[uint32]bool   // orders that have not run, and are allowed to
}

const startingGold = 10

func newFairModel(erases bool) *fairModel {
	return &fairModel{erases: erases, purses: map[string]*fairPurse{}, heroes: [2]map[string]bool{{}, {}},
		mail: map[string]fairPurse{}, owed: map[uint32]string{}, may: map[uint32]bool{},
		holder: map[string]int{}, copies: map[string]fairPurse{}}
}

// lend follows the lease of a player's save to a match.
func (m *fairModel) lend(who string, match int) {
	if m.holder[who] != match {
		m.holder[who], m.copies[who] = match, *m.purses[who]
	}
}

// order notes that a player has sent a line. refusable says that the server may refuse its command, because a save
// that it needs is in another match.
func (m *fairModel) order(id uint32, handler, words, line string, refusable bool) {
	has := func(verb string) bool { return slices.Contains(strings.Split(words, ", "), verb) }
	switch {
	case handler == "command" && (has("refuse") || has("throw") || has("spoil")): // it is undone
	case handler == "step" && has("throw"): // likewise, with the whole step
	case refusable:
		m.may[id] = true
	default: // a timer or an answer that throws waits for the fix, and the error of an answer is only a reply
		m.may[id], m.owed[id] = true, line
	}
}

// ran follows a handler of a match.
func (m *fairModel) ran(match int, e fairEntry) error {
	for _, id := range e.IDs {
		if id != 0 && !m.may[id] {
			return fmt.Errorf("%q has run twice, or was not undone", e.Words)
		}
		delete(m.may, id)
		delete(m.owed, id)
	}
	heroes := m.heroes[match]
	h := fairHandler{fairModel: m, match: match, rolls: e.Rolls, blank: map[string]bool{},
		made: map[string]fairPurse{}}
	before := maps.Clone(heroes)
	purses := m.purses
	m.purses = maps.Clone(purses)
	for who, holder := range m.holder {
		if holder != match {
			m.purses[who] = new(m.copies[who])
		}
	}
	for word := range strings.SplitSeq(e.Words, ", ") {
		if word == "refuse" {
			break
		}
		h.do(splitWord(word))
	}
	for who, was := range h.made {
		p := m.purses[who]
		if !m.erases || !before[who] {
			continue
		}
		if h.blank[who] {
			m.erased = fairPurse{m.erased.Gold + p.Gold, m.erased.Items + p.Items}
			*p = fairPurse{}
		}
		if *p == (fairPurse{}) && was != *p {
			m.reports++
		}
	}
	for who, holder := range m.holder {
		if holder == match {
			continue
		}
		if *m.purses[who] != m.copies[who] {
			return fmt.Errorf("%q has changed the save of %s, which is in the other match", e.Words, who)
		}
		m.purses[who] = purses[who]
	}
	if e.Pile != m.piles[match] {
		return fmt.Errorf("after %q, the pile has %d gold, want %d", e.Words, e.Pile, m.piles[match])
	}
	return nil
}

// fairHandler is the model during one handler.
type fairHandler struct {
	*fairModel
	match int
	rolls []int32
	made  map[string]fairPurse // the players for whom it has made a hero, with what they had then
	blank map[string]bool      // those of them whose hero it has given no purse
}

func (h *fairHandler) purse(who string) *fairPurse {
	if !h.heroes[h.match][who] || h.blank[who] {
		return nil
	}
	return h.purses[who]
}

func (h *fairHandler) take(p *fairPurse, gold int32) {
	if p != nil {
		p.Gold += gold
		h.piles[h.match] -= gold
	}
}

func (h *fairHandler) post(to string, gold, items int32) {
	h.mail[to] = fairPurse{h.mail[to].Gold + gold, h.mail[to].Items + items}
}

func (h *fairHandler) do(verb, who, other string) {
	heroes, p := h.heroes[h.match], h.purse(who)
	there, seated := heroes[who]
	_, made := h.made[who]
	switch old := there && !made; {
	case verb == "join":
		heroes[who] = true
		if h.purses[who] == nil {
			h.purses[who] = &fairPurse{Gold: startingGold}
		}
	case verb == "leave":
		delete(heroes, who)
	case verb == "receive":
		p.Gold, p.Items = p.Gold+h.rolls[0], p.Items+h.rolls[1]
		h.post(who, -h.rolls[0], -h.rolls[1])
	case verb == "earn":
		h.take(p, 5)
	case verb == "drop" && p != nil:
		h.take(p, -p.Gold)
	case verb == "roll", verb == "deal":
		h.take(p, h.rolls[0])
		h.rolls = h.rolls[1:]
	case verb == "pay" && p != nil && h.purse(other) != nil:
		p.Gold -= 2
		h.purse(other).Gold += 2
	case verb == "gift" && p != nil:
		p.Gold -= 3
		if !slices.Contains(fairPlayers, other) { // it goes back
			other = who
		}
		h.post(other, 3, 0)
	case verb == "item" && p != nil:
		p.Items++
	case verb == "item":
		h.post(who, 0, 1)
	case verb == "remove" && old:
		heroes[who] = false
	case verb == "create" && seated && !there, verb == "replace" && old:
		heroes[who] = true
		h.made[who], h.blank[who] = *h.purses[who], true
	case verb == "copy" && old:
		h.made[who] = *p
	}
}

// compare follows each tick.
func (m *fairModel) compare(stored map[string]fairPurse, reports int) error {
	for _, who := range slices.Sorted(maps.Keys(m.purses)) {
		if want := *m.purses[who]; stored[who] != want {
			return fmt.Errorf("the save of %s has %+v, want %+v", who, stored[who], want)
		}
	}
	if reports != m.reports {
		return fmt.Errorf("%d saves have been replaced by zero ones, and %d are reported", m.reports, reports)
	}
	return nil
}

// settled follows the end, when all bugs are fixed and everybody has had the time to get their grants.
func (m *fairModel) settled(stored map[string]fairPurse) error {
	if ids := slices.Sorted(maps.Keys(m.owed)); len(ids) > 0 {
		return fmt.Errorf("%q has never run", m.owed[ids[0]])
	}
	sum := fairPurse{m.erased.Gold + m.piles[0] + m.piles[1], m.erased.Items}
	for _, who := range fairPlayers {
		if m.mail[who] != (fairPurse{}) {
			return fmt.Errorf("%s is still owed %+v", who, m.mail[who])
		}
		sum = fairPurse{sum.Gold + stored[who].Gold, sum.Items + stored[who].Items}
	}
	if want := (fairPurse{startingGold * int32(len(fairPlayers)), m.charges}); sum != want {
		return fmt.Errorf("the sum of all gold and items is %+v, want %+v", sum, want)
	}
	return nil
}
