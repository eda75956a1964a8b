// Package sourcecheck finds likely mistakes in the source of a game's logic, which is the code that its handlers reach
// in the author's module. A rule stays silent where the code may well be right.
//
// [Load] parses and indexes the source. [Source.Check] finds the game's definition (definition.go), follows its
// handlers (logic.go), and runs the rules (rule_*.go). These share three analyses: where a value comes from
// (values.go), what a function changes (changes.go), and what becomes of a value (fate.go).
package sourcecheck

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"runtime/debug"
	"slices"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// A Game identifies one of the games in a Source.
type Game struct {
	Name  string         // Def.Name
	State finding.Symbol // the S of structs.Rules[S], or the type that implements game.Match
	Exact bool           // Def.Exact, which enables the rules that only concern determinism

	OnStructs bool // it is made from a structs.Rules
}

// A Report is the result of [Source.Check]. Its files are absolute.
type Report struct {
	Findings   []finding.Finding // sorted by position, including those that are [Source.Silenced]
	Unfollowed []finding.Finding // the handlers that no rule has read; only Problem and the position are set
}

// checker holds the state of one call of Check.
type checker struct {
	*Source
	game Game
	definition
	logic *logic

	arguments map[*types.Var][]source // of the calls that values has followed, by parameter
	changed   map[*function][]change  // the results of changes
	followed  map[ast.Expr]bool       // by the current search for the uses of a list or pointer
	findings  []finding.Finding

	unfollowed []finding.Finding
}

var steps = []func(*checker){
	(*checker).findLogic,
	(*checker).findUnfollowed,
	(*checker).checkCalls,
	(*checker).checkGlobals,
	(*checker).checkOutsideWrites,
	(*checker).checkMapOrder,
	(*checker).checkCopies,
	(*checker).checkDiscarded,
	(*checker).checkDeclared,
	(*checker).checkGrowth,
	(*checker).checkLeave,
	(*checker).checkRefunds,
	(*checker).checkDeadlines,
	(*checker).checkSenders,
	(*checker).checkLateSaves,
	(*checker).checkZeroSaves,
	(*checker).checkTeams,
	(*checker).checkScorer,
	(*checker).checkFieldValues,
	(*checker).checkInputFields,
	(*checker).checkRebuilt,
	(*checker).checkRewinds,
}

// Check applies the rules to the logic of g. A game that is not in the source has no findings.
//
// The error reports the first panic of a rule, which is no fault of the game. The other rules still run.
func (s *Source) Check(g Game) (_ Report, err error) {
	c := &checker{
		Source: s, game: g,
		arguments: map[*types.Var][]source{}, changed: map[*function][]change{}, followed: map[ast.Expr]bool{},
	}
	for _, step := range steps {
		func() {
			defer func() {
				if p := recover(); p != nil {
					err = cmp.Or(err, fmt.Errorf("a source rule panicked: %v\n%s", p, debug.Stack()))
				}
			}()
			step(c)
		}()
	}
	compare := func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Rule, b.Rule))
	}
	slices.SortStableFunc(c.findings, compare)
	c.findings = slices.CompactFunc(c.findings, func(a, b finding.Finding) bool { return compare(a, b) == 0 })
	return Report{Findings: c.findings, Unfollowed: c.unfollowed}, err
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

// firstVisit reports whether the current search has yet to follow e, which must be in the logic.
func (c *checker) firstVisit(e ast.Expr) bool {
	seen := c.followed[e]
	c.followed[e] = true
	return !seen && c.logic.around(e) != nil
}
