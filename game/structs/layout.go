package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// layout maps a state to rows. It is built once and shared by all matches.
//
// The root and every shown slice, array, map and pointer is a table; nested structs are flattened into the columns of
// their table. Each element is one row in each part of its table. Fields for different audiences are in different
// parts, and so are those that exceed the width of a row. Each part is one kind.
//
// A row's id is its kind above a key, which is the same in all parts. Bit 31 marks what prediction has created.
// The key has 26 bits, or 23 if there are more than 32 kinds.
//
// The names of kinds and fields describe the layout to clients (netcode/web/src/structs/layout.ts), so a page can
// build the tree without generated code:
//
//	state/players[]/bag.items{}~1  the path of tables; [] slice, [N] array, {} map, ? pointer, ! struct; ~N a further part
//	pos.x:1000                     the path in the element, and its encoding: a scale, a (angle), b (bool), s (string),
//	                               f, d (bits of a float32, float64), l, u (64-bit integers), L, U (the same as bigint)
//	$high pos.x                    the upper half of the 64-bit value before it
//	turn:q                         a rotation, which goes on in $basis1 turn to $basis5 turn; see rotation.go
//	$in                            the key of the parent element
//	$at                            slices are sorted by this, then by key; in arrays it is the index. It may
//	                               be in a further part
//	$end                           the row packs scalars of a list, and these end before this index
//	$key:s                         the key of a map's entry
//	$input x:f fire:b              the fields of the game's input; the column holds nothing. Vectors and rotations are
//	                               floats such as aim.x:f
type layout struct {
	state   *node
	root    *table
	kinds   []game.Kind
	past    []*table // those that Saw can look at
	depth   int      // levels of tables
	predict bool     // some table is predicted
	near    bool     // some table has positions
	cached  bool     // some table is

	bits       keyBits
	candidates []*viewpoint // all positions of players, in the order of the fields
	viewpoints []*viewpoint // those that take priority come last

	predictsOthers bool         // some table is tagged predict=all or predict=N
	predictsNearby bool         // some table is tagged predict=N
	inputs         []inputField // of all tables
}

// table is a shown container.
type table struct {
	name     string  // of its first kind
	path     string  // of the Go field, for errors
	of       *node   // the container; a struct is a container of itself
	elem     *node   // an element, after following the pointer if it is indirect
	offset   uintptr // of the container in the parent's element
	depth    int     // 0 for the root
	indirect bool    // elements are pointers; nil ones are left out
	parts    []*part // the first is for everybody who sees the element
	outer    *table  // nil for the root
	children []*table

	// The first columns of the first part.
	hasIn, hasAt bool
	mapKey       []column

	// A slice whose elements have different audiences is ranked within each channel. Its $at is the last column of
	// rankPart, so that no other column moves.
	filtered bool
	rankPart *part

	viewpoints []*viewpoint
	sees       seesFunc // nil: the tags alone say who is sent an element
	public     publicKinds
	mixed      bool       // it or a table around it has public kinds
	players    *playerRef // if only the elements with some variants are their owners' own

	leadsToSeen, leadsToRevealed bool // it or a table in it has such a function, or private rows in the overview

	packed int // scalars in a row; 0 if elements have rows of their own

	key       *ref // the id or player field
	keyIsID   bool
	keyPart   int  // the index of the part that has the key's columns
	keysSaved bool // it or a table in it is past: its keys are saved, and must be equal in all releases
	owner     *ref // of an element, possibly in a table around it
	x, y      *ref // set if the table itself is tagged near
	near      bool // it or a table around it is
	predict   bool // likewise
	past      bool // it is tagged so
	rounded   []column
	rounding  bool // it or a table in it has rounded columns
	cached    bool // its rows depend only on its elements and its place, so they can be kept; see cache.go
	cacheLayout

	prediction              // of its tag, or of that of a table around it
	center     [2]*ref      // the X and Y of its elements, if it is predicted and they have both
	inputs     []inputField // the fields of its elements that are tagged input

	shown *shown // an element as clients see it
}

