package sourcecheck

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
)

type line struct {
	file   string
	number int
}

// position disregards //line comments, so that a finding is in the file in which it can be silenced.
func (s *Source) position(p token.Pos) token.Position { return s.fset.PositionFor(p, false) }

func (s *Source) inTest(p token.Pos) bool {
	return strings.HasSuffix(s.position(p).Filename, "_test.go")
}

// Locate gives a finding without a File the position of its Symbol, if the author has declared that. It makes a File
// absolute that begins with an import path, as those of a program built with -trimpath do.
func (s *Source) Locate(f finding.Finding) finding.Finding {
	if f.File != "" {
		dir, name := path.Split(filepath.ToSlash(f.File))
		if p := s.packages[path.Clean(dir)]; p != nil && p.own {
			f.File = filepath.Join(p.Dir, name)
		} else if filepath.IsAbs(f.File) {
			f.File = filepath.Clean(f.File) // the runtime uses slashes on Windows too
		}
		return f
	}
	for _, t := range s.lookup(f.Symbol) {
		member, _, _ := types.LookupFieldOrMethod(t.Type(), true, t.Pkg(), f.Symbol.Member)
		if member != nil && s.isOwn(member) {
			at := s.position(member.Pos())
			f.File, f.Line = at.Filename, at.Line
			break
		}
		if at := s.position(t.Pos()); f.File == "" {
			f.File, f.Line = at.Filename, at.Line
		}
	}
	return f
}

// lookup returns the types that a symbol may mean. There can be several, because functions declare types too.
func (s *Source) lookup(symbol finding.Symbol) (found []*types.TypeName) {
	name, _, _ := strings.Cut(symbol.Type, "[")
	for _, t := range s.typeNames {
		if t.Name() == name &&
			(t.Pkg().Path() == symbol.Package || symbol.Package == "main" && t.Pkg().Name() == "main") {
			found = append(found, t)
		}
	}
	return found
}

// Silenced reports whether a comment at the end of a located finding's line, or among those above it, silences it; see
// finding.Ignored.
func (s *Source) Silenced(f finding.Finding) bool {
	rules := s.ignored[line{filepath.Clean(f.File), f.Line}]
	return slices.Contains(rules, f.Rule) || slices.Contains(rules, finding.AllRules)
}

// Silencing returns the lines on which a comment silences a rule by its name, in order.
func (s *Source) Silencing(rule string) (lines []token.Position) {
	for at, rules := range s.ignored {
		if slices.Contains(rules, rule) {
			lines = append(lines, token.Position{Filename: at.file, Line: at.number})
		}
	}
	slices.SortFunc(lines, func(a, b token.Position) int {
		return cmp.Or(cmp.Compare(a.Filename, b.Filename), cmp.Compare(a.Line, b.Line))
	})
	return lines
}

func (s *Source) readDirectives(file *ast.File, content []byte) {
	for _, group := range file.Comments {
		for _, comment := range group.List {
			rules := finding.Ignored(comment.Text)
			if rules == nil {
				continue
			}
			at := s.position(comment.Pos())
			target := line{at.Filename, at.Line}
			if len(bytes.TrimSpace(content[at.Offset-at.Column+1:at.Offset])) == 0 {
				target.number = s.position(group.End()).Line + 1
			}
			s.ignored[target] = append(s.ignored[target], rules...)
		}
	}
}
