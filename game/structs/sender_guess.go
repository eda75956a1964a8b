//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// Only matches without behavior.NamedSenders need this file. They guess who has paid for a grant by comparing saves,
// and their standbys and recordings must guess alike, so no result here may change.

func (m *match) guessesSenders() bool { return !m.has(behavior.NamedSenders) }

// sendGuessing sends a grant, which has its From already if it is named or from a command.
func (m *match) sendGuessing(g game.Grant, refund, named bool) {
	t := &m.tick
	keepsLedger := m.rules.Def.Saves && m.has(behavior.GrantPayments) && m.recorder() != nil
	switch {
	case named:
		if i := slices.IndexFunc(t.Players, func(p game.Player) bool { return p.ID == g.From }); i >= 0 {
			m.noteNamed(t.Players[i].Number)
		}
	case t.sender != 0:
		m.noteNamed(t.sender)
		if keepsLedger {
			m.sendCommanded(g, refund)
			return
		}
	case !m.rules.Def.Saves || m.saves.blameless == nil: // the last is a migration
	case keepsLedger:
		m.sendUnnamed(g, refund)
		return
	default:
		m.setPayer(&g)
	}
	m.noteSent(g)
	m.sendGrant(g, refund)
}

// maxPayerChecks bounds the saves that one tick compares. Its further grants are judged together at its end, and have
// no sender before journal.Format8.
const maxPayerChecks = 1 << 15

// payments is valid for one Step.
type payments struct {
	// balances has saves as of the last change that is accounted for, as JSON or as the image of a live save. For all
	// other players, the stored save is that.
	balances map[uint32][]byte
	named    []uint32 // the senders that the running handler has named
	checks   int

	ledger
	guesses
}

func (p *payments) setBalance(player uint32, save []byte) {
	if p.balances == nil {
		p.balances = map[uint32][]byte{}
	}
	p.balances[player] = save
}

// noteBalance precedes a change of a stored save.
func (m *match) noteBalance(player uint32) {
	if _, known := m.saves.balances[player]; !known && m.guessesSenders() {
		m.saves.setBalance(player, m.tick.Tick.Saved(player))
	}
}

// settleBalance accounts for the changes of a player's save so far.
func (m *match) settleBalance(player uint32) {
	delete(m.saves.balances, player)
	if live := m.loadedSave(player); live != nil {
		m.saves.scratch = Save(m.saves.scratch[:0], live)
		if !m.saves.isStored(player, m.saves.scratch) {
			m.saves.setBalance(player, bytes.Clone(m.saves.scratch))
		}
	}
}

// saveChange has two elements of payments.balances, which may still be equal as values.
type saveChange struct {
	player        uint32
	before, after []byte
}

// takeChange returns the change of a player's save that is not accounted for, if any, and accounts for it.
func (m *match) takeChange(player uint32) (saveChange, bool) {
	before, known := m.saves.balances[player]
	m.settleBalance(player)
	after, changed := m.saves.balances[player]
	if known == changed && bytes.Equal(before, after) {
		return saveChange{}, false
	}
	if !known {
		before = m.tick.Tick.Saved(player)
	}
	if !changed {
		after = m.tick.Tick.Saved(player)
	}
	return saveChange{player, before, after}, true
}

// mayCompareSaves counts a comparison of all saves, and reports whether the tick can afford it.
func (m *match) mayCompareSaves() bool {
	m.saves.checks += len(m.seats)
	return m.saves.checks <= maxPayerChecks
}

// settleEvent follows the handler of a player's event, whose changes of their save make them no sender of later grants.
func (m *match) settleEvent(e *game.Event) {
	switch {
	case !m.guessesSenders():
	case !m.has(behavior.GrantPayments) || e.Kind == game.EventJoin:
		m.settleBalance(e.Player)
	default:
		m.noteSpent(e.Player)
	}
}

