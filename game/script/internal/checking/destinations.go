package checking

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

const quoted = "['\"`]([^'\"`$\\\\\n]*)['\"`]"

var (
	comment = regexp.MustCompile(`(?m)^[ \t]*(//|/?\*).*`)
	// sendCall matches up to the destination, if that is an object or a variable.
	sendCall   = regexp.MustCompile(`(\w+)\.send\(\s*\w+\s*,\s*(\{|\w+\s*,)`)
	transferOf = regexp.MustCompile(`^(?:\w+\.)?transfer\(\s*` + quoted)
	literal    = regexp.MustCompile(`^` + quoted + `\s*(?:as const\s*)?(?:[,;\n]|$)`)
	identifier = regexp.MustCompile(`^\w+$`)
)

// misdirected returns a finding for each call that sends one of a game's transfers to a game that does not exist, or
// does not accept it. It reads the source, because random matches may never get there. So it leaves out a destination
// whose game is computed.
func misdirected(sender Game, games []Game) (found []finding.Finding) {
	s := readSource(sender)
	for name, text := range s.texts {
		s.texts[name] = comment.ReplaceAllString(text, "")
	}
	for _, file := range s.files {
		text := s.texts[file]
		for _, at := range sendCall.FindAllStringSubmatchIndex(text, -1) {
			kind := transferOf.FindStringSubmatch(s.valueOf(text[at[2]:at[3]]))
			if kind == nil {
				continue
			}
			x, sends := transferCalled(sender, kind[1])
			to, known := s.gameOf(text[at[4]:], strings.Trim(text[at[4]:at[5]], ", \t\r\n"))
			if !sends || !known {
				continue
			}
			if problem, fix := whyRefused(x, to, games); problem != "" {
				found = append(found, finding.Finding{
					Rule: "transfer", File: file, Line: 1 + strings.Count(text[:at[0]], "\n"),
					Problem: problem, Consequence: "every such transfer is refused", Fix: fix,
				})
			}
		}
	}
	return found
}

func transferCalled(g Game, name string) (declaration.Transfer, bool) {
	for _, x := range g.Declared.Transfers {
		if x.Name == name {
			return x, true
		}
	}
	return declaration.Transfer{}, false
}

// whyRefused returns nothing if a game may accept a transfer. Without a name, the game is that of the sender, which may
// be any that has the transfer.
func whyRefused(x declaration.Transfer, to string, games []Game) (problem, fix string) {
	var all, receivers []string
	for _, g := range games {
		all = append(all, g.Def.Name)
		if _, has := transferCalled(g, x.Name); g.Def.Name != to && (to != "" || !has) {
			continue
		}
		if handles(g, dynamic.Arrival, x.Name) || !x.HasData && g.Def.Named != nil { // see calls.Accepts
			return "", ""
		}
		receivers = append(receivers, g.Def.Name)
	}
	if receivers == nil {
		return fmt.Sprintf("the transfer %s goes to the game %q, which this program does not have", x.Name, to),
			"name one of its games: " + strings.Join(all, ", ")
	}
	return fmt.Sprintf("the transfer %s goes to the game %s, which does not accept it", x.Name,
		strings.Join(receivers, " or ")), "add arrival(...) for it to the handlers of that game"
}

// valueOf returns the source from the value of a variable on, or "" unless exactly one place gives it one.
func (s *source) valueOf(name string) string {
	if !identifier.MatchString(name) {
		return ""
	}
	assignment := regexp.MustCompile(`(?:^|[^\w.])` + name + `\s*(?::\s*[\w.<>]+\s*)?=\s*([^=>\s])`)
	var values []string
	for _, text := range s.texts {
		for _, at := range assignment.FindAllStringSubmatchIndex(text, -1) {
			values = append(values, text[at[2]:])
		}
	}
	if len(values) != 1 {
		return ""
	}
	return values[0]
}

// gameOf returns the game of the destination with which a text begins, or "" if it names none. first is the
// destination's variable, or its brace.
func (s *source) gameOf(text, first string) (name string, known bool) {
	if first != "{" {
		if text = s.valueOf(first); !strings.HasPrefix(text, "{") {
			return "", false
		}
	}
	members, closed := membersOf(text)
	computed := func(member string) bool { return strings.HasPrefix(member, "...") || member == "game" }
	if !closed || slices.ContainsFunc(members, computed) {
		return "", false
	}
	for _, member := range members {
		key, value, _ := strings.Cut(member, ":")
		key, value = strings.Trim(key, `'" `), strings.TrimSpace(value)
		if key == "game" {
			if m := literal.FindStringSubmatch(value); m != nil {
				return m[1], true
			}
			if m := literal.FindStringSubmatch(s.valueOf(value)); m != nil {
				return m[1], true
			}
			return "", false
		}
		if key != "" && !identifier.MatchString(key) { // it may hide the game
			return "", false
		}
	}
	return "", true
}

// membersOf splits the object literal with which a text begins.
func membersOf(text string) (members []string, closed bool) {
	depth, start := 0, 1
	for i, c := range text {
		switch c {
		case '{', '(', '[':
			depth++
		case '}', ')', ']':
			depth--
		}
		if depth == 0 || depth == 1 && c == ',' {
			members, start = append(members, strings.TrimSpace(text[start:i])), i+1
		}
		if depth == 0 {
			return members, true
		}
	}
	return nil, false
}
