package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/level"
)

// It runs in the folder in which shooter_levels.gd has left its level, and what Godot's physics says about it.
func TestYardIsAsInGodot(t *testing.T) {
	var godot struct {
		Checksum uint32
		Probes   []struct {
			To, Hit level.Vec
			Inside  bool
		}
	}
	text, _ := os.ReadFile("yard.json")
	if err := json.Unmarshal(text, &godot); err != nil {
		t.Fatal(err)
	}
	text, _ = os.ReadFile("yard.txt")
	levels, err := level.Load(text)
	if err != nil {
		t.Fatal(err)
	}
	l := levels[0]
	if l.Checksum != godot.Checksum || len(l.Doors) != 3 || len(godot.Probes) == 0 {
		t.Fatalf("the checksums are %d and %d, and the doors %v", l.Checksum, godot.Checksum, l.Doors)
	}
	world, site := level.World{{Mesh: l.Mesh}, l.Lifts[0].At(0)}, l.Areas["bomb site"][0]
	for _, door := range l.Doors {
		world = append(world, door.At(0.7))
	}
	var others []level.Vec
	for _, p := range godot.Probes {
		if world.Overlap(level.Capsule{Radius: 0.03, Height: 0.06}, p.Hit.Up(-0.03)) == (level.Vec{}) {
			t.Errorf("there is no surface at %v", p.Hit)
		}
		hit, _ := world.Raycast(p.To.Add(level.Vec{X: 3, Y: 9, Z: 4}), p.To)
		if hit.Back || hit.Point.Sub(p.Hit).Len() > 0.1 || site.Contains(p.To) != p.Inside {
			others = append(others, hit.Point)
		}
	}
	if len(others) > len(godot.Probes)/500 { // a few graze a round shape, or pass under the height map
		t.Errorf("%d rays differ: %.1f", len(others), others)
	}

	route := l.Route(l.Markers["red_spawn"][0].Position, site.Center)
	if !world.Encloses(site.Center) || !site.Contains(route[len(route)-1]) {
		t.Errorf("the route to the site around the pillar is %v", route)
	}
	var vertices []level.Vec
	for line := range strings.Lines(string(text)) {
		var word string
		var a, b, c int
		if _, _ = fmt.Sscan(line, &word, &a, &b, &c); word == "v" {
			vertices = append(vertices, level.Vec{X: float64(a), Y: float64(b), Z: float64(c)}.Scale(0.001))
		} else if word == "walk" && world[:1].Encloses(vertices[a].Up(1)) {
			t.Errorf("the navigation mesh is inside a solid at %v", vertices[a])
		}
	}
}

func TestBotsLeaveThroughDoorwaysThatAreLittleWiderThanThey(t *testing.T) {
	text, _ := os.ReadFile("doorways.level")
	levels, err := level.Load(text)
	if err != nil || len(levels[0].Markers["cell"]) == 0 {
		t.Fatal(levels, err)
	}
	l := levels[0]
	walker := level.Walker{Capsule: level.Capsule{Radius: 0.4, Height: 1.8}, Step: 0.35, Slope: 0.7}
	for _, cell := range l.Markers["cell"] {
		b := level.Body{Position: cell.Position.Up(0.1)}
		route := l.Route(b.Position, level.Vec{})
		for tick := 0; tick < 900 && len(route) > 0; tick++ { // as the template's bots walk
			way := route[0].Sub(b.Position).Flat()
			if way.Len() < 0.4 {
				route = route[1:]
				continue
			}
			b.Velocity = way.Unit().Scale(6).Up(-1)
			b = walker.Move(level.World{{Mesh: l.Mesh}}, b, 1.0/60)
		}
		if b.Position.Len() > 1 {
			t.Errorf("a bot from %v ends at %v", cell.Position, b.Position)
		}
	}
}