// noteSpent accounts for the changes of a save, on which a grant without a sender still depends.
func (m *match) noteSpent(player uint32) {
	if c, ok := m.takeChange(player); ok {
		m.saves.spent = append(m.saves.spent, c)
	}
}

// noteNamed keeps what a sender pays in the running handler from counting for other grants.
func (m *match) noteNamed(player uint32) {
	if s := &m.saves; m.has(behavior.GrantPayments) && player != 0 && !slices.Contains(s.named, player) {
		s.named = append(s.named, player)
	}
}

// closePayments follows a handler.
func (m *match) closePayments() {
	s := &m.saves
	s.payer = ""
	if len(s.unpaid) > 0 {
		m.chargeGrants(m.findPayer())
	}
	if len(s.unnamed) > 0 && m.mayCompareSaves() { // or else at the end of the Step
		m.nameSenders()
	}
	for _, player := range s.named {
		m.noteSpent(player)
	}
	s.named = nil
}

// Before journal.Format8, the sender of a grant outside a command is the one player whose save has lost something since
// the tick's last grant, or else does so in the rest of the handler.

// guesses is valid for one Step.
type guesses struct {
	unpaid []game.Grant // of the running handler
	payer  string       // of its last grant, who also pays for the next unless somebody else does
}

// hasPaid reports whether a player's save has lost something that is not accounted for, and accounts for it.
func (m *match) hasPaid(player uint32) bool {
	c, ok := m.takeChange(player)
	return ok && shrinks(m.balance(c.before), m.balance(c.after))
}

// findPayer returns the ID of the player who has paid, or "". Of several, only the one whose event is running counts.
func (m *match) findPayer() string {
	if !m.mayCompareSaves() {
		return ""
	}
	var payer, count uint32
	for _, s := range m.seats {
		if m.hasPaid(s.Number) {
			if count++; payer == 0 || s.Number == m.running.Player {
				payer = s.Number
			}
		}
	}
	if count == 0 || count > 1 && payer != m.running.Player || !m.amended(behavior.GuessedSenders) {
		return ""
	}
	return m.tick.presentOrLeaving(payer).ID
}

// chargeGrants sets the From of the running handler's grants that have none, and reports whether there were any.
func (m *match) chargeGrants(payer string) bool {
	unpaid := m.saves.unpaid
	m.saves.unpaid = nil
	if tracker := m.recorder(); tracker != nil && payer != "" {
		for _, g := range unpaid {
			sent := g.Call()
			g.From = payer
			tracker.Calls.ReplaceRequest(sent.Request, g.Call().Request)
		}
	}
	return len(unpaid) > 0
}

// setPayer sets the From of a grant that is about to be sent, or notes that the handler may yet take its value.
func (m *match) setPayer(g *game.Grant) {
	if payer := m.findPayer(); payer != "" && !m.chargeGrants(payer) {
		g.From, m.saves.payer = payer, payer
	} else if g.From = m.saves.payer; g.From == "" {
		m.saves.unpaid = append(m.saves.unpaid, *g)
	}
}

// From journal.Format8 on, that a save has changed makes nobody the sender. When the handler has returned, the first of
// these rules applies:
//
//  1. A save has lost what the grant is worth, so that a refund would undo that loss. Its player is the sender.
//  2. The handler runs for a player, and has taken something from their save. They are the sender.
//  3. There is no sender, and so no refund. The grant depends on the saves that may have paid; see closeLedger.
//
// With behavior.PartialPayments, rule 1 also fits the only save that has lost some of that worth, since an income may
// hide the rest. That is weaker evidence: it counts only for a grant that would otherwise reach rule 3, and the grant
// still depends on the other saves that may have paid.
//
// With behavior.SubstantialPayments, a loss of less than the whole worth fits rule 1 only if it is at least a third of
// the grant's largest amount; see sizeOf. Otherwise 1 gold of rent would earn the refund of 500.

