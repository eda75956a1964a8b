package structs

import (
	"reflect"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// words is a set of the words of a show tag.
type words uint32

const (
	wordAll words = 1 << iota
	wordOwn
	wordTeam
	wordNear
	wordPlayer
	wordID
	wordOwner
	wordTeamID
	wordX
	wordY
	wordPredict
	wordPast
	wordLinear
	wordScale
	wordJump
	wordAngle
	wordBigint
	wordInput
	wordFade
	wordSnap
	wordVector
	wordRotation

	lastWord = wordRotation

	// numberWords pass through lists to their numbers.
	numberWords = wordLinear | wordScale | wordJump | wordAngle | wordBigint | spatialWords
	roleWords   = wordPlayer | wordID | wordOwner | wordTeamID | wordX | wordY
	tableWords  = wordNear | wordPredict | wordPast
)

// wordNames lists the words in the order of their bits.
const wordNames = "all own team near player id owner teamid x y predict past linear scale jump angle bigint " +
	"input fade snap vector rotation"

// first returns the name of the lowest word of a set that is not empty.
func (w words) first() string {
	name, rest, _ := cut(wordNames, ' ')
	for ; w&1 == 0; w >>= 1 {
		name, rest, _ = cut(rest, ' ')
	}
	return name
}

// tag is a parsed show tag. The zero value means that there is none.
type tag struct {
	words       words
	scale, jump int
	prediction
}

func (t tag) has(w words) bool { return t.words&w != 0 }

// only returns the tag with some of its words.
func (t tag) only(w words) tag {
	if t.words &= w; !t.has(wordPredict) {
		t.prediction = prediction{}
	}
	return t
}

// parseTag reads the show tag of a field. Anything that it does not know is an error: a typo must not reveal a secret.
func parseTag(all reflect.StructTag, path string) (t tag, err error) {
	text, ok := lookup(all, "show")
	if !ok {
		if !inBrowser && strings.Contains(" "+strings.ToLower(string(all)), " show") {
			return t, mistake(path, `the tag is malformed; write it like show:"all", without spaces around the colon`)
		}
		return t, nil
	}
	for more := true; more; {
		var word string
		word, text, more = cut(text, ',')
		if err := t.add(trimSpaces(word), path); err != nil {
			return t, err
		}
	}
	if audience := t.words & (wordAll | wordOwn | wordTeam); audience&(audience-1) != 0 {
		return t, mistake(path, "all, own and team exclude each other; keep one")
	}
	if t.has(wordFade|wordSnap) && !t.has(wordPredict) {
		return t, mistake(path, t.only(wordFade|wordSnap).words.first()+" applies only together with predict; add it")
	}
	return t, nil
}

func trimSpaces(s string) string {
	for len(s) > 0 && s[0] == ' ' {
		s = s[1:]
	}
	for len(s) > 0 && s[len(s)-1] == ' ' {
		s = s[:len(s)-1]
	}
	return s
}

func (t *tag) add(text, path string) error {
	name, value, hasValue := cut(text, '=')
	word := wordAll
	for word <= lastWord && word.first() != name {
		word <<= 1
	}
	number, distance := atoi(value), atof(value)
	switch takesValue := word == wordScale || word == wordJump || word == wordFade; {
	case word > lastWord:
		return worded(path,
			`unknown word "`+text+`" in the show tag; remove the tag to hide the field, or use: `+wordNames,
			`unknown word "`+text+`"; remove .show() to hide the field, or use: `+wordNames)
	case word == wordPredict && hasValue && value != "all" && distance == 0:
		return mistake(path, "predict takes all or a positive distance, as in predict=all or predict=12")
	case word == wordPredict:
		t.others, t.radius = hasValue, distance
	case word == wordSnap && distance == 0:
		return mistake(path, "snap needs a positive distance, as in snap=2.5")
	case word == wordSnap:
		t.snap = distance
	case hasValue && !takesValue:
		return mistake(path, name+" takes no value")
	case takesValue && (number < 1 || number > 1<<30):
		return mistake(path, name+" needs a positive whole number, as in "+name+"=100")
	case word == wordScale:
		t.scale = number
	case word == wordJump:
		t.jump = number
	case word == wordFade:
		t.fade = number
	}
	t.words |= word
	return nil
}

// jsonName returns the name in a field's json tag, or else its Go name in lower camel case.
func jsonName(goName string, tags reflect.StructTag) string {
	if name, _, _ := cut(tagValue(tags, "json"), ','); name != "" {
		return name
	}
	return dynamic.LowerCamel(goName)
}

// isIdentifier reports whether a name has only letters, digits and underscores, and does not start with a digit.
func isIdentifier(name string) bool {
	for i, c := range []byte(name) {
		if letter := c|0x20 >= 'a' && c|0x20 <= 'z' || c == '_' || c >= 0x80; !letter &&
			(i == 0 || c < '0' || c > '9') {
			return false
		}
	}
	return name != "" && name != "__proto__"
}
