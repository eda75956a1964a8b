package level

import (
	"errors"
	"hash/crc32"
	"iter"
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

// parse reads a file that has some number of triangles. Its errors continue a sentence about that file.
func parse(text string, triangles int) (*Level, error) {
	text = strings.TrimPrefix(text, "\ufeff")
	l, err := parseLines(text, triangles, true)
	if err != nil && strings.Contains(text, "\r") && strings.Contains(text, "\n") {
		// A CR may also be part of a comment or a name.
		if l, err := parseLines(text, triangles, false); err == nil {
			return l, nil
		}
	}
	if err != nil && strings.Contains(text, "\x00") { // clients parse it too, so it is never converted
		err = errors.New("has an unsupported encoding: save it as UTF-8")
	}
	return l, err
}

// lines yields the lines of a text, without the spaces around them. They end with LF or CRLF, or with cr also with CR.
func lines(text string, cr bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		for rest := text; rest != ""; {
			end := 0
			for end < len(rest) && rest[end] != '\n' && (rest[end] != '\r' || !cr) {
				end++
			}
			if !yield(strings.Trim(rest[:end], " \t\r")) {
				return
			}
			rest = strings.TrimPrefix(strings.TrimPrefix(rest[end:], "\r"), "\n")
		}
	}
}

func parseLines(text string, triangles int, cr bool) (*Level, error) {
	p := parser{Level: &Level{Markers: map[string][]Marker{}, Areas: map[string][]Area{}}}
	p.solid = make([]Triangle, 0, triangles)
	var plain []byte // a line without what editors and Git change
	number, last := 0, ""
	for line := range lines(text, cr) {
		number, p.rest = number+1, line
		if line == "" {
			continue
		}
		plain = append(append(plain[:0], line...), '\n')
		p.Checksum = crc32.Update(p.Checksum, crc32.IEEETable, plain)
		if line[0] == '#' {
			continue
		}
		word := p.word()
		if word == versionWord && last == "" && p.rest != "" {
			if p.versioned = true; p.rest != version {
				return nil, errors.New(unknownFormat(p.rest))
			}
		} else if p.ended || !p.item(word) {
			return nil, errors.New("is damaged or cut off in line " + strconv.Itoa(number) + exportAgain)
		}
		last = word
	}
	// The exporter of format 1 ended each line, and wrote no vertex without using it. Its navigation mesh came last.
	generated := !p.versioned && strings.HasPrefix(text, "# Generated")
	unfinished := generated && (last == "v" || !strings.HasSuffix(text, "\n") && !strings.HasSuffix(text, "\r"))
	switch {
	case !p.ended && (p.versioned || unfinished):
		return nil, errors.New("is cut off" + exportAgain)
	case len(p.solid) == 0:
		return nil, errors.New("is empty: it has no solid triangle" + exportAgain)
	case generated && p.navigation.triangles == nil:
		return nil, errors.New("is cut off, or Godot has baked no navigation mesh" + exportAgain +
			", or delete its first line to use it as it is")
	}
	p.Mesh = NewMesh(p.solid)
	p.Bottom = p.Mesh.nodes[0].low.Y
	return p.Level, nil
}

// unknownFormat explains a first line that has something other than the version.
func unknownFormat(rest string) string {
	if n, err := strconv.ParseUint(rest, 10, 16); err == nil {
		return "has the unknown format " + strconv.Itoa(int(n)) + "; upgrade Overtime"
	}
	return "has a damaged line " + strconv.Quote(versionWord) + exportAgain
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
