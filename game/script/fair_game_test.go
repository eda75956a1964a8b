package script

import (
	"errors"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// The fair is the game of the search in fair_test.go, and testdata/fair has its twin. Each handler carries out a list
// of words, and emits a fairEntry.
//
// It keeps to the manual. A handler leaves the purse of a hero alone that it has made without one, since the stored
// save is about to replace that. It also keeps each hero that it has made, of which the server would never learn.

type (
	fairPurse struct{ Gold, Items int32 }
	fairOrder struct {
		ID    uint32 `json:"id"`
		Words string `json:"words"`
		Buyer string `json:"buyer"`
		At    uint32 `json:"at"`
	}
	fairSeat struct {
		Name   string
		Number uint32
	}
	// A fairEntry says that a handler has run.
	fairEntry struct {
		Words string
		IDs   []uint32 // of its orders
		Rolls []int32  // its random numbers, or the value of its grant
		Pile  int32    // afterwards
	}
)

var (
	fairGoods = structs.Grant[fairPurse]{Name: "goods"}
	fairShop  = structs.Service[fairOrder, bool]{Name: "shop"}
)

type fair[C any] struct {
	Heroes                 C
	Seats                  []fairSeat
	Pile                   int32 `show:"all"`
	InStep                 []fairOrder
	Storm, Spoiled, Mended bool
}

// fairHeroes keeps the heroes in a C. A nil purse stands for a new hero that does not name its save.
type fairHeroes[C any] struct {
	find         func(all *C, n uint32) *fairPurse
	add, replace func(all *C, n uint32, p *fairPurse)
	remove, move func(all *C, n uint32)

	// These may be nil.
	save   func(all *C, n uint32) *fairPurse // in place of find, for structs.PlayerSave
	forget func(all *C, n uint32)            // the player leaves
	rat    func(all *C)                      // adds or removes an element that belongs to nobody
}

func (m *fair[C]) number(name string) uint32 {
	if i := slices.IndexFunc(m.Seats, func(s fairSeat) bool { return s.Name == name }); i >= 0 {
		return m.Seats[i].Number
	}
	return 0
}

func (m *fair[C]) name(number uint32) string {
	return m.Seats[slices.IndexFunc(m.Seats, func(s fairSeat) bool { return s.Number == number })].Name
}

func (m *fair[C]) tell(t *structs.Tick, e fairEntry) {
	e.Pile = m.Pile
	data, _ := structs.Marshal(e) // plain data
	t.Tick.Emit("ran", data)
}

// splitWord takes one like "pay ann bob".
func splitWord(word string) (verb, who, other string) {
	verb, who, _ = strings.Cut(word, " ")
	who, other, _ = strings.Cut(who, " ")
	return verb, who, other
}

func (h fairHeroes[C]) act(m *fair[C], t *structs.Tick, words string, ids ...uint32) error {
	made, blank := map[uint32]bool{}, map[uint32]bool{}
	e := fairEntry{Words: words, IDs: ids}
	purseOf := func(n uint32) *fairPurse {
		if n == 0 || blank[n] {
			return nil
		}
		return h.find(&m.Heroes, n)
	}
	for word := range strings.SplitSeq(words, ", ") {
		verb, who, other := splitWord(word)
		n := m.number(who)
		purse, there := purseOf(n), n != 0 && h.find(&m.Heroes, n) != nil
		take := func(gold int32) {
			if purse != nil {
				purse.Gold, m.Pile = purse.Gold+gold, m.Pile-gold
			}
		}
		switch old := there && !made[n]; {
		case verb == "earn":
			take(5)
		case verb == "drop" && purse != nil:
			take(-purse.Gold)
		case verb == "roll":
			e.Rolls = append(e.Rolls, int32(t.Rand.Range(1, 3)))
			take(e.Rolls[len(e.Rolls)-1])
		case verb == "deal":
			cards := []int32{1, 2, 3}
			t.Shuffle(len(cards), func(i, j int) { cards[i], cards[j] = cards[j], cards[i] })
			e.Rolls = append(e.Rolls, cards[0])
			take(cards[0])
		case verb == "pay" && purse != nil && purseOf(m.number(other)) != nil:
			purse.Gold -= 2
			purseOf(m.number(other)).Gold += 2
		case verb == "gift" && purse != nil:
			purse.Gold -= 3
			fairGoods.SendFrom(t, who, other, fairPurse{Gold: 3})
		case verb == "order":
			fairShop.Call(t, fairOrder{Buyer: who})
		case verb == "item" && purse != nil:
			purse.Items++
		case verb == "item":
			fairGoods.SendFrom(t, "", who, fairPurse{Items: 1})
		case verb == "remove" && old:
			h.remove(&m.Heroes, n)
		case verb == "create" && n != 0 && !there:
			h.add(&m.Heroes, n, nil)
			made[n], blank[n] = true, true
		case verb == "replace" && old:
			h.replace(&m.Heroes, n, nil)
			made[n], blank[n] = true, true
		case verb == "copy" && old:
			h.replace(&m.Heroes, n, new(*purse))
			made[n] = true
		case verb == "move" && there:
			h.move(&m.Heroes, n)
		case verb == "rat" && h.rat != nil:
			h.rat(&m.Heroes)
		case verb == "storm":
			m.Storm = !m.Mended
		case verb == "spoil":
			m.Spoiled = true
		case verb == "mend":
			m.Mended, m.Storm = true, false
		case verb == "throw" && !m.Mended:
			panic("a bug")
		case verb == "refuse":
			m.tell(t, e)
			return errors.New("no")
		}
	}
	m.tell(t, e)
	return nil
}

// step draws a number for each player during a storm, so a join changes whether it fails.
func (h fairHeroes[C]) step(m *fair[C], t *structs.Tick) {
	for i := 0; m.Storm && i <= len(m.Seats); i++ {
		if t.Rand.Chance(1, 10) {
			panic("the storm")
		}
	}
	if m.Spoiled {
		panic("spoiled")
	}
	var words []string
	var ids []uint32
	for _, o := range m.InStep {
		if o.At == t.N || o.At < t.N && !strings.Contains(o.Words, "throw") {
			words, ids = append(words, o.Words), append(ids, o.ID)
		}
	}
	m.InStep = slices.DeleteFunc(m.InStep, func(o fairOrder) bool { return o.At <= t.N })
	if len(ids) > 0 {
		_ = h.act(m, t, strings.Join(words, ", "), ids...) // a script refuses nothing here
	}
}

// games returns the game with a name, and its turn-based variant.
func (h fairHeroes[C]) games(name string) []game.Def {
	type (
		state = fair[C]
		tick  = structs.Tick
	)
	if h.save == nil {
		h.save = h.find
	}
	rules := structs.Rules[state]{
		Def: game.Def{Name: name, Version: 1, Exact: true, Saves: true},
		Join: func(m *state, t *tick, p game.Player) {
			m.Seats = append(m.Seats, fairSeat{p.ID, p.Number})
			h.add(&m.Heroes, p.Number, &fairPurse{Gold: 10})
			m.tell(t, fairEntry{Words: "join " + p.ID})
		},
		Leave: func(m *state, t *tick, n uint32) {
			m.tell(t, fairEntry{Words: "leave " + m.name(n)})
			if h.find(&m.Heroes, n) != nil {
				h.remove(&m.Heroes, n)
			}
			if h.forget != nil {
				h.forget(&m.Heroes, n)
			}
			m.Seats = slices.DeleteFunc(m.Seats, func(s fairSeat) bool { return s.Number == n })
		},
		Step: h.step,
		Commands: []structs.Handler[state]{
			structs.Command("command", func(m *state, t *tick, _ uint32, o fairOrder) error {
				return h.act(m, t, o.Words, o.ID)
			}),
			structs.Command("timer", func(_ *state, t *tick, _ uint32, o fairOrder) error {
				t.After(0, o)
				return nil
			}),
			structs.Command("step", func(m *state, t *tick, _ uint32, o fairOrder) error {
				o.At = t.N + 1
				m.InStep = append(m.InStep, o)
				return nil
			}),
			structs.Await("buy", fairShop, func(m *state, _ *tick, n uint32, o fairOrder) (fairOrder, error) {
				o.Buyer = m.name(n)
				return o, nil
			}),
		},
		Handlers: []structs.Handler[state]{
			structs.PlayerSave(func(m *state, n uint32) *fairPurse { return h.save(&m.Heroes, n) }),
			structs.Timer(func(m *state, t *tick, o fairOrder) { _ = h.act(m, t, o.Words, o.ID) }),
			structs.Answer(fairShop, func(m *state, t *tick, o fairOrder, _ bool, _ error) error {
				return h.act(m, t, "item "+o.Buyer+", "+o.Words, o.ID)
			}),
			structs.Receive(fairGoods, func(m *state, t *tick, n uint32, goods fairPurse) error {
				purse := h.find(&m.Heroes, n)
				if purse == nil {
					return errors.New("no hero")
				}
				purse.Gold, purse.Items = purse.Gold+goods.Gold, purse.Items+goods.Items
				m.tell(t, fairEntry{Words: "receive " + m.name(n), Rolls: []int32{goods.Gold, goods.Items}})
				return nil
			}),
		},
	}
	live := rules.Game()
	rules.Def.Name, rules.NextDeadline = name+"-turns", func(*state) uint32 { return 0 }
	return []game.Def{live, rules.Game()}
}

type fairHero struct {
	Number uint32
	Purse  fairPurse
}

func newFairHero(n uint32, p *fairPurse) *fairHero {
	if p == nil {
		return &fairHero{Number: n}
	}
	return &fairHero{n, *p}
}

// inSlice keeps the heroes as elements of type E in a slice within a C.
func inSlice[C, E any](list func(*C) *[]E, wrap func(*fairHero) E, open func(*E) (uint32, *fairPurse)) fairHeroes[C] {
	at := func(all *C, n uint32) int {
		return slices.IndexFunc(*list(all), func(e E) bool {
			number, _ := open(&e)
			return number == n
		})
	}
	remove := func(all *C, n uint32) { *list(all) = slices.Delete(*list(all), at(all, n), at(all, n)+1) }
	return fairHeroes[C]{
		find: func(all *C, n uint32) (p *fairPurse) {
			if i := at(all, n); i >= 0 {
				_, p = open(&(*list(all))[i])
			}
			return p
		},
		add:     func(all *C, n uint32, p *fairPurse) { *list(all) = append(*list(all), wrap(newFairHero(n, p))) },
		replace: func(all *C, n uint32, p *fairPurse) { (*list(all))[at(all, n)] = wrap(newFairHero(n, p)) },
		remove:  remove,
		move: func(all *C, n uint32) {
			e := (*list(all))[at(all, n)]
			remove(all, n)
			*list(all) = append(*list(all), e)
		},
		rat: func(all *C) {
			if at(all, 0) >= 0 {
				remove(all, 0)
			} else {
				*list(all) = slices.Insert(*list(all), 0, wrap(&fairHero{}))
			}
		},
	}
}

func inMap() fairHeroes[map[uint32]*fairHero] {
	type heroes = map[uint32]*fairHero
	put := func(all *heroes, n uint32, p *fairPurse) {
		if *all == nil {
			*all = heroes{}
		}
		(*all)[n] = newFairHero(n, p)
	}
	return fairHeroes[heroes]{
		find: func(all *heroes, n uint32) *fairPurse {
			if h := (*all)[n]; h != nil {
				return &h.Purse
			}
			return nil
		},
		add: put, replace: put, move: func(*heroes, uint32) {},
		remove: func(all *heroes, n uint32) { delete(*all, n) },
	}
}

// A collection cannot have saves, so those are beside it.
type fairBodies struct {
	Moves  structs.Collection[uint32, int32]
	Purses map[uint32]*fairPurse
}

func inCollection() fairHeroes[fairBodies] {
	put := func(all *fairBodies, n uint32, p *fairPurse) {
		all.Moves.Set(n, 0)
		if all.Purses == nil {
			all.Purses = map[uint32]*fairPurse{}
		}
		if all.Purses[n] == nil { // they join
			all.Purses[n] = p
		}
	}
	return fairHeroes[fairBodies]{
		find: func(all *fairBodies, n uint32) *fairPurse {
			if !all.Moves.Has(n) {
				return nil
			}
			return all.Purses[n]
		},
		add: put, replace: put,
		remove: func(all *fairBodies, n uint32) { all.Moves.Delete(n) },
		move:   func(all *fairBodies, n uint32) { all.Moves.Update(n, func(moves *int32) { *moves++ }) },
		save:   func(all *fairBodies, n uint32) *fairPurse { return all.Purses[n] },
		forget: func(all *fairBodies, n uint32) { delete(all.Purses, n) },
	}
}

// fairsInGo returns the games for all ways to keep the heroes.
func fairsInGo() []game.Def {
	type (
		owner struct {
			Number uint32
			Purse  *fairPurse
		}
		withChests struct { // which have the type of the save, and are none
			Heroes []*fairHero
			Chests []fairPurse
		}
	)
	byPointer := func(h *fairHero) *fairHero { return h }
	openPointer := func(h **fairHero) (uint32, *fairPurse) { return (*h).Number, &(*h).Purse }
	return slices.Concat(
		inSlice(func(all *[]*fairHero) *[]*fairHero { return all }, byPointer, openPointer).games("go-pointers"),
		inSlice(func(all *withChests) *[]*fairHero { return &all.Heroes }, byPointer, openPointer).games("go-chests"),
		inSlice(func(all *[]owner) *[]owner { return all },
			func(h *fairHero) owner { return owner{h.Number, &h.Purse} },
			func(o *owner) (uint32, *fairPurse) { return o.Number, o.Purse }).games("go-values-with-pointers"),
		inSlice(func(all *[]fairHero) *[]fairHero { return all }, func(h *fairHero) fairHero { return *h },
			func(h *fairHero) (uint32, *fairPurse) { return h.Number, &h.Purse }).games("go-values"),
		inMap().games("go-map"),
		inCollection().games("go-collection"),
	)
}
