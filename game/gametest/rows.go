package gametest

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// encodeRows appends a plain image of rows to b, to compare two runs.
func encodeRows(rows *game.Rows, b []byte) []byte {
	b = slices.Grow(b, 32*rows.Len()) // enough for rows of five fields
	word := func(v uint32) { b = append(b, byte(v), byte(v>>8), byte(v>>16), byte(v>>24)) }
	for _, row := range rows.All() {
		word(uint32(row.Channel))
		word(row.ID)
		b = append(b, row.Kind)
		if row.Channel.IsNear() {
			x, y := rows.Place(row)
			word(uint32(x))
			word(uint32(y))
		}
		for _, v := range rows.Values(row) {
			word(uint32(v))
		}
	}
	return b
}
