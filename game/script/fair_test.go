package script

import (
	"flag"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// The search plays random scripts in the fair, for each way to keep elements with saves, and compares the server's loop
// with fairModel. It shrinks a failure to a script, which belongs in TestFairScripts.

var (
	searchSeed  = flag.Uint64("searchseed", 1, "the first seed of TestSearchOverGames")
	searchSeeds = flag.Uint64("searchseeds", 1, "how many seeds it takes")
)

const (
	scriptsPerSeed = 6 // for each game
	scriptLines    = 40
)

// eachFair runs a test for each game in both languages, apart from those that are rightly refused.
func eachFair(t *testing.T, test func(*testing.T, game.Def)) {
	t.Parallel()
	each := func(t *testing.T, games []game.Def) {
		for _, def := range games {
			t.Run(def.Name, func(t *testing.T) {
				t.Parallel()
				_, err := gametest.New(def, game.Setup{})
				if err != nil && strings.Contains(err.Error(), "change it to Heroes []*fairHero") {
					return // a slice of values cannot be followed, and the error has the line that can
				}
				check(t, err)
				test(t, def)
			})
		}
	}
	t.Run("go", func(t *testing.T) { each(t, fairsInGo()) })
	t.Run("ts", func(t *testing.T) {
		p, err := tryFile(t, "testdata/fair/game.ts")
		check(t, err)
		each(t, p.Games())
	})
}

func TestSearchOverGames(t *testing.T) {
	eachFair(t, func(t *testing.T, def game.Def) {
		for seed := *searchSeed; seed < *searchSeed+*searchSeeds; seed++ {
			r := game.NewRand(seed<<32 | uint64(crc32.ChecksumIEEE([]byte(def.Name))))
			for range scriptsPerSeed {
				script := randomScript(r, strings.HasSuffix(def.Name, "-turns"))
				if _, err := playFair(def, script); err != nil {
					script = shrinkScript(def, script)
					log, err := playFair(def, script)
					t.Fatalf("-searchseed %d: %v\n%s\n\n%s", seed, err, strings.Join(script, "\n"), log)
				}
			}
		}
	})
}

func pick[T any](r *game.Rand, list ...T) T { return list[r.IntN(len(list))] }

// randomScript leaves a third of the verbs out, so that one fault does not hide the others, and the rest meet often. In
// a turn-based game, a step changes no save, since tests report that as absent-save.
func randomScript(r *game.Rand, turns bool) (script []string) {
	verbs := slices.DeleteFunc([]string{"earn", "drop", "roll", "deal", "pay", "gift", "order", "remove", "create",
		"replace", "copy", "move", "rat", "storm", "spoil", "throw", "refuse"},
		func(string) bool { return r.Chance(1, 3) })
	for len(script) < scriptLines {
		who := pick(r, fairPlayers...)
		switch n := r.IntN(20); {
		case n < 4:
			script = append(script, "tick")
		case n == 4:
			script = append(script, fmt.Sprint("reload ", r.Range(1, 2)))
		case n == 5:
			script = append(script, who+" leaves")
		case n < 8:
			script = append(script, fmt.Sprint(who, " enters ", pick(r, 1, 1, 2)))
		default:
			handler := pick(r, "command", "command", "timer", "buy", "step")
			if words := randomWords(r, handler, verbs); words != "" && (!turns || handler != "step") {
				script = append(script, who+" "+handler+": "+words)
			}
		}
	}
	return script
}

func randomWords(r *game.Rand, handler string, verbs []string) string {
	var words []string
	who := pick(r, fairPlayers...)
	for range r.Range(1, 3) {
		if r.Chance(1, 4) {
			who = pick(r, fairPlayers...)
		}
		switch verb := pick(r, verbs...); {
		case verb == "spoil" && handler != "command": // any other event would wait for ever
		case verb == "throw" && handler == "step" && slices.Contains(verbs, "spoil"): // all events of its tick apply
		case verb == "refuse" && handler != "command" && handler != "buy":
		case slices.Contains([]string{"rat", "storm", "spoil", "throw", "refuse"}, verb):
			words = append(words, verb)
		case verb == "gift" && r.Chance(1, 4):
			words = append(words, "gift "+who+" nobody")
		case verb == "pay", verb == "gift":
			words = append(words, verb+" "+who+" "+pick(r, fairPlayers...))
		default:
			words = append(words, verb+" "+who)
		}
	}
	return strings.Join(words, ", ")
}

// shrinkScript drops lines and words from a script for as long as it fails.
func shrinkScript(def game.Def, script []string) []string {
	try := func(from, to int, lines ...string) bool {
		smaller := slices.Concat(script[:from], lines, script[to:])
		_, err := playFair(def, smaller)
		if err != nil {
			script = smaller
		}
		return err != nil
	}
	for before := ""; before != fmt.Sprint(script); {
		before = fmt.Sprint(script)
		for size := len(script) / 2; size > 0; size /= 2 {
			for at := len(script) - size; at >= 0; at -= size {
				try(at, at+size)
			}
		}
		for i := range script {
			head, rest, _ := strings.Cut(script[i], ": ")
			words := strings.Split(rest, ", ")
			for k := len(words) - 1; k >= 0 && len(words) > 1; k-- {
				if fewer := slices.Concat(words[:k], words[k+1:]); try(i, i+1, head+": "+strings.Join(fewer, ", ")) {
					words = fewer
				}
			}
		}
	}
	return script
}

// These scripts have failed once. Lines are separated by semicolons.
func TestFairScripts(t *testing.T) {
	inStorm := func(lines string) string { return "ann command: storm" + strings.Repeat("; "+lines+"; tick", 12) }
	scripts := map[string]string{
		"an instant respawn":                 "ann command: replace bob",
		"a change before a removal":          "cy timer: earn ann, remove ann",
		"a removal and a spawn in one tick":  "bob command: remove ann; cy command: create ann",
		"and with an element in its place":   "bob timer: remove ann, rat; cy timer: create ann",
		"a join beside a step that throws":   inStorm("ann enters 2; ann enters 1"),
		"a roll beside a step that throws":   inStorm("ann buy: roll ann; bob timer: roll bob; cy command: roll cy"),
		"a shuffle beside that":              inStorm("ann buy: deal ann; cy command: deal cy"),
		"a guilty event beside that":         inStorm("ann command: roll ann; bob command: spoil; cy command: deal cy"),
		"a handler that throws beside that":  inStorm("ann command: roll ann, throw; bob timer: roll bob"),
		"a purchase on the way to the other": "ann buy: remove ann; ann enters 2; reload 1",
	}
	eachFair(t, func(t *testing.T, def game.Def) {
		for name, script := range scripts {
			if strings.Contains(script, "storm") && def.Name != "go-pointers" && def.Name != "ts-list" {
				continue // it is long, and does not depend on the elements
			}
			if log, err := playFair(def, strings.Split(script, "; ")); err != nil {
				t.Errorf("%s: %v\n%s", name, err, log)
			}
		}
	})
}
