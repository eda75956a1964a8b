package rename

import "strings"

// A renamer returns the new name of a field, given its old one and the old path of its parent.
type renamer func(parent, name string) string

// renameAll renames each name in the text of a kind or a path, such as state/players[]/bag.items{}~1, below a parent.
func renameAll(parent, text string, rename renamer) string {
	var out strings.Builder
	for text != "" {
		step := text
		if end := strings.IndexAny(text, "./"); end >= 0 {
			step = text[:end+1]
		}
		name := step[:strings.IndexAny(step+".", "./[{?!~")]
		if name != "" {
			out.WriteString(rename(parent, name))
			parent = join(parent, name)
		}
		out.WriteString(step[len(name):])
		text = text[len(step):]
	}
	return out.String()
}

// renameField is renameAll for a field of a kind, such as pos.x:1000 or $high pos.x.
func renameField(kind, field string, rename renamer) string {
	if strings.HasPrefix(field, "$input") {
		return field
	}
	start, end := strings.LastIndexByte(field, ' ')+1, strings.IndexByte(field+":", ':')
	if start > end {
		return field
	}
	return field[:start] + renameAll(pathOf(kind), field[start:end], rename) + field[end:]
}

// pathOf returns only the names of a text, with dots between them.
func pathOf(text string) (path string) {
	renameAll("", text, func(parent, name string) string {
		path = join(parent, name)
		return name
	})
	return path
}

func byPath(byText map[string]string) map[string]string {
	m := make(map[string]string, len(byText))
	for text, value := range byText {
		m[pathOf(text)] = value
	}
	return m
}

func join(parent, name string) string {
	if parent == "" {
		return name
	}
	return parent + "." + name
}

// fold makes GemCount, gemCount and gem_count equal.
func fold(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