// ledger has the grants that await those rules, and the losses around them. It is valid for one Step.
type ledger struct {
	unnamed []unnamedGrant
	debits  [][]*debit // those before each grant, and at last those after all
	worths  map[string]worth

	// For closeLedger.
	commanded []unnamedGrant // sent by commands, whose player is the sender
	unproven  []unnamedGrant // without a sender, or with one who has lost only a part of their worth
	losers    []*debit       // of handlers that have returned
	spent     []saveChange   // by commands, leaves and named senders
}

type unnamedGrant struct {
	game.Grant
	call    int // index into the host's calls, or with refused into deferred.Refused
	refused bool
	after   int  // index into ledger.debits of the first that follow it
	matched bool // a rule fits at least one player
}

// A debit is what a player's save has lost.
type debit struct {
	player uint32
	id     string
	whole  holdings
	loss   holdings // without what has paid for grants
}

// sendUnnamed sends a grant whose sender follows from the rest of the handler.
func (m *match) sendUnnamed(g game.Grant, refund bool) {
	s, pending := &m.saves, m.recorder().Calls
	x := unnamedGrant{Grant: g, call: pending.CallCount()}
	m.noteSent(g)
	m.sendGrant(g, refund)
	if pending.CallCount() == x.call {
		x.call, x.refused = len(m.deferred.Refused)-1, true
	}
	if m.mayCompareSaves() {
		m.collectDebits()
	}
	x.after = len(s.debits)
	s.unnamed = append(s.unnamed, x)
}

// sendCommanded sends a grant of a command, which may take its value from another player's save.
func (m *match) sendCommanded(g game.Grant, refund bool) {
	pending := m.recorder().Calls
	call := pending.CallCount()
	m.noteSent(g)
	m.sendGrant(g, refund)
	if pending.CallCount() > call && len(m.seats) > 1 && pending.SharesSaves() {
		m.saves.commanded = append(m.saves.commanded, unnamedGrant{Grant: g, call: call})
	}
}

func (m *match) collectDebits() {
	for _, player := range m.saves.named {
		m.noteSpent(player)
	}
	var changes []saveChange
	for _, s := range m.seats {
		if c, ok := m.takeChange(s.Number); ok {
			changes = append(changes, c)
		}
	}
	m.saves.debits = append(m.saves.debits, m.debitsOf(changes))
}

func (m *match) debitsOf(changes []saveChange) (list []*debit) {
	for _, c := range changes {
		if loss := holdingsOf(m.balance(c.before)).beyond(holdingsOf(m.balance(c.after))); len(loss) > 0 {
			list = append(list, &debit{player: c.player, id: m.tick.presentOrLeaving(c.player).ID,
				whole: loss, loss: loss})
		}
	}
	return list
}

// nameSenders applies rules 1 and 2 to the unnamed grants.
func (m *match) nameSenders() {
	s := &m.saves
	if len(s.unnamed) == 0 {
		return
	}
	m.collectDebits()
	fields, part := worth.paidBy, worth.partlyPaidBy
	if m.has(behavior.SubstantialPayments) {
		fields, part = worth.substantiallyPaidBy, worth.substantiallyPartlyPaidBy
	}
	m.matchWorths(fields)
	all := slices.Concat(s.debits...)
	own := slices.IndexFunc(all, m.isOfSubject)
	subjectPays := own >= 0 && (m.running.Player == m.subject || len(playersOf(all)) == 1) // a timer may serve anybody
	proven := make([]bool, len(s.unnamed))
	for i := range s.unnamed {
		g := &s.unnamed[i]
		if !g.matched && subjectPays {
			g.From, g.matched = all[own].id, true
		}
		proven[i] = g.From != ""
	}
	if m.has(behavior.PartialPayments) && !m.hasRivalPayers(part) {
		m.matchWorths(part)
	}
	for i, g := range s.unnamed {
		if g.From != "" {
			m.setSender(&g)
		}
		if !proven[i] && !g.refused {
			s.unproven = append(s.unproven, g)
		}
	}
	s.losers, s.unnamed, s.debits = append(s.losers, all...), nil, nil
}