// part is one kind of row of a table.
type part struct {
	kind    uint8
	guard   *guard
	meta    int // columns before the element's own
	columns []column
	fields  []game.Field // including the meta columns

	inOverview bool
}

// shown is a value as clients see it.
type shown struct {
	*node
	name    string
	tag     tag
	guard   *guard
	members []*shown // of a struct
	table   *table   // of a container

	marksPlayer bool // it is a variant that makes the struct around it its owner's own element
}

// ref locates a scalar in the element, or in the map key, that is being visited at some depth.
type ref struct {
	depth  int
	offset uintptr
	kind   reflect.Kind
	inKey  bool
}

// guard restricts who receives a row. Nil means everybody.
type guard struct {
	outer *guard // must hold as well
	word  words  // wordOwn, wordTeam (the team of the player in ref) or wordTeamID
	ref   ref
}

// cursor holds the element and map key that are being visited at each depth.
type cursor []entry

func (c cursor) pointer(r *ref) unsafe.Pointer {
	if r.inKey {
		return c[r.depth].key
	}
	return unsafe.Add(c[r.depth].value, r.offset)
}

// maxNumber bounds the numbers of players and teams: channels use the bits above.
const maxNumber = 1<<29 - 2

// number returns the player or team that a field names, or 0.
func (c cursor) number(r *ref) uint32 {
	if v := loadBits(r.kind, c.pointer(r)); v > 0 && v <= maxNumber {
		return uint32(v)
	}
	return 0
}

// hasPredicted reports whether the table or one in it is predicted.
func (t *table) hasPredicted() bool {
	for _, child := range t.children {
		if child.hasPredicted() {
			return true
		}
	}
	return t.predict
}

// follow returns the element in a slot of the container, or nil.
func (t *table) follow(slot unsafe.Pointer) unsafe.Pointer {
	if t.indirect {
		return *(*unsafe.Pointer)(slot)
	}
	return slot
}

// slots returns the first slot and the length of a container that is neither a map nor a Collection.
func (t *table) slots(parent unsafe.Pointer) (first unsafe.Pointer, length int, stride uintptr) {
	p := unsafe.Add(parent, t.offset)
	if t.of.kind != reflect.Slice && t.of.kind != reflect.Array {
		return p, 1, 0
	}
	first, length = t.of.elements(p)
	return first, length, t.of.elem.size
}

// round rounds the floats of a table to what players are sent, so that prediction starts from the server's exact state.
// It reports whether that has changed any.
func (t *table) round(parent unsafe.Pointer, maps *mapVisitor) (changed bool) {
	if !t.rounding {
		return false
	}
	if t.of.collection != nil {
		c := (*pages)(unsafe.Add(parent, t.offset))
		before := c.root
		c.root = t.roundPage(before, maps)
		return c.root != before
	}
	if t.of.kind == reflect.Map {
		p := unsafe.Add(parent, t.offset)
		for _, copied := range maps.unsorted(t, p) {
			e := t.open(copied)
			rounded := t.roundElement(t.follow(e.value), maps)
			if rounded && !t.indirect { // the copy of a pointer leads to the element itself
				t.of.put(p, e.key, e.value)
			}
			changed = changed || rounded
		}
		return changed
	}
	first, length, stride := t.slots(parent)
	if t.indirect {
		for i := range uintptr(length) {
			changed = t.roundElement(t.follow(unsafe.Add(first, i*stride)), maps) || changed
		}
		return changed
	}
	for i := range t.rounded {
		changed = t.rounded[i].roundEach(first, length, stride) || changed
	}
	for _, child := range t.children {
		for i := 0; child.rounding && i < length; i++ {
			changed = child.round(unsafe.Add(first, uintptr(i)*stride), maps) || changed
		}
	}
	return changed
}

func (t *table) roundElement(p unsafe.Pointer, maps *mapVisitor) (changed bool) {
	if p == nil {
		return false
	}
	for i := range t.rounded {
		changed = t.rounded[i].round(p) || changed
	}
	for _, child := range t.children {
		changed = child.round(p, maps) || changed
	}
	return changed
}
