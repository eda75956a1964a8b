// Package level reads what godot/level/export.gd writes. That is text with one item in each line, in millimetres:
//
//	v X Y Z                   a vertex; they are numbered from 0
//	solid A B C               a triangle that blocks, by its vertices
//	walk A B C                a triangle of the navigation mesh
//	lift AT SIZE TRAVEL MS    a box, by three vertices, and the time for its round trip
//	marker AT YAW GROUP       a place, and its direction in thousandths of a radian
package level

import (
	"errors"
	"hash/crc32"
	"strconv"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/shooter/collision"
)

// A Level never changes, so matches and bots share it.
type Level struct {
	Checksum   uint32
	Mesh       *collision.Mesh
	Bottom     float64             // the height of the lowest point of Mesh
	Markers    map[string][]Marker // by their group in Godot
	Lifts      []Lift
	Navigation Navigation
}

// A Marker is a place in the level.
type Marker struct {
	Position collision.Vec
	Yaw      float64 // radians
}

// A Lift is a box that moves back and forth.
type Lift struct {
	Mesh                *collision.Mesh // around the origin
	Start, Size, Travel collision.Vec
	Seconds             float64 // for a round trip, including the stops
}

// loaded has the levels by their files. Every round, failover and bot asks for one.
var loaded struct {
	sync.Mutex
	levels map[string]*Level
}

// Load returns the level in a file. Any goroutine may call it.
func Load(file []byte) (*Level, error) {
	const maxLoaded = 16
	loaded.Lock()
	defer loaded.Unlock()
	if l := loaded.levels[string(file)]; l != nil {
		return l, nil
	}
	text := string(file)
	p := parser{Level: &Level{Checksum: crc32.ChecksumIEEE(file), Markers: map[string][]Marker{}, Bottom: 1e9}}
	for i, line := range strings.Split(text, "\n") {
		if p.words = strings.Fields(line); len(p.words) > 0 && p.words[0] != "#" && !p.item() {
			return nil, errors.New("line " + strconv.Itoa(i+1) + " of the level is damaged; save its scene in Godot")
		}
	}
	p.Mesh, p.Navigation = collision.NewMesh(p.solid), newNavigation(p.walkable)
	if len(loaded.levels)%maxLoaded == 0 {
		loaded.levels = map[string]*Level{}
	}
	loaded.levels[text] = p.Level
	return p.Level, nil
}

type parser struct {
	*Level
	vertices        []collision.Vec
	solid, walkable []collision.Triangle
	words           []string // that are left of the line
	bad             bool
}

// item reads a line, and reports whether it is valid.
func (p *parser) item() bool {
	switch p.word() {
	case "v":
		p.vertices = append(p.vertices, collision.Vec{X: p.thousandths(), Y: p.thousandths(), Z: p.thousandths()})
	case "solid":
		t := collision.Triangle{p.vertex(), p.vertex(), p.vertex()}
		p.solid, p.Bottom = append(p.solid, t), min(p.Bottom, t[0].Y, t[1].Y, t[2].Y)
	case "walk":
		p.walkable = append(p.walkable, collision.Triangle{p.vertex(), p.vertex(), p.vertex()})
	case "lift":
		l := Lift{Start: p.vertex(), Size: p.vertex(), Travel: p.vertex(), Seconds: max(1, p.thousandths())}
		l.Mesh = collision.NewMesh(collision.Box(collision.Vec{}, l.Size))
		p.Lifts = append(p.Lifts, l)
	case "marker":
		m := Marker{p.vertex(), p.thousandths()}
		group := strings.Join(p.words, " ")
		p.Markers[group] = append(p.Markers[group], m)
	default:
		return false
	}
	return !p.bad
}

func (p *parser) word() (word string) {
	if len(p.words) > 0 {
		word, p.words = p.words[0], p.words[1:]
	}
	return word
}

func (p *parser) integer() int {
	n, err := strconv.ParseInt(p.word(), 10, 32)
	p.bad = p.bad || err != nil
	return int(n)
}

func (p *parser) thousandths() float64 { return float64(p.integer()) / 1000 }

func (p *parser) vertex() collision.Vec {
	if i := p.integer(); i >= 0 && i < len(p.vertices) {
		return p.vertices[i]
	}
	p.bad = true
	return collision.Vec{}
}