// A payment returns the part of a save's loss that counts as paid for a worth.
type payment func(w worth, loss holdings) holdings

// matchWorths applies rule 1 to the grants that no rule has fitted yet.
func (m *match) matchWorths(paid payment) {
	s := &m.saves
	last := s.debits[len(s.debits)-1]
	paysLater := len(m.covering(&s.unnamed[len(s.unnamed)-1], last, paid)) > 0 // the handler sends, and then takes
	for _, later := range [...]bool{paysLater, !paysLater} {
		for i := range s.unnamed {
			m.matchWorth(&s.unnamed[i], later, paid)
		}
	}
}

// hasRivalPayers reports whether different saves have lost some of a worth before the first grant and after the last.
// Nothing then tells whether the handler takes first or sends first, as when it charges each player in turn.
func (m *match) hasRivalPayers(paid payment) bool {
	s := &m.saves
	before := m.covering(&s.unnamed[0], s.debits[0], paid)
	after := m.covering(&s.unnamed[len(s.unnamed)-1], s.debits[len(s.debits)-1], paid)
	return len(before) > 0 && len(after) > 0 && len(playersOf(append(before, after...))) > 1
}

// covering returns those of some debits that pay for a grant.
func (m *match) covering(g *unnamedGrant, debits []*debit, paid payment) (list []*debit) {
	for _, d := range debits {
		if len(paid(m.worthOf(g.Grant), d.loss)) > 0 {
			list = append(list, d)
		}
	}
	return list
}

// matchWorth is rule 1. It goes from the grant to the later debits, or to the earlier ones.
func (m *match) matchWorth(g *unnamedGrant, later bool, paid payment) {
	if g.matched {
		return
	}
	at, step := g.after-1, -1
	if later {
		at, step = g.after, 1
	}
	var list []*debit
	for ; at >= 0 && at < len(m.saves.debits) && len(list) == 0; at += step {
		list = m.covering(g, m.saves.debits[at], paid)
	}
	if i := slices.IndexFunc(list, m.isOfSubject); i >= 0 {
		list = list[i : i+1]
	}
	g.matched = len(list) > 0
	if len(list) != 1 {
		return
	}
	d := list[0]
	g.From, d.loss = d.id, d.loss.beyond(paid(m.worthOf(g.Grant), d.loss))
}

func (m *match) isOfSubject(d *debit) bool { return d.player == m.subject }

