package checking

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// source is what is known of a game's modules.
type source struct {
	bundle.Outline
	declared *declaration.Game
	lines    map[string][]string // by file; they have the comments, which a bundle lacks
}

var _ finding.Script = (*source)(nil)

func readSource(g Game) *source {
	s := &source{Outline: g.Outline, declared: g.Declared, lines: map[string][]string{}}
	for _, name := range s.Files {
		text, _ := os.ReadFile(filepath.Join(g.Dir, name)) // without it, no comment silences a finding
		s.lines[name] = strings.Split(string(text), "\n")
	}
	return s
}

// Locate implements finding.Script. A struct is declared where its name is the first argument of a call. A finding
// about a struct whose name is computed gets no position.
func (s *source) Locate(f finding.Finding) finding.Finding {
	var at bundle.Position
	switch {
	case f.Rule == "shot-order" && len(s.Shots) > 0:
		at = s.Shots[0]
	case f.File != "" || f.Symbol.Type == "":
		return f
	default:
		at = s.positionOf(f.Symbol)
	}
	f.File, f.Line = at.File, at.Line
	return f
}

// positionOf returns the position of a field, or else that of its type.
func (s *source) positionOf(symbol finding.Symbol) (at bundle.Position) {
	member := s.declared.Def.Language.Field(symbol.Member)
	for _, d := range s.Declarations {
		if d.Name != symbol.Type {
			continue
		}
		for _, field := range d.Fields {
			if member != "" && strings.EqualFold(field.Name, member) {
				return field.Position
			}
		}
		at = cmp.Or(at, d.Position)
	}
	return at
}

// Silenced implements finding.Script.
func (s *source) Silenced(f finding.Finding) bool {
	lines := s.lines[f.File]
	if f.Line < 1 || f.Line > len(lines) {
		return false
	}
	rules := finding.Ignored(lines[f.Line-1])
	for i := f.Line - 2; i >= 0 && isComment(lines[i]); i-- {
		rules = append(rules, finding.Ignored(lines[i])...)
	}
	return slices.Contains(rules, f.Rule) || slices.Contains(rules, finding.AllRules)
}

// isComment reports whether a line has only a comment, or a part of a doc comment.
func isComment(line string) bool {
	line = strings.TrimSpace(line)
	return strings.HasPrefix(line, "//") || strings.HasPrefix(line, "/**") || strings.HasPrefix(line, "*")
}

// reliances returns the findings for comments that accept the changes of a refusal.
func (s *source) reliances() (found []finding.Finding) {
	for _, name := range s.Files {
		for i, line := range s.lines[name] {
			if slices.Contains(finding.Ignored(line), finding.RuleRefusal) {
				found = append(found, finding.ReliesOnRefusal(name, i+1))
			}
		}
	}
	return found
}

// Enums implements finding.Script.
func (s *source) Enums() map[finding.Symbol]finding.Enum {
	all := map[finding.Symbol]finding.Enum{}
	var add func(t *copying.Type, at finding.Symbol)
	add = func(t *copying.Type, at finding.Symbol) {
		if t == nil {
			return
		}
		if t.Kind == copying.Enum {
			enum := all[at]
			enum.Values = append(enum.Values, t.Values...)
			all[at] = enum
		}
		add(t.Key, at)
		add(t.Elem, at)
		for _, f := range t.Fields {
			field := finding.SymbolOf(t.Go, f.Name)
			if f.Name == dynamic.KindField && dynamic.IsUnion(t.Go) {
				all[field] = finding.Enum{Values: all[field].Values, Kinds: true, Classes: dynamic.HasClasses(t.Go)}
			}
			add(f.Type, field)
		}
	}
	add(s.declared.State, finding.Symbol{})
	for _, h := range s.declared.Handlers {
		switch h.Role {
		case dynamic.Timer, dynamic.Outcome, dynamic.Arrival, dynamic.Receive, dynamic.GrantOutcome:
			add(h.Argument, finding.Symbol{})
		}
	}
	return all
}
