// Package sourcecheck finds likely mistakes in the source of a game's logic, which is the code that its handlers reach
// in the author's module. A rule stays silent where the code may well be right.
//
// [Load] parses and indexes the source. [Source.Check] finds the game's definition (definition.go), follows its
// handlers (logic.go), and runs the rules (rule_*.go). These share three analyses: where a value comes from
// (values.go), what a function changes (changes.go), and what becomes of a value (fate.go).
package sourcecheck

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// A Game identifies one of the games in a Source.
type Game struct {
	Name  string         // Def.Name
	State finding.Symbol // the S of structs.Rules[S], or the type that implements game.Match
	Exact bool           // Def.Exact, which enables the rules that only concern determinism
}

// checker holds the state of one call of Check.
type checker struct {
	*Source
	game Game
	definition
	logic *logic

	arguments map[*types.Var][]source // of the calls that values has followed, by parameter
	changed   map[*function][]change  // the results of changes
	findings  []finding.Finding
}

var steps = []func(*checker){
	(*checker).findLogic,
	(*checker).checkCalls,
	(*checker).checkGlobals,
	(*checker).checkMapOrder,
	(*checker).checkCopies,
	(*checker).checkDeclared,
	(*checker).checkGrowth,
	(*checker).checkLeave,
	(*checker).checkRefunds,
	(*checker).checkDeadlines,
}

// Check returns the findings in the logic of g, sorted by position, including those that are [Source.Silenced]. Their
// files are absolute. A game that is not in the source has none.
func (s *Source) Check(g Game) []finding.Finding {
	findings, _ := s.check(g)
	return findings
}

// check also returns the panics of its steps. A fault in a rule must not fail the test of a correct game.
func (s *Source) check(g Game) (_ []finding.Finding, panics []any) {
	c := &checker{Source: s, game: g, arguments: map[*types.Var][]source{}, changed: map[*function][]change{}}
	for _, step := range steps {
		func() {
			defer func() {
				if p := recover(); p != nil {
					panics = append(panics, p)
				}
			}()
			step(c)
		}()
	}
	compare := func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Rule, b.Rule))
	}
	slices.SortStableFunc(c.findings, compare)
	return slices.CompactFunc(c.findings, func(a, b finding.Finding) bool { return compare(a, b) == 0 }), panics
}

// report adds a finding at n. The problem continues a sentence that begins with the name of f.
func (c *checker) report(f *function, n ast.Node, rule, problem, consequence, fix string) {
	problem = f.name + " " + problem
	if route := c.logic.route(f); route != "" {
		problem += "; reached by " + route
	}
	at := c.position(n.Pos())
	c.findings = append(c.findings, finding.Finding{
		Rule: rule, Problem: problem, Consequence: consequence, Fix: fix, File: at.Filename, Line: at.Line,
	})
}
