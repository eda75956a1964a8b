package sim

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// A Hall hears the key "all", and its own name. While it talks, it publishes a numbered line in each tick.
type Hall struct {
	Name        string
	Talks       bool
	Said        int32            `show:"all"`
	Last, Count map[string]int32 // of the lines that it has got, by speaker
	Disorder    int32            // lines that came twice, or after a later one
}

type Line struct {
	From   string
	Number int32
	Text   string
}

var (
	chat = structs.Topic[Line]{Name: "chat"}
	talk = structs.Method[bool, bool]{Name: "talk"}
	look = structs.Method[struct{}, Hall]{Name: "look"}
)

// hallGames returns worlds, which sleep without players, and matches that need none.
func hallGames(hz int) (world, match game.Def) {
	rules := structs.Rules[Hall]{
		Start: func(m *Hall, s game.Setup) error {
			m.Name = cmp.Or(s.Name, fmt.Sprint(s.Seed))
			m.Last, m.Count = map[string]int32{}, map[string]int32{}
			return nil
		},
		Step: func(m *Hall, t *structs.Tick) {
			if m.Talks && chat.Publish(t, "all", Line{From: m.Name, Number: m.Said + 1}) == nil {
				m.Said++
			}
		},
		Topics: func(m *Hall) []game.TopicKey { return []game.TopicKey{chat.Of("all"), chat.Of(m.Name)} },
		Handlers: []structs.Handler[Hall]{
			structs.Published(chat, func(m *Hall, _ *structs.Tick, _ string, line Line) {
				if m.Last == nil {
					m.Last, m.Count = map[string]int32{}, map[string]int32{}
				}
				if line.Number <= m.Last[line.From] {
					m.Disorder++
				}
				m.Last[line.From] = line.Number
				m.Count[line.From]++
			}),
			structs.Handle(talk, func(m *Hall, _ *structs.Tick, on bool) (bool, error) {
				m.Talks = on
				return on, nil
			}),
			structs.Handle(look, func(m *Hall, _ *structs.Tick, _ struct{}) (Hall, error) { return *m, nil }),
		},
	}
	rules.Def = game.Def{Name: "hall", Version: 1, Hz: hz, Seats: 4, Exact: true, Unattended: true}
	match = rules.Game()
	rules.Def = game.Def{Name: "world", Version: 1, Hz: hz, Seats: 4, SeatHold: 5, Exact: true, Worlds: true,
		Named: func(string) ([]byte, error) { return nil, nil }}
	return rules.Game(), match
}

// halls is a simulation with some matches of those games.
type halls struct {
	*simtest.World
	ids []string
}

// useMatches gives the nodes the game without worlds.
func useMatches(w *simtest.World) *halls {
	w.Change = func(c *cluster.Config) {
		_, match := hallGames(30)
		c.Games = []game.Def{match}
	}
	return &halls{World: w}
}

// addAlone starts a node that is in no cluster.
func (h *halls) addAlone() *simtest.Node {
	games := h.Change
	h.Change = func(c *cluster.Config) {
		games(c)
		c.Gossip, c.Link = "", ""
	}
	return h.Add()
}

func (h *halls) createOn(n *simtest.Node) string {
	order := failover.Order{Match: peers.NewID("m"), Spec: vocab.MatchSpec{}}
	h.succeed(n.Failover.Host(h.T.Context(), order))
	h.ids = append(h.ids, order.Match)
	return order.Match
}

func (h *halls) succeed(err error) {
	h.T.Helper()
	if err != nil {
		h.T.Fatalf("at %s: %v", h.Clock(), err)
	}
}

func (h *halls) owner(id string) *simtest.Node {
	nodes := h.Alive()
	return nodes[slices.IndexFunc(nodes, func(n *simtest.Node) bool { return n.Host.Get(id) != nil })]
}

func (h *halls) look(id string) Hall {
	h.T.Helper()
	m, err := cluster.Invoke(h.T.Context(), h.Alive()[0].Node, id, look, struct{}{})
	h.succeed(err)
	if m.Disorder > 0 {
		h.Fail("%s has got %d lines twice or out of order", m.Name, m.Disorder)
	}
	return m
}

func (h *halls) talk(on bool, ids ...string) {
	h.T.Helper()
	for _, id := range ids {
		_, err := cluster.Invoke(h.T.Context(), h.Alive()[0].Node, id, talk, on)
		h.succeed(err)
	}
	time.Sleep(time.Second)
}

func (h *halls) publish(n *simtest.Node, key, from string, number int) error {
	return cluster.Publish(h.T.Context(), n.Node, chat, key, Line{From: from, Number: int32(number)})
}

// wantAllHeard lets all halls and all nodes' own code talk, and checks that every hall gets every line.
func (h *halls) wantAllHeard(when string) {
	h.T.Helper()
	h.talk(false, h.ids...)
	h.AwaitRebalancing(30 * time.Second) // a match that moves may miss a line
	h.AwaitBalance()
	var before []Hall
	for _, id := range h.ids {
		before = append(before, h.look(id))
	}
	for _, n := range h.Alive() {
		for i := range 20 {
			h.succeed(h.publish(n, "all", when+n.Name, i+1))
		}
		h.succeed(h.publish(n, before[0].Name, when+n.Name+" whispers", 1))
	}
	h.talk(true, h.ids...)
	h.talk(false, h.ids...)
	var after []Hall
	for _, id := range h.ids {
		after = append(after, h.look(id))
	}
	for i, m := range after {
		for k, speaker := range after {
			got, want := m.Count[speaker.Name]-before[i].Count[speaker.Name], speaker.Said-before[k].Said
			if got != want || want == 0 {
				h.Fail("%s, %s has got %d of the %d lines of %s", when, m.Name, got, want, speaker.Name)
			}
		}
		for _, n := range h.Alive() {
			lines, whispers := m.Count[when+n.Name], m.Count[when+n.Name+" whispers"]
			if lines != 20 || (whispers == 1) != (i == 0) {
				h.Fail("%s, %s has got %d lines and %d whispers of %s", when, m.Name, lines, whispers, n.Name)
			}
		}
	}
}

// metric returns the value of a series on a node.
func (h *halls) metric(n *simtest.Node, series string) int {
	h.T.Helper()
	text := n.Call(h.T.Context(), http.MethodGet, "/metrics", "", "").Body.String()
	found := regexp.MustCompile(`(?m)^overtime_` + regexp.QuoteMeta(series) + ` (.*)$`).FindStringSubmatch(text)
	if found == nil {
		h.T.Fatalf("there is no metric %s", series)
	}
	value, err := strconv.ParseFloat(found[1], 64)
	h.succeed(err)
	return int(value)
}

func (h *halls) total(series string) (sum int) {
	h.T.Helper()
	for _, n := range h.Alive() {
		sum += h.metric(n, series)
	}
	return sum
}
