package level

import (
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

//go:embed maps/*.tmj
var files embed.FS

// Object is something that an object layer places on a map.
type Object struct {
	Class string
	Point
}

// tiledMap is the part of Tiled's JSON format that the game uses.
type tiledMap struct {
	Width, Height         int32
	TileWidth, TileHeight float64
	Layers                []tiledLayer
}

type tiledLayer struct {
	Data    json.RawMessage
	Objects []struct {
		Type, Class         string // Tiled 1.9 writes the second, and other versions the first
		X, Y, Width, Height float64
	}
}

// flipBits are the highest bits of a tile's number, which say how it is mirrored.
const flipBits = 0xf << 28

// Load reads the file maps/NAME.tmj. Its upper tile layers cover the lower ones. start is its object of class "start".
func Load(name string) (m Map, start Point, objects []Object, err error) {
	var file tiledMap
	data, err := files.ReadFile("maps/" + name + ".tmj")
	if err == nil {
		err = json.Unmarshal(data, &file)
	}
	if err != nil {
		return m, start, nil, fmt.Errorf("map %s: %w", name, err)
	}
	m = Map{Width: file.Width, Tiles: make([]Tile, file.Width*file.Height)}
	for _, layer := range file.Layers {
		if err := m.paint(layer.Data); err != nil {
			return m, start, nil, fmt.Errorf("map %s: %w", name, err)
		}
		for _, o := range layer.Objects {
			center := Point{(o.X + o.Width/2) / file.TileWidth, (o.Y + o.Height/2) / file.TileHeight}
			if !m.fits(center.X, center.Y) {
				return m, start, nil, fmt.Errorf("map %s: the object at %v, %v is too near a wall", name, o.X, o.Y)
			}
			objects = append(objects, Object{cmp.Or(o.Type, o.Class), center})
		}
	}
	i := slices.IndexFunc(objects, func(o Object) bool { return o.Class == "start" })
	if i < 0 {
		return m, start, nil, fmt.Errorf("map %s has no object of class start", name)
	}
	start = objects[i].Point
	return m, start, slices.Delete(objects, i, i+1), nil
}

// paint copies the tiles of a layer, if it has any.
func (m *Map) paint(data json.RawMessage) error {
	var numbers []uint32
	if data != nil && (json.Unmarshal(data, &numbers) != nil || len(numbers) != len(m.Tiles)) {
		return errors.New("save it as a finite map with the tile layer format CSV")
	}
	for i, number := range numbers {
		if number &^= flipBits; number > 0 {
			m.Tiles[i] = Tile(number - 1)
		}
	}
	return nil
}
