package level

import (
	"errors"
	"hash/crc32"
	"strconv"
	"strings"
)

// A file of format 2 begins with the version line, and ends with the line "end". Format 1 has neither.
const versionWord, version = "overtime-level", "2"

const exportAgain = "; export its scene again"

type parser struct {
	*Level
	versioned, ended bool
	vertices         []Vec
	solid            []Triangle
	faces            []Triangle // of the next mover or shape
	shapes           []*Mesh    // of the next area
	rest             string     // of the line
	bad              bool
}

// parse reads a file. Its errors continue a sentence about that file.
func parse(text string) (*Level, error) {
	p := parser{Level: &Level{Markers: map[string][]Marker{}, Areas: map[string][]Area{}}}
	text = strings.TrimPrefix(text, "\ufeff")
	plain := make([]byte, 0, len(text)+1) // without what editors and Git change
	number, last := 0, ""
	for line := range strings.Lines(text) {
		if number, p.rest = number+1, strings.Trim(line, " \t\r\n"); p.rest == "" {
			continue
		}
		if plain = append(append(plain, p.rest...), '\n'); p.rest[0] == '#' {
			continue
		}
		word := p.word()
		if word == versionWord && last == "" && p.rest != "" {
			if p.versioned = true; p.rest != version {
				return nil, errors.New("has the unknown format " + p.rest + "; upgrade Overtime")
			}
		} else if p.ended || !p.item(word) {
			return nil, errors.New("is damaged or cut off in line " + strconv.Itoa(number) + exportAgain)
		}
		last = word
	}
	// The exporter of format 1 ended each line, and wrote no vertex without using it. Its navigation mesh came last.
	generated := !p.versioned && strings.HasPrefix(text, "# Generated")
	unfinished := generated && (last == "v" || !strings.HasSuffix(text, "\n"))
	switch {
	case !p.ended && (p.versioned || unfinished):
		return nil, errors.New("is cut off" + exportAgain)
	case p.solid == nil:
		return nil, errors.New("is empty: it has no solid triangle" + exportAgain)
	case generated && p.navigation.triangles == nil:
		return nil, errors.New("is cut off, or Godot has baked no navigation mesh" + exportAgain +
			", or delete its first line to use it as it is")
	}
	p.Checksum, p.Mesh = crc32.ChecksumIEEE(plain), NewMesh(p.solid)
	p.Bottom = p.Mesh.nodes[0].low.Y
	return p.Level, nil
}

// item reads the rest of a line, and reports whether it is valid.
func (p *parser) item(word string) bool {
	switch word {
	case "v":
		p.vertices = append(p.vertices, Vec{p.thousandths(), p.thousandths(), p.thousandths()})
	case "solid":
		p.solid = append(p.solid, p.triangle())
	case "walk":
		p.navigation.triangles = append(p.navigation.triangles, p.triangle())
	case "face":
		p.faces = append(p.faces, p.triangle())
	case "marker":
		m := Marker{p.vertex(), p.thousandths()}
		p.Markers[p.rest] = append(p.Markers[p.rest], m)
	case "shape":
		p.shapes = append(p.shapes, p.mesh())
	case "area":
		center := p.vertex()
		name, group, ok := strings.Cut(p.rest, ":")
		p.Areas[group] = append(p.Areas[group], Area{name, center, p.shapes})
		p.bad, p.shapes = p.bad || !ok || p.shapes == nil, nil
	case "door":
		p.Doors = append(p.Doors, p.mover())
	case "lift":
		if p.versioned {
			p.Lifts = append(p.Lifts, p.mover())
			break
		}
		m := Mover{Start: p.vertex(), Size: p.vertex(), Travel: p.vertex(), Seconds: max(1, p.thousandths())}
		m.Mesh = NewMesh(Box(Vec{}, m.Size))
		p.Lifts = append(p.Lifts, m)
	case "end":
		p.ended, p.bad = true, !p.versioned || p.faces != nil || p.shapes != nil
	default:
		return false
	}
	named := word == "marker" || word == "area" || word == "door" || word == "lift"
	return !p.bad && (named || p.rest == "" || !p.versioned) // a fourth corner would be lost
}

func (p *parser) mover() Mover {
	m := Mover{Mesh: p.mesh(), Start: p.vertex(), Travel: p.vertex(), Turn: p.vertex(), Seconds: p.thousandths()}
	m.Name, m.Size = p.rest, m.Mesh.nodes[0].high.Sub(m.Mesh.nodes[0].low)
	p.bad = p.bad || m.Seconds <= 0
	return m
}

// mesh uses up the faces.
func (p *parser) mesh() *Mesh {
	m := NewMesh(p.faces)
	p.bad, p.faces = p.bad || p.faces == nil, nil
	return m
}

func (p *parser) word() string {
	end := strings.IndexAny(p.rest, " \t")
	if end < 0 {
		end = len(p.rest)
	}
	word := p.rest[:end]
	p.rest = strings.TrimLeft(p.rest[end:], " \t")
	return word
}

func (p *parser) integer() int {
	n, err := strconv.ParseInt(p.word(), 10, 32)
	p.bad = p.bad || err != nil
	return int(n)
}

func (p *parser) thousandths() float64 { return float64(p.integer()) / 1000 }

func (p *parser) triangle() Triangle { return Triangle{p.vertex(), p.vertex(), p.vertex()} }

func (p *parser) vertex() Vec {
	if i := p.integer(); i >= 0 && i < len(p.vertices) {
		return p.vertices[i]
	}
	p.bad = true
	return Vec{}
}
