package structs

import (
	"reflect"
)

// role finds the one scalar member that has one of some words; nil if there is none.
func role(list []member, w words, at location) (found *ref, err error) {
	for _, m := range list {
		if !m.show.has(w) || !m.isScalar() {
			continue
		}
		word, path := (m.show.words & w).first(), at.path+"."+m.name
		switch {
		case found != nil:
			return nil, mistake(path,
				word+" conflicts with the tag of another field; a struct has one key and one owner")
		case !m.isInteger() && !(word == "id" && m.kind == reflect.String):
			return nil, mistake(path, word+" needs an integer; use uint32")
		case m.show.has(wordID|wordPlayer) && m.show.has(wordOwn|wordTeam|wordLinear):
			return nil, mistake(path, "a key is sent to all who see the element; remove own, team and linear")
		}
		found = &ref{depth: at.table.depth, offset: at.offset + m.offset, kind: m.kind}
	}
	return found, nil
}

// roles finds the fields that name the owner and the team of a struct.
func roles(list []member, at location) (owner, team *ref, err error) {
	if owner, err = role(list, wordPlayer|wordOwner, at); err != nil {
		return nil, nil, err
	}
	team, err = role(list, wordTeamID, at)
	return owner, team, err
}

// enter makes the owner and team of a struct those of everything in it.
func (at *location) enter(owner, team *ref) {
	if owner != nil {
		at.owner = owner
	}
	if team != nil || owner != nil { // team then means this owner's, not that of a struct further out
		at.team = team
	}
}

func elementRoles(n *node, at location) (owner, team *ref, err error) {
	list, err := members(n, at.path)
	if err != nil {
		return nil, nil, err
	}
	return roles(list, at)
}

// restrict returns the guard of a value with a tag. Own and team refer to the structs around the value, or else to the
// owner or team that the value names itself; inner reports the latter.
func (c *compiler) restrict(t tag, at location, owner, team *ref) (g *guard, inner bool, err error) {
	if !t.has(wordOwn | wordTeam) {
		return at.guard, false, nil
	}
	word := t.words & (wordOwn | wordTeam)
	if word == wordOwn {
		at.team, team = nil, nil
	}
	around := at.owner != nil || at.team != nil
	switch inner = owner != nil || team != nil; {
	case around && inner:
		return nil, false,
			worded(at.path, word.first()+" is ambiguous: both this value and a struct around it name an "+
				`owner; tag one of those fields show:"all" instead, or move `+word.first()+" to the value's fields",
				word.first()+" is ambiguous: both this value and a struct around it name an owner; give one of those "+
					"fields .show('all') instead, or move "+word.first()+" to the value's fields")
	case around:
		owner, team = at.owner, at.team
	case !inner:
		return nil, false, worded(at.path,
			word.first()+` needs an owner; add a field like Number uint32 show:"player"`,
			word.first()+" needs an owner; add a field like number: uint32.show('player')")
	}
	want := guard{outer: at.guard, word: word}
	if team != nil {
		want.word, want.ref = wordTeamID, *team
	} else {
		want.ref = *owner
	}
	for o := at.guard; o != nil; o = o.outer {
		if o.word == want.word && o.ref == want.ref {
			return at.guard, inner, nil
		}
	}
	for _, g := range c.guards {
		if *g == want {
			return g, inner, nil
		}
	}
	c.guards = append(c.guards, &want)
	return &want, inner, nil
}
