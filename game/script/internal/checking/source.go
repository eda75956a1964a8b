package checking

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// source is the text of a game's modules.
type source struct {
	declared *declaration.Game
	files    []string
	texts    map[string]string
}

var _ finding.Script = (*source)(nil)

func readSource(g Game) *source {
	s := &source{declared: g.Declared, files: g.Files, texts: map[string]string{}}
	for _, name := range g.Files {
		text, _ := os.ReadFile(filepath.Join(g.Dir, name)) // without it, a finding only lacks its position
		s.texts[name] = string(text)
	}
	return s
}

// Locate implements finding.Script. A struct is declared where its name is the first argument of a call. A finding
// about a struct whose name is computed gets no position.
func (s *source) Locate(f finding.Finding) finding.Finding {
	if f.Rule == "shot-order" {
		return s.locateText(f, ".saw(")
	}
	if f.File != "" || f.Symbol.Type == "" {
		return f
	}
	call := regexp.MustCompile("\\(\\s*['\"`]" + regexp.QuoteMeta(f.Symbol.Type) + "['\"`]\\s*,")
	field := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(f.Symbol.Member) + `['"]?\s*:`)
	for _, name := range s.files {
		text := s.texts[name]
		at := call.FindStringIndex(text)
		if at == nil {
			continue
		}
		offset := at[0]
		if in := field.FindStringIndex(text[offset:]); in != nil && f.Symbol.Member != "" {
			offset += in[0]
		}
		f.File, f.Line = name, 1+strings.Count(text[:offset], "\n")
		break
	}
	return f
}

// locateText gives a finding the first position of a text.
func (s *source) locateText(f finding.Finding, text string) finding.Finding {
	for _, name := range s.files {
		if before, _, found := strings.Cut(s.texts[name], text); found {
			f.File, f.Line = name, 1+strings.Count(before, "\n")
			break
		}
	}
	return f
}

var ignoreComment = regexp.MustCompile(`//\s*overtime:ignore\b(.*)`)

// Silenced implements finding.Script.
func (s *source) Silenced(f finding.Finding) bool {
	lines := strings.Split(s.texts[f.File], "\n")
	if f.Line < 1 || f.Line > len(lines) {
		return false
	}
	return silences(lines[f.Line-1], f.Rule)
}

func silences(line, rule string) bool {
	m := ignoreComment.FindStringSubmatch(line)
	return m != nil && slices.Contains(strings.Fields(strings.ReplaceAll(m[1], ",", " ")), rule)
}

// reliances returns the findings for comments that accept the changes of a refusal.
func (s *source) reliances() (found []finding.Finding) {
	for _, name := range s.files {
		for i, line := range strings.Split(s.texts[name], "\n") {
			if silences(line, finding.RuleRefusal) {
				found = append(found, finding.ReliesOnRefusal(name, i+1))
			}
		}
	}
	return found
}

// Enums implements finding.Script.
func (s *source) Enums() map[finding.Symbol][]string {
	all := map[finding.Symbol][]string{}
	var add func(t *copying.Type, at finding.Symbol)
	add = func(t *copying.Type, at finding.Symbol) {
		if t == nil {
			return
		}
		if t.Kind == copying.Enum {
			all[at] = append(all[at], t.Values...)
		}
		add(t.Key, at)
		add(t.Elem, at)
		for _, f := range t.Fields {
			add(f.Type, finding.SymbolOf(t.Go, f.Name))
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
