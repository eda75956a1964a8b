package sourcecheck

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

const (
	diverges   = "so a standby, a replay or a predicting client computes another state than the server"
	useService = "do it in a structs.Service, which runs outside the tick"
	races      = "it runs outside the tick, where it races with the handlers, and a failover loses it"
)

// A ban is a family of library functions and variables that game logic must not use.
type ban struct {
	rule             string
	always           bool // also without Def.Exact
	names            *regexp.Regexp
	consequence, fix string
}

func names(pattern string) *regexp.Regexp { return regexp.MustCompile("^(" + pattern + ")$") }

var bans = []ban{
	{"clock", false, names(`time\.(Now|Since|Until)`),
		"the clock differs in every run, " + diverges,
		"count ticks with t.N, start a timer with t.After, or set Def.Clock and use t.Now for the date"},
	{"clock", false, names(`time\.(Local|Time\.Local|LoadLocation|Unix(Milli|Micro)?)`),
		"the time zone differs between machines, " + diverges, "use UTC, or a time.FixedZone"},
	{"clock", true, names(`time\.Sleep`),
		"the whole match stands still meanwhile", "start a timer with t.After, or keep a deadline in ticks"},
	{"clock", true, names(`time\.(After|AfterFunc|Tick|NewTimer|NewTicker)`),
		"Go's timers fire outside the tick and are not saved, so a failover or a replay loses them",
		"start a timer with t.After, or keep a deadline in ticks"},
	{"random", false, names(`math/rand(/v2)?\.(N|(Int|Uint|Float|Norm|Exp)\w*|Perm|Shuffle|Read|Seed)` +
		`|crypto/rand\.\w+|uuid\.New(V4|V7)?|github\.com/google/uuid\.New(String|Random|V7)?`),
		"the result differs in every run, " + diverges,
		"use t.Rand, t.Shuffle or t.NewID; in Start, use game.NewRand(setup.Seed)"},
	{"random", false, names(`hash/maphash\.(MakeSeed|String|Bytes|Comparable|Hash\.Sum(64)?)`),
		"its seed differs in every process, " + diverges, "use hash/fnv"},
	{"math", false, names(`math\.(A?([sS]in|[cC]os|[tT]an)h?|Atan2|Sincos|Exp|Exp2|Expm1|Pow|Log|Log2|Log10|Log1p` +
		`|Hypot|Cbrt|Erf\w*|Gamma|Lgamma|[JY][01n])|math/cmplx\.(Abs|Exp|Log|Phase|Polar|Pow|Rect)`),
		"the last bit differs between processors, so a standby, a replay or a predicting client can diverge",
		"use multiplication, math.Sqrt or a table of constants"},
	{"log", false, names(`print|println|fmt\.Print\w*|os\.Std(out|err)|log\.(Logger\.)?Print\w*` +
		`|log/slog\.(Logger\.)?((Debug|Info|Warn|Error)(Context)?|Log|LogAttrs)`),
		"standbys, replays and predicting clients print it again, and a slow terminal delays the tick",
		`use t.Log("message", "key", value)`},
	{"io", true, names(`os\.Exit|log\.(Logger\.)?Fatal\w*`),
		"it ends the whole server with all its matches", "return an error, or panic, which affects only this match"},
	{"io", true, names(`net\.(\w+\.)?(Dial|Listen|Lookup)\w*|net\.\w*[cC]onn\.(Read|Write)\w*` +
		`|net/smtp\.(SendMail|Dial)|os/exec\.Command\w*|fmt\.Scan\w*` +
		`|net/http\.(Client\.)?(Get|Head|Post|PostForm|Do)|database/sql\.(Open|(DB|Tx|Conn|Stmt)\.\w+)` +
		`|github\.com/jackc/pgx.*\.(Exec|Query|QueryRow|Begin)|github\.com/redis/go-redis.*\.cmdable\.\w+`),
		"the match stands still until it returns, and it is repeated whenever the tick is run again, as in a replay",
		useService},
	{"io", true, names(`(os|io/ioutil)\.(WriteFile|Create\w*|OpenFile|Mkdir\w*|Remove\w*|Rename` +
		`|File\.(Write\w*|Sync))`),
		"the match waits for the disk, and the file stays behind when the match moves to another node", useService},
	{"io", false, names(`(os|io/ioutil)\.(Open|OpenRoot|ReadFile|ReadDir|Stat|Lstat|DirFS|File\.Read\w*)` +
		`|path/filepath\.(Glob|Walk|WalkDir)`),
		"files differ between machines, and browsers have none, " + diverges,
		"embed the file with go:embed, or read it in a structs.Service"},
	{"io", false, names(`(os|syscall)\.(Get\w+|LookupEnv|Environ|ExpandEnv|Hostname|Args|Stdin|Executable|User\w+Dir)` +
		`|runtime\.(NumCPU|NumGoroutine|GOMAXPROCS|ReadMemStats)`),
		"the value differs between processes, " + diverges, "pass the value in the match's settings"},
	{"goroutine", false, names(`sync\.WaitGroup\.Go|golang\.org/x/sync/errgroup\.Group\.Go`),
		"goroutines run in another order each time, " + diverges, "call the function directly"},
}

