package game

import "unicode/utf8"

// MaxText is the number of bytes of a text that a row may refer to.
const MaxText = 1024

// CutText returns the longest prefix of s that has at most n bytes and does not end inside a UTF-8 character. Use it
// instead of s[:n] for chat lines and other text from players.
func CutText(s string, n int) string {
	if len(s) <= n {
		return s
	}
	n = max(n, 0)
	for end := n; end >= 0 && end > n-utf8.UTFMax; end-- {
		if utf8.RuneStart(s[end]) {
			return s[:end]
		}
	}
	return s[:n] // not UTF-8 here
}

// Texts is a [View] that knows the texts of fields. Those of clients and of package gametest do.
type Texts interface {
	// Text returns what a field with Text means by a value; "" for 0 and for values that no row of the view has.
	Text(value int32) string
}

// TextOf returns what a field with Text means by a value that a row of v has.
func TextOf(v View, value int32) string {
	if t, ok := v.(Texts); ok {
		return t.Text(value)
	}
	return ""
}

// texts numbers the texts of rows: the same text has the same number as long as rows refer to it.
type texts struct {
	numbers map[string]int32
	known   map[int32]*text
	last    int32  // number given
	now     uint32 // counts Reset
	cut     int    // bytes of the longest one since Reset that was cut
}

type text struct {
	text string
	used uint32 // at this Reset
}

// textLife is how many times the rows may be collected without a text before its number is forgotten.
const textLife = 1024

// Text returns the value for a field with Text that shows s; "" is 0. The text itself belongs into the state of the match, which saves it: the
// number is the collector's own, and another one on another node. Players are sent s once, with the first row of theirs that refers to it. Of
// more than MaxText bytes the rest is cut at a character; servers log that, tests fail.
func (r *Rows) Text(s string) int32 {
	if s == "" {
		return 0
	}
	t := r.texts
	if len(s) > MaxText {
		t.cut = max(t.cut, len(s))
		s = CutText(s, MaxText)
	}
	if n, ok := t.numbers[s]; ok {
		t.known[n].used = t.now
		return n
	}
	if t.numbers == nil {
		t.numbers, t.known = map[string]int32{}, map[int32]*text{}
	}
	t.last++
	t.numbers[s], t.known[t.last] = t.last, &text{s, t.now}
	return t.last
}

// TextOf returns the text of a value that Text returned; "" if rows have not used it for long.
func (r *Rows) TextOf(value int32) string {
	if x := r.texts.known[value]; x != nil {
		return x.text
	}
	return ""
}

// reset forgets now and then what rows do not refer to any more.
func (t *texts) reset() {
	t.cut = 0
	if t.now++; t.now%textLife != 0 {
		return
	}
	for n, x := range t.known {
		if t.now-x.used > textLife {
			delete(t.numbers, x.text)
			delete(t.known, n)
		}
	}
}

// check reports a text that was cut.
func (t *texts) check() error {
	if t.cut > 0 {
		return errorf("a text has %d bytes and was cut: at most %d are allowed", t.cut, MaxText)
	}
	return nil
}
