package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// engines adds the public names of the C# and Godot clients, and the values of their constants. It reads the sources
// as text, so that make api needs neither .NET nor Godot. Signatures are not compared.
func (p promises) engines(root string) error {
	for pattern, add := range map[string]func(source string){
		"netcode/unity/Runtime/*/*.cs":             p.csharp,
		"netcode/godot/addons/overtime/*.gd":       p.gdscript,
		"netcode/godot/addons/overtime/level/*.gd": p.gdscript,
	} {
		files, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(files) == 0 {
			return cmp.Or(err, fmt.Errorf("no file matches %s", pattern))
		}
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			add(string(source))
		}
	}
	return nil
}

// enum adds the comma-separated members of an enum. One without a value is one more than the one before it.
func (p promises) enum(owner, body string) {
	next := 0
	for member := range strings.SplitSeq(body, ",") {
		name, value, _ := strings.Cut(member, "=")
		value = cmp.Or(strings.TrimSpace(value), strconv.Itoa(next))
		if n, err := strconv.Atoi(value); err == nil {
			next = n + 1
		}
		if name = strings.TrimSpace(name); name != "" {
			p.add(owner+"."+name, "is", value)
		}
	}
}

var (
	// csToken matches a comment, a directive, a string, a character, or else one byte.
	csToken  = regexp.MustCompile(`(?s)//[^\n]*|/\*.*?\*/|#[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|.`)
	csPublic = regexp.MustCompile(`^(?:\[[^\]]*\] ?)*(?:public|protected) `)
	csType   = regexp.MustCompile(`^[^(=]*?\b(namespace|class|struct|interface|enum|record) ([\w.]+)`)
	csConst  = regexp.MustCompile(`\bconst \w+ (.*)`)
	// csMember matches the first name that is followed by parameters, a value or nothing.
	csMember = regexp.MustCompile(`(\w+)(?:<[\w, ]+>)?(?:\(| =|$)|\b(this)\[|\b(operator \S+?)\(`)
)

// csharp adds the public and protected names of a C# file.
func (p promises) csharp(source string) {
	type scope struct{ name, kind string } // the zero scope is not public, or is the body of a member
	scopes := []scope{{"csharp ", "namespace"}}
	var text strings.Builder
	for _, token := range csToken.FindAllString(source, -1) {
		if token != "{" && token != "}" && token != ";" {
			if !strings.HasPrefix(token, "//") && !strings.HasPrefix(token, "/*") && token[0] != '#' {
				text.WriteString(token)
			}
			continue
		}
		outer, inner := scopes[len(scopes)-1], scope{}
		declaration := strings.Join(strings.Fields(text.String()), " ")
		text.Reset()
		public := outer.kind != "" && (csPublic.MatchString(declaration) || outer.kind == "interface")
		switch t := csType.FindStringSubmatch(declaration); {
		case outer.kind == "enum":
			p.enum(strings.TrimSuffix(outer.name, "."), declaration)
		case t != nil && t[1] == "namespace":
			inner = scope{outer.name + t[2] + ".", t[1]}
		case t != nil && public:
			inner = scope{outer.name + t[2] + ".", t[1]}
			p.add(outer.name + t[2])
		case public && csConst.MatchString(declaration):
			p.enum(strings.TrimSuffix(outer.name, "."), csConst.FindStringSubmatch(declaration)[1])
		case public:
			if m := csMember.FindStringSubmatch(declaration); m != nil {
				p.add(outer.name + cmp.Or(m[1], m[2], m[3]))
			}
		}
		if token == "{" {
			scopes = append(scopes, inner)
		} else if token == "}" && len(scopes) > 1 {
			scopes = scopes[:len(scopes)-1]
		}
	}
}

var (
	gdComment = regexp.MustCompile(`(?m)(?:^|\s)#.*`)
	gdClass   = regexp.MustCompile(`(?m)^class_name (\w+)`)
	// gdMember matches the indentation, the keyword, the name, and the value of a constant or the body of an enum.
	gdMember = regexp.MustCompile(
		`(?m)^(\t?)(?:@\w+(?:\(.*?\))? )*(?:static )?(class|func|var|const|signal|enum) (\w*)` +
			`(?: ?\{([^}]*)|.*?= (.*))?`)
)

// gdscript adds the names of a GDScript file that has a class_name. Names with a leading underscore are private.
func (p promises) gdscript(source string) {
	class := gdClass.FindStringSubmatch(source)
	if class == nil {
		return
	}
	top, inner := "gdscript "+class[1], "" // inner is the public inner class whose members follow, if any
	p.add(top)
	for _, m := range gdMember.FindAllStringSubmatch(gdComment.ReplaceAllString(source, ""), -1) {
		owner, keyword, name := inner, m[2], m[3]
		if m[1] == "" {
			owner, inner = top, ""
		}
		if owner == "" || strings.HasPrefix(name, "_") {
			continue
		}
		name = strings.TrimSuffix(owner+"."+name, ".") // an enum may have no name
		p.add(name)
		switch keyword {
		case "class":
			inner = name
		case "const":
			p.add(name, "is", m[5])
		case "enum":
			p.enum(name, m[4])
		}
	}
}
