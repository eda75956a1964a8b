package matchmaker

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// drawCompetitive draws rules with roles, choices, even parties and bots.
func drawCompetitive(t *rapid.T) QueueRules {
	r := drawRules(t)
	r.Layout = rapid.SampledFrom([][]int{{3}, {2, 2}, {3, 3}, {2, 2, 2}, {4, 4}}).Draw(t, "teams")
	r.Equal, r.Latency.Start, r.Latency.Max = nil, 110, 120 // so that most tickets get as far as these settings
	if r.MinPlayers > 0 {
		r.MinPlayers = rapid.SampledFrom([]int{1, 3}).Draw(t, "min_players")
	}
	if rapid.Bool().Draw(t, "roles") {
		r.Roles = map[string]int{}
		for seat := range r.Layout[0] {
			r.Roles[[]string{"tank", "damage", "healer", "damage"}[seat]]++
		}
	}
	if rapid.Bool().Draw(t, "choices") {
		r.Choices = map[string][]string{"map": {"dust", "mill", "port"}, "mode": {"flag", "hill"}}
	}
	r.EvenParties = len(r.Layout) > 1 && rapid.Bool().Draw(t, "even")
	r.BotsAfter = rapid.SampledFrom([]time.Duration{0, 0, 6 * time.Second}).Draw(t, "bots")
	if err := r.Validate(); err != nil {
		t.Fatal(err)
	}
	return r
}

func drawWishes(t *rapid.T, rules QueueRules, r Request) {
	some := func(of []string) []string {
		return rapid.Permutation(of).Draw(t, "order")[:rapid.IntRange(0, 2).Draw(t, "wishes")]
	}
	for i := range r.Players {
		if rules.Roles != nil {
			r.Players[i].Roles = some(slices.Sorted(maps.Keys(rules.Roles)))
		}
	}
	if c := rules.Choices; c != nil {
		r.Players[0].Choices = map[string][]string{"map": some(c["map"]), "mode": some(c["mode"])}
	}
}

func accepts(wishes []string, value string) bool {
	return len(wishes) == 0 || slices.Contains(wishes, value)
}

func (o *oracle) players(ids []string) (all []Player) {
	for _, id := range ids {
		all = append(all, o.reqs[id].Players...)
	}
	return all
}

func (o *oracle) allAccept(ids []string, name, value string) bool {
	return !slices.ContainsFunc(o.players(ids), func(p Player) bool { return !accepts(p.Choices[name], value) })
}

func (o *oracle) shareChoices(ids []string) bool {
	for name, values := range o.rules.Choices {
		if !slices.ContainsFunc(values, func(v string) bool { return o.allAccept(ids, name, v) }) {
			return false
		}
	}
	return true
}

// partial says whether teams may be incomplete in any way.
func (o *oracle) partial(oldest time.Duration, players int) bool {
	r := o.rules
	return r.BotsAfter > 0 && oldest >= r.BotsAfter ||
		r.MinPlayers > 0 && r.MinPlayers < len(r.Layout) && oldest >= r.ShortAfter && players >= r.MinPlayers
}

// allows says whether teams of tickets keep to the roles and to even_parties.
func (o *oracle) allows(teams [][]string) bool {
	low, high := MaxParty, 0
	for _, ids := range teams {
		if o.rules.Roles != nil && !seatable(o.players(ids), maps.Clone(o.rules.Roles)) {
			return false
		}
		largest := 0
		for _, id := range ids {
			largest = max(largest, len(o.reqs[id].Players))
		}
		if largest > 0 {
			low, high = min(low, largest), max(high, largest)
		}
	}
	return !o.rules.EvenParties || high == 1 || low > 1 && high-low <= 1
}

func seatable(players []Player, free map[string]int) bool {
	for role, n := range free {
		if len(players) > 0 && n > 0 && accepts(players[0].Roles, role) {
			free[role]--
			ok := seatable(players[1:], free)
			free[role]++
			if ok {
				return true
			}
		}
	}
	return len(players) == 0
}