func playersOf(debits []*debit) (ids []string) {
	for _, d := range debits {
		ids = append(ids, d.id)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// setSender completes the call of a grant.
func (m *match) setSender(g *unnamedGrant) {
	if !g.refused {
		m.recorder().Calls.SetSender(g.call, g.Call().Request, nil)
		return
	}
	r := &m.deferred.Refused[g.call]
	c := r.call()
	c.Request = g.Call().Request
	*r = m.newRefusal(r.kind(), c, r.Reason)
}

// closeLedger ends a Step. It finds the saves that may have paid for a grant without being its sender's; see
// loop.Call.Payers. The grant fails if another match has one of them.
func (m *match) closeLedger() {
	s := &m.saves
	m.nameSenders()
	if len(s.unproven)+len(s.commanded) == 0 {
		return
	}
	spent := m.debitsOf(s.spent)
	known := len(s.spent)
	m.collectDebits()
	all := slices.Concat(s.losers, s.debits[0], spent, m.debitsOf(s.spent[known:]))
	if len(all) == 0 { // which saves finding out their worth
		s.commanded = nil
	}
	for _, g := range m.chargeSenders(s.commanded, spent) { // as in a trade, which takes from both sides
		others := slices.DeleteFunc(slices.Clone(all), func(d *debit) bool {
			return d.id == g.From || !g.rest.overlaps(d.loss)
		})
		if payers := playersOf(others); len(payers) > 0 {
			m.recorder().Calls.SetSender(g.call, g.Call().Request, payers)
		}
	}
	m.setPayers(s.unproven, all)
}

// unpaidGrant is a grant of a command, with the part of its worth that its sender's save has not lost.
type unpaidGrant struct {
	unnamedGrant
	rest worth
}

// chargeSenders uses up the losses of senders for their grants, first for those that go to other players.
func (m *match) chargeSenders(grants []unnamedGrant, spent []*debit) (unpaid []unpaidGrant) {
	for _, own := range [...]bool{false, true} {
		for _, g := range grants {
			if own != (g.To == g.From) {
				continue
			}
			rest := m.worthOf(g.Grant)
			for _, d := range spent {
				if d.id == g.From {
					paid := rest.paidBy(d.loss)
					rest, d.loss = rest.without(paid), d.loss.beyond(paid)
				}
			}
			if len(rest.gains)+len(rest.value) > 0 {
				unpaid = append(unpaid, unpaidGrant{g, rest})
			}
		}
	}
	return unpaid
}

// setPayers makes grants depend on the saves that have lost anything, except for bystanders. A bystander is not the
// recipient, has lost nothing of what the grant gives, and nothing that others have not lost too, as food to hunger.
func (m *match) setPayers(grants []unnamedGrant, debits []*debit) {
	losers, alone := playersOf(debits), soleLosers(debits)
	byValue := map[[2]string][]string{}
	for _, g := range grants {
		key := [2]string{g.Kind, string(g.Data)}
		payers, known := byValue[key]
		if !known && len(debits) > 0 {
			w := m.worthOf(g.Grant)
			payers = playersOf(slices.DeleteFunc(slices.Clone(debits), func(d *debit) bool {
				return !alone[d.player] && !w.overlaps(d.whole)
			}))
			byValue[key] = payers
		}
		_, lost := slices.BinarySearch(losers, g.To)
		if at, listed := slices.BinarySearch(payers, g.To); lost && !listed {
			payers = slices.Insert(slices.Clone(payers), at, g.To)
		}
		if at, listed := slices.BinarySearch(payers, g.From); listed {
			payers = slices.Concat(payers[:at], payers[at+1:])
		}
		m.recorder().Calls.SetSender(g.call, g.Call().Request, payers)
	}
}

// soleLosers returns the players who have lost from a field of their save from which nobody else has.
func soleLosers(debits []*debit) map[uint32]bool {
	byField := map[string]uint32{} // 0: several
	for _, d := range debits {
		for k := range d.whole {
			if player, seen := byField[k.field]; !seen {
				byField[k.field] = d.player
			} else if player != d.player {
				byField[k.field] = 0
			}
		}
	}
	alone := map[uint32]bool{}
	for _, player := range byField {
		alone[player] = player != 0
	}
	return alone
}

// holdings are the contents of a JSON value as amounts, so that two saves can be subtracted. The elements of a list are
// added up, since taking one out moves the others.
type holdings map[holding]float64

type holding struct {
	field string // the path of a member that is in no list
	part  string // the path within it, if it is a list. For a string or a bool, which counts as 1, "=" and that follow.
}

func holdingsOf(tree any) holdings {
	h := holdings{}
	h.add(holding{}, tree)
	return h
}

func (h holdings) add(at holding, tree any) {
	switch v := tree.(type) {
	case nil:
	case float64:
		h[at] += v
	case []any:
		h[holding{at.field, at.part + "#"}] += float64(len(v))
		for _, element := range v {
			h.add(holding{at.field, at.part + "[]"}, element)
		}
	case map[string]any:
		if len(v) == 0 { // an element of a set
			h[holding{at.field, at.part + "{}"}]++
		}
		for name, member := range v {
			if at.part == "" {
				h.add(holding{field: at.field + memberSeparator + name}, member)
			} else {
				h.add(holding{at.field, at.part + memberSeparator + name}, member)
			}
		}
	default:
		h[holding{at.field, fmt.Sprint(at.part, "=", v)}]++
	}
}

const memberSeparator = "\x00"

// beyond returns what h has more of than other.
func (h holdings) beyond(other holdings) holdings {
	more := holdings{}
	for _, keys := range [...]holdings{h, other} {
		for k := range keys {
			if h[k] > other[k] {
				more[k] = h[k] - other[k]
			}
		}
	}
	return more
}

// A worth says what a grant is in terms of a save.
type worth struct {
	// gains are what the game's Receive handler adds to a save: the first time, and the second, when a stack exists.
	gains []holdings
	// value is the grant's own, if there are no gains.
	value holdings
	// size takes further trials, so it is found on demand.
	size func() float64
}

const rounding = 1 - 1e-5 // of a float32

// paidBy returns the part of a save's loss that receiving the grant would put back. It is empty if there is none.
func (w worth) paidBy(loss holdings) holdings {
	paid := holdings{}
	for _, gain := range w.gains {
		short := map[string]bool{} // fields; the handler may also count the grant, or log it
		for k, amount := range gain {
			short[k.field] = short[k.field] || loss[k] < amount*rounding
		}
		for k, amount := range gain {
			if !short[k.field] {
				paid[k] = amount
			}
		}
		if len(paid) > 0 {
			return paid
		}
	}
	for own, amount := range w.value { // the same amount under the same name
		for k, lost := range loss {
			if lost == amount && k.endsWith(own) {
				paid[k] = amount
			}
		}
	}
	return paid
}

// partlyPaidBy is paidBy for a loss of any amount. A list that is merely shorter has lost something else.
func (w worth) partlyPaidBy(loss holdings) holdings {
	paid := holdings{}
	for _, gain := range w.gains {
		for k, amount := range gain {
			if loss[k] > 0 && !k.isLength() {
				paid[k] = min(amount, loss[k])
			}
		}
	}
	return paid
}

// without returns what is left of a worth after a result of paidBy.
func (w worth) without(paid holdings) worth {
	if len(paid) == 0 {
		return w
	}
	rest := worth{value: maps.Clone(w.value)}
	fields := map[string]bool{}
	for k, lost := range paid {
		fields[k.field] = true
		maps.DeleteFunc(rest.value, func(own holding, amount float64) bool { return lost == amount && k.endsWith(own) })
	}
	for _, gain := range w.gains {
		gain = maps.Clone(gain)
		maps.DeleteFunc(gain, func(k holding, _ float64) bool { return fields[k.field] })
		if len(gain) > 0 {
			rest.gains = append(rest.gains, gain)
		}
	}
	return rest
}

func (k holding) isLength() bool {
	return strings.HasSuffix(k.part, "#") && !strings.Contains(k.part, "=")
}

func (k holding) endsWith(end holding) bool {
	return strings.HasSuffix(k.field+k.part, end.field+end.part)
}

// overlaps reports whether a save has lost any amount of something that the grant gives.
func (w worth) overlaps(loss holdings) bool {
	for _, gain := range w.gains {
		for k := range gain {
			if loss[k] > 0 {
				return true
			}
		}
	}
	return len(w.paidBy(loss)) > 0
}

// worthOf returns the worth of a grant. It does not change the state.
func (m *match) worthOf(g game.Grant) worth {
	key := g.Kind + " " + string(g.Data)
	w, known := m.saves.worths[key]
	if known {
		return w
	}
	if w.gains = m.tryReceive(g, 0); len(w.gains) == 0 {
		var tree any
		_ = json.Unmarshal(g.Data, &tree) // Tick.grant has encoded it
		w.value = holdingsOf(tree)
	}
	w.size = sync.OnceValue(func() float64 { return m.sizeOf(g, w) })
	if m.saves.worths == nil {
		m.saves.worths = map[string]worth{}
	}
	m.saves.worths[key] = w
	return w
}

// tryReceive returns worth.gains for a new player in a scratch match. That does without Rules.Start, which may take
// many ticks' time. The trial is so many days from now, each of which counts as 65,536 ticks.
func (m *match) tryReceive(g game.Grant, days uint32) (gains []holdings) {
	h := m.handler(onGrant, g.Kind)
	if h == nil {
		return nil
	}
	defer func() { _ = recover() }() // then there are no further gains
	scratch, p, host := m.blankMatch(m.setup), game.Player{Number: 1, ID: g.To}, &trialHost{}
	makeMaps(reflect.ValueOf(scratch.typed))
	t := game.Tick{N: m.tick.N, Rand: game.NewRand(1), Players: []game.Player{p}, Clock: m.tick.Clock, Host: host}
	t.N, t.Clock.Tick = t.N+days<<16, t.Clock.Tick+days<<16
	t.Clock.Time += game.Time(days) * 24 * 3600 * game.Second
	scratch.newcomer(t, p)
	scratch.tick.Tick, scratch.seats, scratch.saves.joining = &t, []seat{{Number: p.Number}}, 0
	held := func() holdings {
		_ = scratch.writeLiveSave(p.Number) // else nothing is gained
		return holdingsOf(scratch.balance(host.save))
	}
	for before := held(); len(gains) < 2; {
		_, err := h.run(scratch.state, &scratch.tick, p.Number, g.Data)
		after := held()
		gain := after.beyond(before)
		if err != nil || len(gain) == 0 {
			break
		}
		gains, before = append(gains, gain), after
	}
	return gains
}

// trialHost is a scratchHost that keeps the save of its one player.
type trialHost struct {
	scratchHost
	save []byte
}

func (h *trialHost) Saved(uint32) []byte        { return slices.Clone(h.save) }
func (h *trialHost) Save(_ uint32, data []byte) { h.save = slices.Clone(data) }

// yearAhead is a number of days after which any time differs, but not the weekday.
const yearAhead = 53 * 7

// sizeOf returns the largest of the amounts that each receipt of a grant adds, or else of its own numbers.
func (m *match) sizeOf(g game.Grant, w worth) float64 {
	if len(w.gains) == 0 {
		parts := maps.Clone(w.value)
		maps.DeleteFunc(parts, func(k holding, _ float64) bool { return k.isBlank() })
		return parts.largest()
	}
	later, each := m.tryReceive(g, yearAhead), holdings{}
	for k, amount := range w.gains[0] {
		if len(later) == 0 || later[0][k] == amount { // a time is no amount, even in a log
			each[k] = min(amount, w.gains[len(w.gains)-1][k]) // nor is the id of a new stack
		}
	}
	return each.largest()
}

// isBlank reports whether a holding is an empty string or false.
func (k holding) isBlank() bool {
	_, value, found := strings.Cut(k.part, "=")
	return found && (value == "" || value == "false")
}

// largest returns the largest amount. The length of a list is none.
func (h holdings) largest() (most float64) {
	for k, amount := range h {
		if !k.isLength() {
			most = max(most, amount)
		}
	}
	return most
}

// substantiallyPaidBy is paidBy, unless the fields that are lost are too small a part of the grant.
func (w worth) substantiallyPaidBy(loss holdings) holdings {
	for _, gain := range w.gains {
		if paid := (worth{gains: []holdings{gain}}).paidBy(loss); w.isSubstantial(paid) {
			return paid
		}
	}
	if paid := (worth{value: w.value}).paidBy(loss); w.isSubstantial(paid) {
		return paid
	}
	return nil
}

// substantiallyPartlyPaidBy is partlyPaidBy, unless the loss is too small a part of the grant.
func (w worth) substantiallyPartlyPaidBy(loss holdings) holdings {
	if paid := w.partlyPaidBy(loss); w.isSubstantial(paid) {
		return paid
	}
	return nil
}

// isSubstantial reports whether a payment is at least a third of the grant's largest amount.
func (w worth) isSubstantial(paid holdings) bool {
	return len(paid) > 0 && 3*paid.largest() >= w.size()*rounding
}
