package bundle

import "path/filepath"

// An Outline is what js/build/outline.ts has found in the author's part of a game's logic. Its lists are in the order
// of the code.
type Outline struct {
	Files        []string      // from the game's folder
	Declarations []Declaration // the calls that have a string as their first argument, and further ones
	Shots        []Position    // the calls of saw
	Sends        []Send
	Names        []string // the short strings and keys, sorted
}

// A Position is a line in one of the files, counted from 1.
type Position struct {
	File string
	Line int
}

// A Declaration is a name with its position.
type Declaration struct {
	Name string
	Position
	Fields []Declaration // the keys of the objects that the call gets, the outer ones first
}

// A Send is a call that may send a transfer, and whose destination's game is not computed.
type Send struct {
	Transfer string
	Game     string // "" if the destination names none
	Position
}

// ReadOutline returns the outline of the logic that Write has compiled to out.
func ReadOutline(out string) (o Outline, err error) {
	err = readJSON(filepath.Join(out, "outline.json"), &o)
	return o, err
}