// checkSeats checks the roles, choices, parties and bots of a new match.
func (w *world) checkSeats(t failer, p Proposal) {
	rules, teams := w.o.rules, make([][]string, len(p.Layout))
	for _, s := range p.Seats {
		party := w.o.reqs[s.Ticket].Players
		i := slices.IndexFunc(party, func(x Player) bool { return x.ID == s.Player })
		if !accepts(party[i].Roles, s.Role) {
			t.Fatalf("%+v has asked for %v", s, party[i].Roles)
		}
		if i == 0 {
			teams[s.Team] = append(teams[s.Team], s.Ticket)
		}
	}
	sizes, roles := make([]int, len(p.Layout)), map[Seat]int{}
	for _, s := range slices.Concat(p.Seats, p.Bots) {
		seat := Seat{Team: s.Team, Role: s.Role}
		sizes[s.Team]++
		roles[seat]++
		if sizes[s.Team] > p.Layout[s.Team] || rules.Roles != nil && roles[seat] > rules.Roles[s.Role] {
			t.Fatalf("there is no seat for %+v in %+v", s, p)
		}
	}
	if rules.BotsAfter > 0 && !slices.Equal(sizes, p.Layout) || rules.BotsAfter == 0 && p.Bots != nil {
		t.Fatalf("wrong bots: %+v", p)
	}
	if !w.o.allows(teams) {
		t.Fatalf("the rules do not allow the teams %v", teams)
	}
	for name, values := range rules.Choices {
		if !slices.Contains(values, p.Choices[name]) || !w.o.allAccept(p.Tickets, name, p.Choices[name]) {
			t.Fatalf("not everybody accepts %v", p.Choices)
		}
	}
}

func parseQueue(settings string) (QueueRules, error) {
	rules, err := ParseRules([]byte(`{"queues": {"q": {` + settings + `}}}`))
	return rules.For("q"), err
}

func queueWith(t *testing.T, settings string, requests ...Request) *Queue {
	t.Helper()
	rules, err := parseQueue(settings)
	must(t, err)
	q := New("q", rules, "n1")
	add(t, q, start, requests...)
	return q
}

// playing is a party with a list of roles, such as "tank damage", for each player.
func playing(id string, roles ...string) Request {
	r := team(id, make([]float64, len(roles))...)
	for i := range roles {
		r.Players[i].Roles = strings.Fields(roles[i])
	}
	return r
}

// choosing is a party with a list of maps for each player.
func choosing(id string, places ...string) Request {
	r := team(id, make([]float64, len(places))...)
	for i := range places {
		r.Players[i].Choices = map[string][]string{"map": strings.Fields(places[i])}
	}
	return r
}

func pinging(id string, ms int) Request {
	r := solo(id, 0)
	r.Players[0].Latency = map[string]int{"eu": ms}
	return r
}

const (
	twoOnTwo  = `"size": 4, "teams": 2`
	withRoles = twoOnTwo + `, "roles": {"tank": 1, "damage": 1}`
	withMaps  = `"choices": {"map": ["dust", "mill", "port"]}`
)

func TestCompetitiveSettingsAreValidated(t *testing.T) {
	for settings, want := range map[string]string{
		`"roles": {"tank": 1}`:                   "roles: requires size",
		twoOnTwo + `, "roles": {"tank": 4}`:      "roles: add up to 4 seats, but a team has 2",
		twoOnTwo + `, "roles": {"a": 2, "b": 0}`: "roles.b: is 0",
		`"choices": {"map": []}`:                 "choices.map: has no values",
		`"choices": {"map": "dust"}`:             "choices.map: must be a list",
		`"size": 4, "even_parties": true`:        "even_parties: requires two or more teams",
		`"max_party": 65`:                        "max_party: is 65",
		`"bots_after": "5m"`:                     "below the timeout",
		`"rating": "off"`:                        `rating: is "off"`,
		`"ready_check": "20ms"`:                  "ready_check: is 20ms",
		`"leaver_wait": ["5m", "1m"]`:            "leaver_wait: each wait must be at least",
	} {
		if _, err := parseQueue(settings); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", settings, err)
		}
	}
}

