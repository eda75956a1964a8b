package replay

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// maxNamed is how many differences between two pictures are named.
const maxNamed = 5

// picture is a state as people compare it: what players see, and what the rules save.
type picture struct {
	kinds []game.Kind
	rows  *game.Rows
	saved []byte
}

// take makes a picture of a core; world is its match.
func take(kinds []game.Kind, c *loop.Core, world game.Match) *picture {
	p := &picture{kinds, game.NewRows(kinds), world.Save(nil)}
	c.Rows(p.rows)
	return p
}

// differences names the fields of rows that are other ones than in what was recorded; where players see none, those of a state in JSON.
func (p *picture) differences(recorded *picture) string {
	list := hidden(p.saved, recorded.saved)
	if len(list) == 0 || json.Valid(p.saved) { // for a state of package structs, the structs' names are the better ones
		if rows := p.seen(recorded); len(rows) > 0 {
			list = rows
		}
	}
	if len(list) == 0 {
		return "a part of the saved state that is not in any row"
	}
	if more := len(list) - maxNamed; more > 0 {
		list = append(list[:maxNamed], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(list, "; ")
}

func (p *picture) seen(recorded *picture) (list []string) {
	is, was := p.rows.All(), recorded.rows.All()
	place := func(a, b game.Row) int { return cmp.Or(cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.ID, b.ID)) }
	for len(is) > 0 || len(was) > 0 {
		switch {
		case len(was) == 0 || len(is) > 0 && place(is[0], was[0]) < 0:
			list = append(list, fmt.Sprintf("%s %d is new", p.kinds[is[0].Kind].Name, is[0].ID))
			is = is[1:]
		case len(is) == 0 || place(is[0], was[0]) > 0:
			list = append(list, fmt.Sprintf("%s %d is missing", p.kinds[was[0].Kind].Name, was[0].ID))
			was = was[1:]
		default:
			a, b := p.rows.Values(is[0]), recorded.rows.Values(was[0])
			for i, f := range p.kinds[is[0].Kind].Fields {
				if i >= len(b) || is[0].Kind != was[0].Kind {
					list = append(list, fmt.Sprintf("%s %d is a different row", p.kinds[is[0].Kind].Name, is[0].ID))
					break
				}
				now, then := fmt.Sprint(a[i]), fmt.Sprint(b[i])
				if f.Text {
					now, then = fmt.Sprintf("%q", p.rows.TextOf(a[i])), fmt.Sprintf("%q", recorded.rows.TextOf(b[i]))
				}
				if now != then {
					list = append(list, fmt.Sprintf("%s %d has %s %s, but the recording has %s",
						p.kinds[is[0].Kind].Name, is[0].ID, f.Name, now, then))
				}
			}
			is, was = is[1:], was[1:]
		}
	}
	return list
}

// hidden compares two states in JSON, value by value.
func hidden(is, was []byte) (list []string) {
	a, b := map[string]string{}, map[string]string{}
	if !values(is, a) || !values(was, b) {
		return nil
	}
	for _, at := range slices.Sorted(maps.Keys(a)) {
		if then, ok := b[at]; !ok {
			list = append(list, at+" is new")
		} else if then != a[at] {
			list = append(list, fmt.Sprintf("%s is %.60s, but the recording has %.60s", at, a[at], then))
		}
	}
	for _, at := range slices.Sorted(maps.Keys(b)) {
		if _, ok := a[at]; !ok {
			list = append(list, at+" is missing")
		}
	}
	return list
}

// values puts all values of a saved state into a map by their paths; false if its fields have no names.
func values(saved []byte, into map[string]string) bool {
	doc, _ := structs.JSON(saved)
	d := json.NewDecoder(bytes.NewReader(doc))
	d.UseNumber()
	var v any
	if d.Decode(&v) != nil {
		return false
	}
	var walk func(v any, at string)
	walk = func(v any, at string) {
		switch v := v.(type) {
		case map[string]any:
			for k, x := range v {
				walk(x, strings.TrimPrefix(at+"."+k, "."))
			}
		case []any:
			for i, x := range v {
				walk(x, fmt.Sprintf("%s[%d]", at, i))
			}
		default:
			into[at] = fmt.Sprint(v)
		}
	}
	walk(v, "")
	return true
}
