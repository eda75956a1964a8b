package level

import "slices"

// A Level is what [Load] or [Files.Load] has read from one file. Matches and bots share it, so do not change it.
type Level struct {
	// Name is that of its file, without ".txt". It is empty for a file that has not come through [Static].
	Name string
	// Checksum identifies the content. OvertimeLevel.checksum_of returns the same number in Godot.
	Checksum uint32

	Mesh         *Mesh               // all that blocks and never moves
	Bottom       float64             // the height of the lowest point of Mesh
	Markers      map[string][]Marker // by their group in Godot
	Areas        map[string][]Area   // by their group in Godot
	Lifts, Doors []Mover             // in the order of the scene

	navigation navigation
	triangles  int // of all kinds
}

// Predictable reports whether a prediction module has the memory for the level, which is so up to 400,000 triangles,
// including those of its navigation mesh. On a larger level, clients play without prediction.
func (l *Level) Predictable() bool { return l.triangles <= maxPredicted }

// A Marker is a place in the level.
type Marker struct {
	Position Vec
	Yaw      float64 // 0 looks along -Z, and a positive angle turns to the left
}

// An Area is a volume that blocks nothing, such as a bomb site.
type Area struct {
	Name   string // the path of its node in the scene
	Center Vec    // of its first shape

	shapes []*Mesh // each is convex
}

// Contains reports whether a point is inside the area.
func (a Area) Contains(p Vec) bool {
	return slices.ContainsFunc(a.shapes, func(shape *Mesh) bool {
		top := shape.nodes[0].high.Y
		hit, ok := World{{Mesh: shape}}.Raycast(p, Vec{p.X, max(p.Y, top) + 1, p.Z})
		return ok && (hit.Back || hit.Fraction == 0)
	})
}

// A Mover is a lift or a door: a solid that moves between two stops. The game's state says where it is.
type Mover struct {
	Name    string  // the path of its node in the scene
	Mesh    *Mesh   // at the first stop, relative to Start
	Size    Vec     // of the box around Mesh
	Start   Vec     // the first stop, which is also the hinge
	Travel  Vec     // from there to the second stop
	Turn    Vec     // its rotation at the second stop, as in [Solid]
	Seconds float64 // for a lift's round trip, or for a door to open; above 0
}

// At returns the mover at a fraction of its way, which is limited to the range from 0 to 1. A door is closed at 0.
func (m Mover) At(fraction float64) Solid {
	fraction = clamp(fraction)
	return Solid{Mesh: m.Mesh, Offset: m.Start.Add(m.Travel.Scale(fraction)), Turn: m.Turn.Scale(fraction)}
}
