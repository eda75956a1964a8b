package checking

import (
	"regexp"
	"strings"

	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

const outsideState = "a closure, a memoized function, a #private field, a typed array or a package keeps something " +
	"from tick to tick; move it into the state"

// phrases has, in turn, words of packages gametest and structs that apply only to Go, and what TypeScript has in their
// place. A test checks that those packages still say them.
var phrases = []string{
	"the game is not deterministic: it ranges over a map, reads the clock or a global variable, ", outsideState,
	"uses random numbers other than Tick.Rand, or starts a goroutine", "",
	`a field tagged save:"-" changes after Start, or two pointers or slices refer to one value, `, outsideState,
	"or Rules.Loaded changes a state that is already up to date", ". Or loaded changes a state that is up to date",
	"saved bytes differ", "the states differ",
	"rows differ although the saved bytes are equal", "players are sent other values although the states are equal",
	"calling Rows, Scores, Bots, Viewpoint, ViewRows, Door or Save", "calling sees, scores, bots, viewpoint or door",
	"the match's Rows returns different rows when called twice: does it range over a map, ",
	"sees gives different results for one state: ",
	"or write to a row after the next Put?", "probably " + outsideState,
	"generate valid ones in Options.Commands", "let a bot send them, or use overtime/test",
	"generate commands that get further in Options.Commands", "let a bot send commands that get further",
	"set Options.Tolerance", "use --tolerance",
	"set Options.Contact", "use --contact",
	"Options.Dropped", "--dropped",
	"run this test", "run overtime test",
	"; Verify shows where", "",
	"the game panics", "the game fails",
	"cause a panic", "cause an exception",
	"NextDeadline returned", "nextDeadline returned",
	"but Step ", "but step ",
	"in Join, append", "in join, add",
	"Join runs for", "join runs for",
	"Sees hides", "sees hides",
	", and leave any json tag as it was", "",
	".ConvertOldSave changes", ": the function of playerSave changes",
	"its ConvertOldSave", "the function of its playerSave",
	"has no show tag", "has no .show()",
	"without a show tag", "without .show()",
	"a struct with a show tag sends only its tagged fields", "a struct with .show() on a field sends only such fields",
	"in a field tagged predict", "in a field with .show('predict')",
	"Send is called outside a command for grants with Refund", "send is called outside a command for grants with refund",
	"call SendFrom", "call sendFrom",
	"game.Interest{Cell: 800, Reach: 600}", "{ cell: 800, reach: 600 }",
	"numbers named X and Y, or set Rules.Look", "numbers named x and y",
	"Tick.Saved, ", "a save, ",
	": a structs.Collection costs only ", ": a list is faster",
	"what changes (see game/COLLECTIONS.md)", "",
}

// patterns are like phrases, for words with a name among them.
var patterns = []struct {
	find    *regexp.Regexp
	replace string
}{
	{regexp.MustCompile("tag the renamed field `save:\"(\\w+)\"`"),
		"add .savedAs('" + mark + "$1') to the renamed field"},
	{regexp.MustCompile("add ID uint32 `show:\"id\"`"), "add id: uint32.show('id')"},
	{regexp.MustCompile(`ID uint32 show:"id"`), "id: uint32.show('id')"},
	{regexp.MustCompile(`Number uint32 show:"player"`), "number: uint32.show('player')"},
	{regexp.MustCompile(`tag (\w+) too, as with show:"all", or remove the tags`),
		"add .show('all') to " + mark + "$1, or remove .show()"},
	{regexp.MustCompile(`tag [\w, ]+ with show:"all", or with json:"-" what is to stay on the server`),
		"add .show('all') to the other fields, or send a struct without them"},
	{regexp.MustCompile(`(although|nothing of|lacks|on the field) ([A-Z]\w*)`), "$1 " + mark + "$2"},
	{regexp.MustCompile(` +in \.([A-Z])`), " in state.$1"},
	{regexp.MustCompile(`give it a show tag \(own is enough\)`), "give it .show('own')"},
	{regexp.MustCompile(`(tick \d+) panics`), "$1 fails"},
	{regexp.MustCompile(`\bDef\.`), "def."},
	{regexp.MustCompile(`\bTick\.`), "t."},
	{regexp.MustCompile(`\bRules\.`), mark},
}

// mark precedes the name of a field that stands by itself.
const mark = "\x00."

// member matches a field or a method with its name in Go.
var member = regexp.MustCompile(`[\w\]\x00]\.[A-Z]\w*`)

// wording turns messages for an author of Go into those for an author of TypeScript.
type wording struct {
	phrases *strings.Replacer
	fields  map[string]string // as declared, by their names in Go
}

func newWording(declared *declaration.Game) *wording {
	w := &wording{phrases: strings.NewReplacer(phrases...), fields: map[string]string{}}
	for _, t := range declared.Types[1:] {
		for _, f := range t.Fields {
			w.fields[f.Name] = f.Tag.Get("json")
		}
	}
	return w
}

// Reword returns a message of packages game and structs about a game in the terms of TypeScript.
func Reword(declared *declaration.Game, text string) string {
	return newWording(declared).translate(text)
}

func (w *wording) translate(text string) string {
	text = w.phrases.Replace(text)
	for _, p := range patterns {
		text = p.find.ReplaceAllString(text, p.replace)
	}
	for range 2 { // in a path, a match takes the character that the next one begins with
		text = member.ReplaceAllStringFunc(text, func(found string) string {
			name, declared := w.fields[found[2:]]
			if !declared { // it is removed, or belongs to the library
				name = strings.ToLower(found[2:3]) + found[3:]
			}
			return found[:2] + name
		})
	}
	return strings.ReplaceAll(text, mark, "")
}