// portable has the replacements that give the same bits everywhere.
var portable = map[string]string{
	"math.Sin": "game.SinFloat", "math.Cos": "game.CosFloat", "math.Sincos": "game.SinFloat and game.CosFloat",
	"math.Tan": "game.SinFloat(x) / game.CosFloat(x)", "math.Atan2": "game.Atan2Float",
	"math.Atan": "game.Atan2Float(x, 1)", "math.Hypot": "math.Sqrt(x*x + y*y)",
	"math.Asin": "game.Atan2Float(x, math.Sqrt(1 - x*x))", "math.Acos": "game.Atan2Float(math.Sqrt(1 - x*x), x)",
}

// checkCalls reports what reaches outside the tick: banned functions, Go's durations, and goroutines.
func (c *checker) checkCalls() {
	for f, id := range each[*ast.Ident](c.logic) {
		e := c.qualified(id)
		if b, ok := c.banOf(e); ok {
			c.report(f, id, b.rule, "uses "+fullName(c.object(e)), b.consequence, b.fix)
		}
		if v := c.variable(e); v != nil && !inside(v.Pos(), f) && (!v.IsField() || holdsCode(v.Type())) {
			c.checkInitializer(f, e)
		}
	}
	for f, call := range each[*ast.CallExpr](c.logic) {
		if c.called(call) != "structs.Tick.After" || !c.isWhole(call.Args[0]) {
			continue
		}
		d := call.Args[0].(*ast.CallExpr).Args[0]
		if fullName(typeName(c.typeOf(d))) == "time.Duration" && !strings.Contains(text(d), "/") {
			c.report(f, call, "timer", "passes nanoseconds to "+text(call.Fun)+", which takes seconds",
				"the delay is a billion times too long", "pass ("+text(d)+").Seconds()")
		}
	}
	for f, start := range each[*ast.GoStmt](c.logic) {
		if !c.callsAny(f.body, "sync.WaitGroup.Wait") {
			c.report(f, start, "goroutine", "starts a goroutine", races,
				"call the function directly; use t.After for a delay, and a structs.Service for slow work")
		} else if b := bans[len(bans)-1]; c.game.Exact {
			c.report(f, start, b.rule, "starts a goroutine", b.consequence, b.fix)
		}
	}
}

// checkInitializer reports a variable such as "var now = time.Now" or "var seed = rand.Int()".
func (c *checker) checkInitializer(f *function, use ast.Expr) {
	for _, from := range c.sources[c.variable(use)] {
		for id := range all[*ast.Ident](from.Expr) {
			if !c.applies(id) || from.passed || c.logic.around(id) != nil || c.functionAt(id) !=
				c.functionAt(from.Expr) {
				continue
			}
			e := c.qualified(id)
			b, ok := c.banOf(e)
			differs := among(b.rule, "clock random math") || among(fullName(c.object(e)), "os.Getenv os.LookupEnv")
			if ok && (e == from.Expr || differs) && c.track().fate(use, nil) != logged {
				c.report(f, use, b.rule, "uses "+text(use)+", which comes from "+fullName(c.object(e)), b.consequence,
					b.fix)
			}
		}
	}
}

func (c *checker) banOf(e ast.Expr) (ban, bool) {
	o := c.object(e)
	if o == nil || c.isOwn(o) || !is[*types.Func](o) && !is[*types.Builtin](o) && !isGlobal(c.variable(e)) {
		return ban{}, false
	}
	name := fullName(o)
	for _, b := range bans {
		if (b.always || c.game.Exact) && b.names.MatchString(name) && !c.isHarmless(name, e) {
			if replacement := portable[name]; replacement != "" {
				b.fix = "use " + replacement
			}
			return b, true
		}
	}
	return ban{}, false
}

func (c *checker) isHarmless(name string, e ast.Expr) bool {
	call, ok := c.parent[e].(*ast.CallExpr)
	switch {
	case !ok || call.Fun != e:
		return false
	case strings.HasPrefix(name, "time.Unix"): // its result is in the local zone
		uses := []ast.Node{call}
		if _, ok := c.onlySource(c.variable(c.target(call))); ok {
			for _, use := range c.uses[c.variable(c.target(call))] {
				uses = append(uses, use)
			}
		}
		return !slices.ContainsFunc(uses, func(use ast.Node) bool {
			method, ok := c.parent[use].(*ast.SelectorExpr)
			return ok && among(method.Sel.Name, "Date Year Month Day YearDay Weekday ISOWeek Clock Hour Format")
		})
	case name == "math.Pow": // for a whole exponent it only multiplies
		exponent := nth(call.Args, 1)
		value := c.constant(exponent)
		return value == "1/2" || value != "" && !strings.ContainsAny(value, "/.") || c.isWhole(exponent)
	case among(name, "time.Now time.Since"): // a measurement
		return c.track().fate(call, nil) == logged
	}
	return strings.HasPrefix(text(e), "os.Std") // reported as logging
}

// isWhole reports whether e converts an integer.
func (c *checker) isWhole(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	return ok && c.info.Types[call.Fun].IsType() && isBasic(c.typeOf(call.Args[0]), types.IsInteger)
}
