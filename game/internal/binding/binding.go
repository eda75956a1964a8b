// Package binding connects the kinds, fields and input of a game's logic, by name, with those of a server that runs
// another version of the game. "Local" is the logic's side. The layout type of package structs defines the notation of
// its names; those of a game on rows are only compared.
package binding

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// Predictor is what prediction asks of a match of package structs, besides game.Seer. See hosting.Find for the other
// things that a host may ask.
type Predictor interface {
	// PredictedRows is Rows for only the predicted tables and those that they are in.
	PredictedRows(r *game.Rows)
	// Lags returns the map in which each call of PredictedRows leaves predict.Row.Lag by id, or nil if it is always 0.
	Lags() map[uint32]float32
	// MadeOwners returns the owner of each element with a provisional id in the last call of See, by that id.
	MadeOwners() map[uint32]uint32
	// UseExtendedKeys makes the match form its ids as a game with more than game.MaxKinds kinds does.
	UseExtendedKeys()
	// PredictedKeys returns the name of the id field, or "", of each table that is or contains a predicted one.
	PredictedKeys() map[string]string
	// PredictsOthers reports whether any list is predicted for other players too.
	PredictsOthers() bool

	// CanKeep reports whether a copy of the state is complete. Fields that are not saved cannot be copied.
	CanKeep() bool
	// Keep copies the state between two steps, in place of the last copy.
	Keep()
	// Resume makes the state that of the copy again.
	Resume()
}

// The number of bits below the kind in the id of a row of package structs.
const (
	BasicKeyBits    = 26 // with up to game.MaxKinds kinds
	ExtendedKeyBits = 23 // with more
)

// provisional is predict.Made.
const provisional = 1 << 31

// A Binding translates between the two sides. It is not safe for concurrent use.
type Binding struct {
	local, server []part // by kind
	keyBits       int    // 0 in a game on rows
	controls      []control
	state         *game.Sight // the server's, as last passed to ToLocal
	buckets       []bucket
}

// part is a kind of one side.
type part struct {
	game.Kind
	number  uint8
	table   string // the name without the part's number and the lengths of arrays
	first   bool   // of its table
	length  int    // of an array; else 0
	packed  int    // the scalars of a list in each row; else 0
	columns []column
	peers   []*part // the other side's parts of the table, the first one first
	anchor  *part   // of a local part: it has a row for at most each row of this one
}

// Same reports whether two lists of kinds describe the same rows.
func Same(a, b []game.Kind) bool {
	same := len(a) == len(b)
	for i := 0; same && i < len(a); i++ {
		same = a[i].Name == b[i].Name && len(a[i].Fields) == len(b[i].Fields)
		for f := 0; same && f < len(a[i].Fields); f++ {
			same = a[i].Fields[f] == b[i].Fields[f]
		}
	}
	return same
}

// New binds the kinds of a match to the server's, which are valid and come with a description. The error names what
// does not fit.
func New(m game.Match, local, server []game.Kind, description jsonscan.Value) (*Binding, error) {
	return connect(m, local, server, description, false)
}

// connect is New, or with partial NewPartial before its check.
func connect(m game.Match, local, server []game.Kind, description jsonscan.Value, partial bool) (*Binding, error) {
	tree, isTree := m.(Predictor)
	b := &Binding{local: parse(local, isTree), server: parse(server, isTree), buckets: make([]bucket, len(local)+1)}
	link(b.local, b.server)
	link(b.server, b.local)
	for i := range b.local {
		if err := b.local[i].bind(partial); err != nil {
			return nil, err
		}
	}
	if !isTree {
		return b, nil
	}
	switch {
	case len(server) > game.MaxKinds:
		b.keyBits = ExtendedKeyBits
	case len(local) > game.MaxKinds:
		return nil, errors.New("the server's state has fewer lists")
	default:
		b.keyBits = BasicKeyBits
	}
	keys, ids := tree.PredictedKeys(), description.Get("ids")
	for i := range b.local {
		p := &b.local[i]
		if key, ok := keys[p.Name]; ok && p.anchor != nil && key != ids.Get(p.anchor.Name).Text() {
			return nil, errors.New("the elements of " + p.Name + " have another id field on the server")
		}
		if p.Name == "state" && !partial {
			if err := b.bindInput(p.Fields[0].Name, p.anchor.Fields[0].Name); err != nil {
				return nil, err
			}
		}
	}
	return b, nil
}

// Prepare adapts a new match to the server's ids.
func (b *Binding) Prepare(m game.Match) {
	if b.keyBits == ExtendedKeyBits {
		m.(Predictor).UseExtendedKeys()
	}
}

// Knows reports whether the logic has a field of the server.
func (b *Binding) Knows(kind uint8, field int) bool { return b.server[kind].columns[field].peer != nil }

func parse(kinds []game.Kind, isTree bool) []part {
	parts := make([]part, len(kinds))
	for i, k := range kinds {
		p := &parts[i]
		p.Kind, p.number, p.table, p.first = k, uint8(i), k.Name, true
		if isTree {
			p.parseName()
		}
		p.parseColumns(isTree)
	}
	return parts
}

func (p *part) parseName() {
	name, _, further := strings.Cut(p.Name, "~")
	var table []byte
	inLength := false
	for _, c := range []byte(name) {
		if inLength && c != ']' {
			p.length = 10*p.length + int(c-'0')
			continue
		}
		if c == '/' {
			p.length = 0
		}
		table, inLength = append(table, c), c == '['
	}
	p.table, p.first = string(table), !further
}

// link finds the peers of each part among the other side's parts.
func link(parts, others []part) {
	for i := range parts {
		p := &parts[i]
		for k := range others {
			if other := &others[k]; other.table == p.table {
				p.peers = append(p.peers, other)
				if other.first {
					p.peers[0], p.peers[len(p.peers)-1] = other, p.peers[0]
				}
			}
		}
	}
}

// bind connects the columns of a local part with the server's.
func (p *part) bind(partial bool) error {
	if len(p.peers) == 0 {
		if partial {
			return nil
		}
		return errors.New("the server has no " + p.table)
	}
	p.anchor = p.peers[0]
	if (p.length == 0) != (p.anchor.length == 0) || !packAlike(p, p.anchor) {
		return errors.New(p.table + " is another type of list on the server")
	}
	for i := range p.columns {
		c := &p.columns[i]
		for _, peer := range p.peers {
			if other := peer.column(c.name); other != nil && !c.ignored {
				c.peer, other.peer = other, c
			}
		}
		switch {
		case c.peer == nil && (partial || c.ignored || c.name == "$at" || p.packed > p.anchor.packed):
		case c.peer == nil:
			return errors.New("the server has no field " + c.name + " in " + p.table)
		case !c.fits(c.peer):
			return errors.New("the field " + c.name + " of " + p.table + " has another type on the server")
		case !p.first:
			p.anchor = c.peer.part
		}
	}
	return nil
}

// packAlike reports whether each scalar that two lists share is at the same place in their rows.
func packAlike(a, b *part) bool {
	if a.packed > b.packed {
		a, b = b, a
	}
	return a.packed == b.packed || a.packed > 0 && a.packed == a.length
}

// id returns the id that the element of a row has in a part, of either side.
func (b *Binding) id(of uint32, in *part) uint32 {
	if b.keyBits == 0 {
		return of
	}
	return of&(provisional|(1<<b.keyBits-1)) | uint32(in.number)<<b.keyBits
}
