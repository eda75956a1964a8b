package structs

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// One container can hold the players and other things. Its elements then have an owner, and a pointer for each variant.
// The tag player on such a pointer says that an element which has that variant is its owner's own element.

// playerRef locates the player whose own element is being visited.
type playerRef struct {
	number   *ref
	variants []ref // the pointers that are tagged player; nil if each element is a player's own
}

// player returns the player whose own element it is, or 0.
func (c cursor) player(p *playerRef) uint32 {
	for i := range p.variants {
		if *(*unsafe.Pointer)(c.pointer(&p.variants[i])) != nil {
			return c.number(p.number)
		}
	}
	if p.variants != nil {
		return 0
	}
	return c.number(p.number)
}

func (m *member) isPlayerVariant() bool {
	return m.show.has(wordPlayer) && m.kind == reflect.Pointer && m.elem.kind == reflect.Struct
}

// isVariantOf reports whether a member of a struct says something just by being set.
func (m *member) isVariantOf(n *node) bool {
	return m.isPlayerVariant() || dynamic.IsUnion(n.typ) && dynamic.IsVariantField(m.name)
}

// findPlayer returns how a struct names the player whose own element it is, or nil.
func findPlayer(list []member, owner *ref, at location) (*playerRef, error) {
	number, _ := role(list, wordPlayer, at) // roles has reported any error
	found := &playerRef{number: owner}
	for i := range list {
		m := &list[i]
		if !m.isPlayerVariant() {
			continue
		}
		if owner == nil || number != nil {
			return nil, mistake(at.path+"."+m.name,
				`player on a pointer needs a field like Owner uint32 show:"owner" beside it`)
		}
		found.variants = append(found.variants, ref{depth: at.table.depth, offset: at.offset + m.offset})
	}
	if number == nil && found.variants == nil {
		return nil, nil
	}
	if found.variants != nil && at.name == "" {
		at.table.players = found
	}
	return found, nil
}

// hasPlayerVariant reports whether the table, or one around it, holds players among other things.
func (t *table) hasPlayerVariant() bool {
	return t != nil && (t.players != nil || t.outer.hasPlayerVariant())
}

// publicKinds are the variants of a union that the function of Sees is not about. Their rows are written once, as
// without that function, so spectators get them too.
type publicKinds struct {
	kinds  []string
	offset uintptr // of the kind in an element
}

// planPublicKinds follows the declaration of a function of Sees. The keys of hidden elements have to avoid those of all
// public ones, which are known in time only for a table that is visited once.
func (t *table) planPublicKinds() {
	kinds := dynamic.PublicKindsOf(t.elem.typ)
	if kinds == nil || t.depth > 1 {
		return
	}
	kind, _ := t.elem.typ.FieldByName(dynamic.KindField)
	t.public = publicKinds{kinds, kind.Offset}
	t.markMixed()
}

func (t *table) markMixed() {
	t.mixed, t.cached = true, false // writer.taken lacks the keys of kept rows
	for _, child := range t.children {
		child.markMixed()
	}
}

func (p *publicKinds) has(elem unsafe.Pointer) bool {
	return p.kinds != nil && slices.Contains(p.kinds, *(*string)(unsafe.Add(elem, p.offset)))
}

// spanPublic writes the elements of a container that have a public kind.
func (w *writer) spanPublic(c *container, length int) {
	if c.public.kinds == nil {
		return
	}
	c.eachRun(length, func(count int) {
		for i := range count {
			if e := c.entry(i); e.value != nil && c.public.has(e.value) {
				w.element(c.table, &c.siblings, i, e)
			}
		}
	})
}