func TestTicketThatCanNeverPlayIsRefused(t *testing.T) {
	q := queueWith(t, `"size": 3, "max_party": 2, "roles": {"tank": 1, "damage": 2}, `+withMaps)
	for want, r := range map[string]Request{
		"a party of 3 is too large":            team("t", 0, 0, 0),
		`no role "tnak"; the queue has tank`:   playing("t", "tnak"),
		"one team, which has 1 tank, 2 damage": playing("t", "tank", "tank"),
		`no map "moon"; the queue has dust`:    choosing("t", "moon"),
		"no map in common":                     choosing("t", "dust", "mill port"),
	} {
		if err := q.Add(start, r); !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Matches that are too large for the oracle, and for an exact balance, keep to the rules too.
func TestLargeCompetitiveMatches(t *testing.T) {
	for _, even := range []bool{false, true} {
		rules := versus(40)
		rules.Roles, rules.EvenParties = map[string]int{"tank": 4, "healer": 4, "damage": 12}, even
		rules.Choices = map[string][]string{"map": {"dust", "mill", "port", "yard"}}
		w := newWorld(rules)
		for _, r := range choosyCrowd(2000, 3, 0) {
			add(t, w.q, start, r)
			w.o.reqs[r.ID] = r
		}
		for _, p := range cycle(w.q, sec(10)) {
			w.checkSeats(t, p)
		}
		if left := w.q.Stats().Waiting; left > 100 {
			t.Errorf("even parties %v: %d tickets are left", even, left)
		}
	}
}

func TestPlayersGetThePreferredRoles(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		q := queueWith(t, withRoles, rapid.Permutation([]Request{playing("tank1", "tank damage"),
			playing("tank2", "tank damage"), playing("damage1", "damage tank"), playing("damage2", "")}).Draw(r, "order")...)
		for _, s := range cycle(q, start)[0].Seats {
			if s.Role != s.Ticket[:len(s.Ticket)-1] {
				r.Fatalf("%+v", s)
			}
		}
	})
}

func TestPartiesAreSpreadOverTheTeams(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		teams, size := rapid.IntRange(2, 4).Draw(r, "teams"), rapid.IntRange(4, 12).Draw(r, "size")
		duos, skill := rapid.IntRange(2, size/2*teams).Draw(r, "duos"), rapid.Float64Range(0, 199)
		q := queueWith(t, fmt.Sprintf(`"size": %d, "teams": %d`, teams*size, teams))
		for i := range teams*size - duos {
			n := 1 + boolInt(i < duos)
			add(r, q, start, team(fmt.Sprint(i), rapid.SliceOfN(skill, n, n).Draw(r, "skills")...))
		}
		count := make([]int, teams)
		for _, s := range cycle(q, start)[0].Seats {
			count[s.Team] += boolInt(strings.HasSuffix(s.Player, ".1"))
		}
		if slices.Max(count)-slices.Min(count) > 1 {
			r.Fatalf("duos by team: %v", count)
		}
	})
}

func TestEveryChoiceIsPlayed(t *testing.T) {
	q, played := queueWith(t, withMaps), map[string]int{}
	for i := range 600 {
		add(t, q, start, solo(fmt.Sprint(i), 0))
	}
	for _, p := range cycle(q, start) {
		played[p.Choices["map"]]++
	}
	if min(played["dust"], played["mill"], played["port"]) < 70 {
		t.Error(played)
	}
}

func TestBotsTakeOnlyTheEmptySeats(t *testing.T) {
	q := queueWith(t, `"size": 8, "teams": 2, "bots_after": "30s"`, solo("a", 0))
	add(t, q, sec(20), solo("b", 0), team("c", 0, 0))
	if made := cycle(q, sec(29)); len(made) > 0 {
		t.Fatal(made)
	}
	made := cycle(q, sec(30))
	if len(made) != 1 || !slices.Equal(made[0].Bots, []Seat{{}, {}, {Team: 1}, {Team: 1}}) {
		t.Fatalf("%+v", made)
	}
}

func TestSetAgeKeepsThePlace(t *testing.T) {
	q := queueWith(t, "", solo("a", 0), solo("b", 0))
	add(t, q, start, solo("back", 0))
	q.SetAge("back", sec(-1000), start)
	if got := cycle(q, start)[0].Tickets; !slices.Equal(got, []string{"back", "a"}) {
		t.Error(got)
	}
}

func TestSplitProposalsEndSeparately(t *testing.T) {
	q := queueWith(t, twoOnTwo, solo("a", 0), solo("b", 0))
	must(t, q.SetBackfill(start, Backfill{Match: "m", Layout: []int{2, 2}, Open: []int{1, 1}}))
	parts := q.Split(cycle(q, start)[0].ID)
	q.Extend(parts[0].ID, sec(60))
	if again := cycle(q, sec(59)); len(again) != 1 || !slices.Equal(again[0].Seats, parts[1].Seats) {
		t.Fatalf("%+v after %+v", again, parts)
	}
	if ids, err := q.Confirm(sec(59), parts[0].ID, "m"); !slices.Equal(ids, []string{"a"}) {
		t.Fatal(ids, err)
	}
}

