package main

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// parse reads promises, a line each.
func parse(t *testing.T, lines ...string) promises {
	t.Helper()
	file := filepath.Join(t.TempDir(), "promises")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := readPromises(file)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// What may become of a promise, and what may not.
func TestBreaks(t *testing.T) {
	for _, c := range []struct {
		old, now string
		broken   bool
	}{
		{"GET /v1/x", "GET /v1/x", false},
		{"GET /v1/x", "GET /v1/y", true},
		{"x | is integer", "x | is string", true},
		{"x | always | is string", "x | is string", true},
		{"x | is string", "x | always | is string", false},
		{"x | at most 200", "x | at most 300", false},
		{"x | at most 200", "x", false},
		{"x | at most 200", "x | at most 100", true},
		{"x", "x | at most 100", true},
		{"x | at least 1", "x | at least 0", false},
		{"x | at least 1", "x | at least 2", true},
		{"x", "x | at least 0", false},
		{"x | needs a b", "x | needs b", false},
		{"x | needs a", "x | needs a b", true},
		{"x", "x | needs a", true},
		{`x | one of "a" "b"`, `x | one of "a" "b" "c"`, false},
		{`x | one of "a" "b"`, `x | one of "a"`, true},
		{"x", `x | one of "a"`, true},
		{"x | like ^a$", "x", false},
		{"x | like ^a$", "x | like ^b$", true},
		{"overtime serve --bots | default 1 | is value", "overtime serve --bots | default 2 | is value", true},
	} {
		got := parse(t, c.old).breaks(parse(t, c.now, "something | is new"))
		if len(got) > 0 != c.broken {
			t.Errorf("%q, now %q: %q", c.old, c.now, got)
		}
	}
}

func TestAllowed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "allowed")
	write := func(s string) allowed {
		if err := os.WriteFile(file, []byte(s), 0o600); err != nil {
			t.Fatal(err)
		}
		a, err := readAllowed(file)
		if err != nil {
			return nil
		}
		return a
	}
	a := write("# corrected\nx: is gone -- it never was there\ny: is gone -- nobody could use it\n")
	if rest := a.filter([]string{"x: is gone", "z: is gone"}); !slices.Equal(rest, []string{"z: is gone"}) {
		t.Errorf("left %q", rest)
	}
	if unused := a.unused(); !slices.Equal(unused, []string{"y: is gone"}) {
		t.Errorf("unused %q", unused)
	}
	if write("x: is gone\n") != nil || write("x: is gone -- so\n") != nil {
		t.Error("a line without a reason is taken")
	}
}

// change writes a file anew with each text replaced by the one after it.
func change(t *testing.T, from, to string, texts ...string) string {
	t.Helper()
	b, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	s := string(b)
	for i := 0; i < len(texts); i += 2 {
		if !strings.Contains(s, texts[i]) {
			t.Fatalf("%s has no %q", from, texts[i])
		}
		s = strings.Replace(s, texts[i], texts[i+1], 1)
	}
	if err := os.WriteFile(to, []byte(s), 0o600); err != nil {
		t.Fatal(err)
	}
	return to
}

const schema = "../../schema/protocol.fbs"

