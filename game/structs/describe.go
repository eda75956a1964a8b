//go:build !wasip1

package structs

import "strconv"

// DescribeColumn is for the messages of package gametest. It returns the Go field behind a field of a kind, and a value
// of it as text. For a field that has none, such as -1, it returns the container.
func (m *match) DescribeColumn(kind uint8, field int, value int32) (goPath, text string) {
	t, p := m.layout.root.partOfKind(kind)
	text = strconv.Itoa(int(value))
	if field < p.meta || field-p.meta >= len(p.columns) {
		return t.path, text
	}
	c := &p.columns[field-p.meta]
	if c.encoding == asScaled || c.encoding == asAngle {
		text = strconv.FormatFloat(float64(value)/c.scale, 'g', 7, 64)
	}
	return c.path, text
}

func (t *table) partOfKind(kind uint8) (*table, *part) {
	for _, p := range t.parts {
		if p.kind == kind {
			return t, p
		}
	}
	for _, child := range t.children {
		if found, p := child.partOfKind(kind); p != nil {
			return found, p
		}
	}
	return nil, nil
}
