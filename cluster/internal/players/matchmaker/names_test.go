package matchmaker

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/unicode/norm"
)

func TestMapsHaveOrdinaryNames(t *testing.T) {
	for _, name := range []string{
		"Old Mill", "Château d'If", "東京", `"A" <b> & \c`, "東京\u3000駅", "آسیاب\u200cها", "Fort\u00a0Noir",
		"Night \U0001fae9", norm.NFD.String(strings.Repeat("\ud55c", maxText/3)), strings.Repeat("\u0958", maxText/3),
	} {
		text, _ := json.Marshal(name)
		file := `{"queues": {"q": {"size": 1, "choices": {"map": ["Dust", ` + string(text) + `]}}}}`
		rules, err := ParseRules([]byte(file))
		if err != nil {
			t.Fatal(err)
		}
		q, now := New("q", rules.For("q"), "node"), time.Unix(1e9, 0)
		player := Player{ID: "ann", Choices: map[string][]string{"map": {name}}}
		if err := q.Add(now, Request{ID: "t", Game: "tag", Players: []Player{player}}); err != nil {
			t.Fatal(err)
		}
		made, _ := q.Cycle(now)
		var settings struct{ Map string }
		if err := json.Unmarshal(q.Rules().SettingsWith(made[0].Choices), &settings); err != nil || settings.Map != name {
			t.Errorf("the game gets %q for %q: %v", settings.Map, name, err)
		}
	}
}

func TestRefusedNamesGiveTheCause(t *testing.T) {
	for queue, want := range map[string]string{
		`"q": {"choices": {"map": ["Mill "]}}`:                           `"Mill " must not begin or end with a space`,
		`"q": {"choices": {"map": ["a\nb"]}}`:                            "contains U+000A",
		`"q": {"choices": {"map": ["a\u202eb"]}}`:                        "contains U+202E",
		`"q": {"choices": {"map": [""]}}`:                                "must not be empty",
		`"q": {"choices": {"map": ["` + strings.Repeat("é", 33) + `"]}}`: "has 66 bytes, the maximum is 64",
		`"q": {"choices": {"game mode": ["a"]}}`:                         `"game mode" must not contain spaces`,
		`"q": {"size": 1, "roles": {"main tank": 1}}`:                    `"main tank" must not contain spaces`,
		`"q": {"regions": ["zürich"]}`:                                   "ASCII, but contains U+00FC 'ü'",
		`"q": {"game": "my game"}`:                                       `game: "my game" must not contain spaces`,
		`"my queue": {}`:                                                 "a queue's name must not contain spaces",
	} {
		_, err := ParseRules([]byte(`{"queues": {` + queue + `}}`))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", queue, err, want)
		}
	}
	for want, p := range map[string]Player{
		"id must not contain spaces":               {ID: "a b"},
		`region "us east" must not contain spaces`: {ID: "a", Latency: map[string]int{"us east": 1}},
		`key "a b" must not contain spaces`:        {ID: "a", Attributes: map[string]string{"a b": ""}},
		"is not valid UTF-8":                       {ID: "a", Choices: map[string][]string{"map": {"\xff"}}},
	} {
		if err := p.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %s", p, err, want)
		}
	}
}

// chosen returns the map of a player who asks for one, in a queue with some maps.
func chosen(t *testing.T, wish string, maps ...string) string {
	t.Helper()
	list, _ := json.Marshal(maps)
	q := queueWith(t, `"size": 1, "choices": {"map": `+string(list)+`}`)
	r := choosing("t", "any")
	r.Players[0].Choices["map"] = []string{wish}
	add(t, q, start, r)
	return cycle(q, start)[0].Choices["map"]
}

func TestChoicesMatchInAnyNormalForm(t *testing.T) {
	const name = "M\u00fchle\u00b2"
	forms := []string{norm.NFC.String(name), norm.NFD.String(name), norm.NFKC.String(name), norm.NFKD.String(name)}
	for _, wish := range forms {
		for _, listed := range forms {
			if got := chosen(t, wish, "Dust", listed); got != listed {
				t.Errorf("%+q gets %+q, want the queue's %+q", wish, got, listed)
			}
		}
		if got := chosen(t, wish, forms...); got != wish {
			t.Errorf("among all forms, %+q gets %+q", wish, got)
		}
	}
	longest := strings.Repeat("\ud55c", maxText/3)
	if got := chosen(t, norm.NFD.String(longest), "Dust", longest); got != longest {
		t.Errorf("the longest name gets %+q", got)
	}
}