func TestWire(t *testing.T) {
	old := promises{}
	if err := old.wire(schema); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		texts  []string
		broken bool
	}{
		"a field at the end":   {[]string{"table Move { url:string (id: 0);", "table Move { more:uint (id: 2); url:string (id: 0);"}, false},
		"a table":              {[]string{"root_type", "table New { x:uint (id: 0); }\nroot_type"}, false},
		"another type":         {[]string{"ping:uint (id: 5)", "ping:ulong (id: 5)"}, true},
		"another place":        {[]string{"url:string (id: 0); token:string (id: 1)", "url:string (id: 1); token:string (id: 0)"}, true},
		"a field that is gone": {[]string{"leave:bool (id: 7);", ""}, true},
		"a struct that grows":  {[]string{"held_us:ushort;", "held_us:ushort; more:ushort;"}, true},
	} {
		now := promises{}
		if err := now.wire(change(t, schema, filepath.Join(t.TempDir(), "x.fbs"), c.texts...)); err != nil {
			t.Fatal(err)
		}
		if got := old.breaks(now); len(got) > 0 != c.broken {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestOperations(t *testing.T) {
	const doc = `{"paths":{"/v1/x":{"post":{
		"parameters":[{"in":"query","name":"limit","schema":{"type":"integer","maximum":100}}],
		"requestBody":{"content":{"application/json":{"schema":{"$ref":"#/components/schemas/In"}}}},
		"responses":{"200":{"content":{"application/json":{"schema":{"type":"object","required":["id"],"properties":{"id":{"type":"string"}}}}},"description":"OK"},
			"404":{"description":"type urn:a, urn:b"}}}}},
		"components":{"schemas":{"In":{"type":"object","properties":{"seats":{"type":"integer","maximum":200}}}}}}`
	old := promises{}
	if err := old.operations([]byte(doc)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		from, to string
		broken   bool
	}{
		{`"seats":{`, `"more":{"type":"string"},"seats":{`, false},
		{`"id":{"type":"string"}`, `"id":{"type":"string"},"more":{"type":"string"}`, false},
		{`"/v1/x":{"post"`, `"/v1/x":{"put"`, true},
		{`"name":"limit"`, `"name":"count"`, true},
		{`"in":"query",`, `"in":"query","required":true,`, true},
		{`"maximum":200`, `"maximum":20`, true},
		{`"seats":{"type":"integer"`, `"seats":{"type":"string"`, true},
		{`"seats":{"type":"integer"`, `"seats":{"type":"number"`, false},
		{`"In":{"type":"object",`, `"In":{"type":"object","required":["seats"],`, true},
		{`"required":["id"],`, ``, true},
		{`"id":{"type":"string"}`, `"id":{"type":"integer"}`, true},
		{`"type urn:a, urn:b"`, `"type urn:a"`, true},
		{`"200":`, `"202":`, true},
	} {
		now := promises{}
		if err := now.operations([]byte(strings.Replace(doc, c.from, c.to, 1))); err != nil {
			t.Fatal(err)
		}
		if got := old.breaks(now); len(got) > 0 != c.broken {
			t.Errorf("%s in place of %s: %q", c.to, c.from, got)
		}
	}
}

// The released declarations are changed here, so that what there is now breaks them.
func TestGoBreaks(t *testing.T) {
	t.Chdir("..")
	file := change(t, goFile, filepath.Join(t.TempDir(), "go.txtar"),
		"const MaxSeats = ", "const Gone = 1\nconst MaxSeats = 1 + ",
		"type Brain interface{ Think(v View, me uint32) Input }", "type Brain interface{}",
		"type Seat struct {", "type Seat struct { Lost int\n",
		"const EventJoin EventKind = 1", "const EventJoin EventKind = 9",
		"type Welcome struct {", "type Welcome struct { Lost int\n", // which only a signature names
	)
	got, err := goBreaks("..", file)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"game.Gone: removed", "game.MaxSeats: value changed", "game.EventJoin: value changed",
		"game.Brain.Think: added", "bots.Seat.Lost: removed", "schema.Welcome.Lost: removed",
	} {
		if !slices.ContainsFunc(got, func(s string) bool { return strings.Contains(s, want) }) {
			t.Errorf("nothing about %s in %q", want, got)
		}
	}
}

func TestOnlyWhatTheManualListsIsPromised(t *testing.T) {
	a, err := goDeclarations("../..")
	if err != nil {
		t.Fatal(err)
	}
	text := string(txtar.Format(a))
	for part, want := range map[string]bool{
		"type Tick struct": true, "var ErrUnreachable": true, "func Play(": true, "const CloseReplaced": true,
		"-- game/loop/": false, "-- netcode/token/": false, "func NewLimiter(": false,
	} {
		if strings.Contains(text, part) != want {
			t.Errorf("%q is promised: %v", part, !want)
		}
	}
}

func TestLibraryNames(t *testing.T) {
	p := promises{}
	p.typescript("overtime/game", `export interface Tick {
  readonly now: number;
  /** @internal */
  flush(): void;
  send<T>(to: number): void;
}
export function rules() {
  check(1);
}
function hidden() {}
`)
	got := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(p)), " "), "library overtime/game ", "")
	if want := "Tick Tick.now Tick.send rules"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWebBreaks(t *testing.T) {
	t.Chdir("..")
	dir, err := os.MkdirTemp("api", "web") // as deep as the original, so that its imports lead to the client
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, os.DirFS(released)); err != nil {
		t.Fatal(err)
	}
	change(t, webFile, filepath.Join(dir, "web.d.ts"),
		"    next(): number;", "    next(): string;",
		"export interface Welcome {", "export interface Welcome { readonly lost: string;",
		"    giveUpMs?: number;", "    giveUpMs?: string;",
		"export interface BackoffOptions {", "export interface BackoffOptions { optional?: number;",
		"'ended';", "'gone';")
	got, err := webBreaks(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	all := strings.Join(got, "\n")
	for _, want := range []string{
		"'typeof Backoff'", "'lost'", "'giveUpMs' are incompatible", `"ended"`, `"optional"`,
	} {
		if !strings.Contains(all, want) {
			t.Errorf("nothing about %s in %s", want, all)
		}
	}
}
