package rename

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// Three versions of one game. The second renames nearly everything, and the third swaps two names of the second.
type (
	match1 struct {
		Players []player1        `show:"all"`
		Teams   map[string]point `show:"all"`
	}
	player1 struct {
		Number uint32   `show:"player"`
		Role   string   `show:"own"`
		Gold   int64    `show:"all,bigint"`
		Home   point    `show:"all"`
		Cards  [2]int8  `show:"all"`
		Notes  []string `show:"own"`
		Kept   bool     `show:"all" json:"k"`
	}
	point struct {
		X, Y float32 `show:"all"`
	}

	match2 struct {
		Seats []player2         `show:"all" save:"Players"`
		Teams map[string]point2 `show:"all"`
	}
	player2 struct {
		Seat     uint32   `show:"player" save:"Number"`
		Side     string   `show:"own" save:"Role"`
		GemCount int64    `show:"all,bigint" json:"gem_count" save:"Gold"`
		Base     point2   `show:"all" save:"Home"`
		Hand     [2]int8  `show:"all" save:"Cards"`
		Diary    []string `show:"own" save:"Notes"`
		Held     bool     `show:"all" json:"k" save:"Kept"`
	}
	point2 struct {
		East float32 `show:"all" save:"X"`
		Y    float32 `show:"all"`
	}

	match3 struct {
		Seats []player3         `show:"all" save:"Players"`
		Teams map[string]point2 `show:"all"`
	}
	player3 struct {
		Seat     uint32   `show:"player" save:"Number"`
		Diary    string   `show:"own" save:"Role"`
		GemCount int64    `show:"all,bigint" json:"gem_count" save:"Gold"`
		Base     point2   `show:"all" save:"Home"`
		Hand     [2]int8  `show:"all" save:"Cards"`
		Side     []string `show:"own" save:"Notes"`
		Held     bool     `show:"all" json:"k" save:"Kept"`
	}
)

func release[M any](version uint32, result any, messages ...any) game.Def {
	return structs.Rules[M]{Def: game.Def{Name: "g", Version: version}, Result: result, Messages: messages}.Game()
}

func recording(def game.Def, messages ...schema.Message) *segment.Track {
	w := schema.Welcome{Kinds: delta.KindsToWire(def.Kinds), Description: def.TypeInfo, GameVersion: def.Version}
	return &segment.Track{Welcome: w, Ticks: []segment.Tick{{Messages: messages}}}
}

func described(t *testing.T, text string) (d description) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		t.Fatal(err)
	}
	d.Saved = nil
	return d
}

func TestEachVersionGetsItsOwnNames(t *testing.T) {
	defs := []game.Def{
		release[match1](1, []player1{}), release[match2](2, []player2{}), release[match3](3, []player3{}),
		release[match2](1, []player2{}), // a rename needs no new version
	}
	for _, from := range defs {
		for _, to := range defs {
			got, want := recording(from), recording(to)
			kinds := got.Welcome.Kinds
			if err := Apply(&to, got); err != nil {
				t.Fatalf("%d to %d: %v", from.Version, to.Version, err)
			}
			if !reflect.DeepEqual(got.Welcome.Kinds, want.Welcome.Kinds) {
				t.Errorf("%d to %d: kinds\n%v, want\n%v", from.Version, to.Version, got.Welcome.Kinds,
					want.Welcome.Kinds)
			}
			if !reflect.DeepEqual(described(t, got.Welcome.Description), described(t, to.TypeInfo)) {
				t.Errorf("%d to %d: description\n%s, want\n%s", from.Version, to.Version, got.Welcome.Description,
					to.TypeInfo)
			}
			if !reflect.DeepEqual(kinds, recording(from).Welcome.Kinds) {
				t.Errorf("%d to %d: the recorded kinds have changed", from.Version, to.Version)
			}
		}
	}
}

func TestMessagesAndResultsAreRenamed(t *testing.T) {
	first := func() game.Def {
		type Caught struct{ At map[string]*point }
		return release[match1](1, []player1{}, Caught{})
	}()
	type Caught struct{ At map[string]*point2 }
	second := release[match2](2, []player2{}, Caught{})
	for _, c := range []struct {
		kind     uint8
		in, want string
	}{
		{schema.MessageResult, `[{"gold":9007199254740993,"home":{"x":1.5},"role":"role"}]`,
			`[{"base":{"east":1.5},"gem_count":9007199254740993,"side":"role"}]`},
		{schema.MessageResult, `null`, `null`},
		{schema.MessageResult, `an operator's text`, `an operator's text`},
		{schema.MessageGame, `{"type":"caught","value":{"at":{"x":{"x":1},"y":null}}}`,
			`{"type":"caught","value":{"at":{"x":{"east":1},"y":null}}}`},
		{schema.MessageGame, `{"type":"other","value":{"x":1}}`, `{"type":"other","value":{"x":1}}`},
		{schema.MessageAdmin, `[{"role":1}]`, `[{"role":1}]`},
	} {
		track := recording(first, schema.Message{Kind: c.kind, Data: []byte(c.in)})
		if err := Apply(&second, track); err != nil || string(track.Ticks[0].Messages[0].Data) != c.want {
			t.Errorf("%s becomes %s, %v, want %s", c.in, track.Ticks[0].Messages[0].Data, err, c.want)
		}
	}
}

func TestTwoFieldsCannotGetOneName(t *testing.T) {
	type before struct {
		Role, Side string `show:"all"`
	}
	type after struct {
		Side string `show:"all" save:"Role"`
	}
	def := release[after](2, nil)
	err := Apply(&def, recording(release[before](1, nil)))
	if err == nil || !strings.Contains(err.Error(), "state.side") {
		t.Errorf("error %v", err)
	}
}