func TestBackfillByRoleAndChoice(t *testing.T) {
	q := queueWith(t, withRoles+", "+withMaps, playing("kicked", ""), choosing("elsewhere", "mill"))
	must(t, q.SetBackfill(start, Backfill{Match: "m", Layout: []int{2, 2}, Open: []int{1, 2},
		Roles: []map[string]int{{"tank": 1}, {"tank": 1, "damage": 1}}, Choices: map[string]string{"map": "dust"},
		Barred: []string{"z", "kicked.0"}}))
	for i, c := range []struct{ roles, want string }{
		{"tank", "1 tank dust"}, {"damage tank", "0 tank dust"}, {"tank", ""}, {"", "1 damage dust"},
	} {
		if e, _ := q.Explain(start, "kicked"); e.FullMatches["barred"] != 1 {
			t.Fatalf("%+v", e)
		}
		add(t, q, start, playing(fmt.Sprint(i), c.roles))
		got := ""
		for _, p := range cycle(q, start) {
			for _, s := range p.Seats {
				got += fmt.Sprint(s.Team, " ", s.Role, " ", p.Choices["map"])
			}
			if i == 1 { // the others stay pending
				_, err := q.Confirm(start, p.ID, "m")
				must(t, err)
			}
		}
		if got != c.want {
			t.Fatalf("ticket %d gets %q, want %q", i, got, c.want)
		}
	}
}

func TestReasonAndEstimate(t *testing.T) {
	me := solo("me", 0)
	for _, c := range []struct {
		want, settings string
		tickets        []Request
	}{
		{"ready in 0", "", []Request{me, solo("a", 0)}},
		{"players", twoOnTwo, []Request{me, solo("a", 5000)}},
		{"players in 30", `"bots_after": "30s"`, []Request{me}},
		{"players in 10", twoOnTwo + `, "min_players": 1`, []Request{me}},
		{"skill in 8", "", []Request{me, solo("a", 5000)}},
		{"ping in 15", `"bots_after": "1s"`, []Request{pinging("me", 250)}},
		{"ping for ever", `"bots_after": "1s"`, []Request{pinging("me", 340), pinging("a", 30)}},
		{"ping for ever", `"timeout": "10s"`, []Request{pinging("me", 250)}},
		{"region for ever", `"regions": ["us"]`, []Request{pinging("me", 30)}},
		{"region", "", []Request{pinging("me", 30), pinging("a", 340)}},
		{"choices", withMaps, []Request{choosing("me", "dust"), choosing("a", "mill")}},
		{"choices", `"size": 3, ` + withMaps, []Request{me, choosing("a", "dust"), choosing("b", "mill")}},
		{"roles tank", withRoles, []Request{playing("me", "damage"), playing("a", "damage"), playing("b", "damage")}},
		{"even_parties", twoOnTwo + `, "even_parties": true`, []Request{me, solo("a", 0), team("b", 0, 0)}},
	} {
		e, _ := queueWith(t, c.settings, c.tickets...).Explain(start, "me")
		got := strings.Join(append([]string{e.Reason}, e.MissingRoles...), " ")
		if e.EstimateS != nil {
			got += fmt.Sprint(" in ", *e.EstimateS)
		}
		if e.Hopeless {
			got += " for ever"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q: %s", c.settings, got, c.want, e.Text)
		}
	}
}

func TestEstimateFollowsTheWaitsOfTheRole(t *testing.T) {
	q := queueWith(t, withRoles, playing("a", "damage"), playing("b", "damage"))
	add(t, q, sec(55), playing("c", "tank"), playing("d", "tank"))
	_, err := q.Confirm(sec(60), cycle(q, sec(60))[0].ID, "m")
	must(t, err)
	add(t, q, sec(100), playing("damage", "damage"), playing("tank", "tank"))
	for id, want := range map[string]float64{"damage": 58, "tank": 3} {
		if e, _ := q.Explain(sec(102), id); e.EstimateS == nil || *e.EstimateS != want {
			t.Errorf("%s: want %v s: %s", id, want, e.Text)
		}
	}
	if e, _ := q.Explain(sec(110), "tank"); e.EstimateS != nil {
		t.Errorf("no tank has waited so long: %s", e.Text)
	}
}
