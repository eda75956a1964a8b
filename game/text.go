package game

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// MaxText is the length of a text field's string that every client supports, in bytes. The limit is [MaxLargePayload].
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

// Texts is implemented by a [View] that can resolve text fields, as the views of clients and of package gametest can.
type Texts interface {
	// Text returns the string for the value of a text field. It returns "" for 0 and for unknown values.
	Text(value int32) string
}

// TextOf returns the string for the value of a text field in v. It returns "" if v does not implement [Texts].
func TextOf(v View, value int32) string {
	if t, ok := v.(Texts); ok {
		return t.Text(value)
	}
	return ""
}

// texts numbers the texts of rows: the same text has the same number as long as rows refer to it.
type texts struct {
	numbers map[string]int32
	private map[string]int32 // see PrivateText
	known   map[int32]*text
	last    int32          // number given
	now     uint32         // counts Reset
	cut     int            // bytes of the longest one since Reset that was cut
	cuts    int            // their number
	excess  map[string]int // by the text of each, the bytes that are cut off
	large   bool           // see AllowLargeTexts

	blocks uint64   // serials given; blocks belong here because they refer to the numbers
	spare  []*Block // that nobody refers to
}

type text struct {
	text string // of one that is cut, a byte more than the limit: so it has a number of its own, and can be found
	used uint32 // at this Reset
}

// textLife is how many times the rows may be collected without a text before its number is forgotten.
const textLife = 1024

// Text returns the value that represents s in a text field. The value of "" is 0. Each player is sent the string once,
// with the first row that uses it.
//
// Keep the string in the match's state, not the value: values are local to r, and differ between nodes. A string longer
// than [MaxLargePayload] bytes is truncated at a character boundary, and [Rows.Check] reports an error. A server undoes
// the event that has made it so long.
func (r *Rows) Text(s string) int32 { return r.texts.number(s, false) }

// PrivateText is like [Rows.Text], but for rows that not everybody receives. Text assigns consecutive values, from
// which a player could deduce whether two hidden strings, such as two players' roles, are equal. PrivateText derives
// the value from a hash of s instead. That costs about three more bytes whenever the field changes.
func (r *Rows) PrivateText(s string) int32 { return r.texts.number(s, true) }

// AllowLargeTexts raises the limit of texts in r and its copies from [MaxText] to [MaxLargePayload]. The server calls
// it, except for a match of an earlier format.
func (r *Rows) AllowLargeTexts() { r.texts.large = true }

func (t *texts) limit() int {
	if t.large {
		return MaxLargePayload
	}
	return MaxText
}

// firstPrivate is the lowest number of a private text; the numbers go up to twice that.
const firstPrivate = 1 << 30

func (t *texts) number(s string, private bool) int32 {
	if s == "" {
		return 0
	}
	if limit := t.limit(); len(s) > limit {
		t.cut, t.cuts = max(t.cut, len(s)), t.cuts+1
		over := len(s) - limit
		s = s[:limit+1]
		if t.excess == nil {
			t.excess = map[string]int{}
		}
		t.excess[s] = max(t.excess[s], over)
	}
	if t.known == nil {
		t.numbers, t.private, t.known = map[string]int32{}, map[string]int32{}, map[int32]*text{}
	}
	numbers := t.numbers
	if private {
		numbers = t.private
	}
	n, ok := numbers[s]
	switch {
	case ok:
		t.known[n].used = t.now
		return n
	case private:
		n = t.hashed(s)
	default:
		t.last++
		n = t.last
	}
	numbers[s], t.known[n] = n, &text{s, t.now}
	return n
}

// hashed returns a free private number for s: its FNV-1a hash, or the next one in case of a collision.
func (t *texts) hashed(s string) int32 {
	h := uint32(2166136261)
	for i := range len(s) {
		h = (h ^ uint32(s[i])) * 16777619
	}
	for ; ; h++ {
		if n := int32(firstPrivate | h%firstPrivate); t.known[n] == nil {
			return n
		}
	}
}

// TextOf returns the string for a value that [Rows.Text] or [Rows.PrivateText] returned. It returns "" if the value is
// unknown or has expired because no row has used it recently.
func (r *Rows) TextOf(value int32) string {
	if x := r.texts.known[value]; x != nil {
		return CutText(x.text, r.texts.limit())
	}
	return ""
}

// reset forgets now and then what rows do not refer to any more.
func (t *texts) reset() {
	t.cut, t.cuts = 0, 0
	t.excess = nil
	if t.now++; t.now%textLife != 0 {
		return
	}
	for n, x := range t.known {
		if t.now-x.used > textLife {
			if n >= firstPrivate {
				delete(t.private, x.text)
			} else {
				delete(t.numbers, x.text)
			}
			delete(t.known, n)
		}
	}
}

// TruncatedBytes returns how many bytes were cut off strings since Reset. A string counts once, however many fields
// have it.
func (r *Rows) TruncatedBytes() (total int) {
	for _, n := range r.texts.excess {
		total += n
	}
	return total
}

// TruncatedFields returns the sorted names of the fields in which a string was truncated since Reset, such as
// "line.text" or, in a game on package structs, "state.players[].name". Call Sort first.
func (r *Rows) TruncatedFields() (names []string) {
	t := r.texts
	if t.cuts == 0 {
		return nil
	}
	seen := map[*Field]bool{}
	for _, row := range r.All() {
		kind := &r.kinds[row.Kind]
		for i, v := range r.Values(row) {
			if f := &kind.Fields[i]; f.Text && t.known[v] != nil && len(t.known[v].text) > t.limit() && !seen[f] {
				seen[f], names = true, append(names, fieldPath(kind.Name, f.Name))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// fieldPath names a field as clients read it. Package structs also puts its layout into the names: the part of a table,
// an encoding, and a place in a row of several elements.
func fieldPath(kind, field string) string {
	kind, _, _ = strings.Cut(kind, "~")
	kind = strings.NewReplacer("/", ".", "?", "", "!", "").Replace(kind)
	field, _, _ = strings.Cut(field, ":")
	if strings.Trim(field, "0123456789") == "" && strings.ContainsAny(kind, "[{") {
		return kind
	}
	return strings.TrimSuffix(kind+"."+field, ".")
}

// checkTexts reports the texts that were cut.
func (r *Rows) checkTexts() error {
	t := r.texts
	if t.cuts == 0 {
		return nil
	}
	where := ""
	if fields := r.TruncatedFields(); len(fields) > 0 {
		where = " in " + strings.Join(fields, ", ")
	}
	return errorf("a text of %d bytes was truncated%s: the maximum is %d; shorten it", t.cut, where, t.limit())
}
