package server

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// The errors of package flag that are reworded.
var (
	invalidValue = regexp.MustCompile(`^invalid (?:boolean )?value (".*") for (?:flag )?-([a-z0-9-]+): (.*)$`)
	flagErrors   = strings.NewReplacer(
		"flag provided but not defined: -", "unknown flag --", "flag needs an argument: -", "missing value for --")
)

// newFlags returns a flag set with the flags that all commands have.
func newFlags(command string) *flag.FlagSet {
	fs := flag.NewFlagSet(command, flag.ContinueOnError)
	fs.SetOutput(io.Discard) // the caller reports errors, in one line
	fs.String("log-level", "info", "minimum log `LEVEL`: debug, info, warn or error")
	fs.String("log-format", "text", "log `FORMAT`: text or json")
	return fs
}

// Parse sets the flags from Args, where flags and positional arguments may come in any order, and sets the remaining
// flags from the environment. It returns the positional arguments, of which there must be atLeast to atMost; a negative
// atMost means no limit. If help was requested, Parse prints it and returns [flag.ErrHelp].
func (c *Call) Parse(atLeast, atMost int) ([]string, error) {
	var positional []string
	for args := c.Args; ; {
		if err := c.Flags.Parse(args); err != nil {
			return nil, c.parseError(err)
		}
		after := c.Flags.Args()
		c.flagArgs = append(c.flagArgs, args[:len(args)-len(after)]...)
		if len(after) == 0 {
			break
		}
		if n := len(args) - len(after); n > 0 && args[n-1] == "--" {
			positional = append(positional, after...)
			break
		}
		positional, args = append(positional, after[0]), after[1:]
	}
	if err := c.parseEnvironment(); err != nil {
		return nil, err
	}
	usage := fmt.Sprintf("(usage: %s %s)", c.program.name(), c.command.synopsis())
	switch {
	case len(positional) < atLeast:
		return nil, fmt.Errorf("missing argument %s", usage)
	case atMost >= 0 && len(positional) > atMost:
		return nil, fmt.Errorf("too many arguments: %s %s", unexpected(positional[atMost]), usage)
	}
	return positional, nil
}

func (c *Call) parseError(err error) error {
	if errors.Is(err, flag.ErrHelp) {
		c.printHelp()
		return err
	}
	text := flagErrors.Replace(err.Error())
	if m := invalidValue.FindStringSubmatch(err.Error()); m != nil {
		text = fmt.Sprintf("invalid value %s for --%s: %v", m[1], m[2], explain(c.Flags.Lookup(m[2]), errors.New(m[3])))
	}
	return fmt.Errorf("%s (see %s help %s)", text, c.program.name(), c.command.Name)
}

// unexpected names a surplus argument and its likely cause.
func unexpected(arg string) string {
	if _, err := strconv.ParseBool(arg); err == nil {
		return fmt.Sprintf("%q; write the value of a boolean flag as --flag=%s", arg, arg)
	}
	if strings.TrimLeft(arg, "\u2010\u2011\u2012\u2013\u2014\u2212") != arg { // editors turn two hyphens into a dash
		return fmt.Sprintf("%s; flags begin with two plain hyphens", quoteArgument(arg))
	}
	return quoteArgument(arg)
}

// quoteArgument quotes an argument for an error, unless it may be a database's address with its password.
func quoteArgument(arg string) string {
	if store.HasPassword(arg) && strings.ContainsAny(arg, "@=") {
		return "(an address; not shown)"
	}
	return strconv.Quote(arg)
}

// given reports whether a flag was set by an argument or by its variable.
func (c *Call) given(name string) (given bool) {
	c.Flags.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	return given
}

// variable returns the name of a flag's environment variable.
func variable(name string) string {
	return "OVERTIME_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

func (c *Call) parseEnvironment() (err error) {
	c.Flags.VisitAll(func(f *flag.Flag) {
		v := unquote(c.Getenv(variable(f.Name)))
		if v == "" || err != nil || c.given(f.Name) {
			return
		}
		if err = c.Flags.Set(f.Name, v); err != nil {
			err = fmt.Errorf("invalid value %q for %s: %w", v, variable(f.Name), explain(f, err))
		}
	})
	return err
}

// unquote removes the final line feed of a file and the quotes that Docker's env files keep.
func unquote(s string) string {
	s = strings.TrimSpace(s)
	if n := len(s); n >= 2 && s[0] == s[n-1] && (s[0] == '"' || s[0] == '\'') {
		s = strings.TrimSpace(s[1 : n-1])
	}
	return s
}

// explain says what a value must look like, where package flag only says "parse error".
func explain(f *flag.Flag, err error) error {
	get, ok := f.Value.(flag.Getter)
	if !ok {
		return err
	}
	switch get.Get().(type) {
	case time.Duration:
		return errors.New("want a duration with its unit, such as 60s or 5m")
	case bool:
		return errors.New("want true or false")
	case float64:
		return errors.New("want a number such as 0.5")
	case int:
		return errors.New("want an integer")
	}
	return err
}

func (c *Call) flagValue(name string) string { return c.Flags.Lookup(name).Value.String() }

// Logger returns a logger configured by --log-level and --log-format, or an error if either is invalid. If neither was
// given and the program's Config has a logger, it returns that one. Call it after [Call.Parse].
func (c *Call) Logger() (*slog.Logger, error) {
	if log := c.program.Config.Log; log != nil && !c.given("log-level") && !c.given("log-format") {
		return log, nil
	}
	var level slog.Level
	if name := c.flagValue("log-level"); strings.EqualFold(name, "warning") {
		level = slog.LevelWarn
	} else if err := level.UnmarshalText([]byte(name)); err != nil {
		return nil, fmt.Errorf("--log-level %q: want debug, info, warn or error", name)
	}
	opt := &slog.HandlerOptions{Level: level}
	switch strings.ToLower(c.flagValue("log-format")) {
	case "text":
		return slog.New(slog.NewTextHandler(c.Stderr, opt)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(c.Stderr, opt)), nil
	}
	return nil, fmt.Errorf("--log-format %q: want text or json", c.flagValue("log-format"))
}

// coresValue is a number of cores, also in thousandths as Kubernetes writes them.
type coresValue float64

func (v *coresValue) String() string { return strconv.FormatFloat(float64(*v), 'g', -1, 64) }

func (v *coresValue) Set(text string) error {
	text, thousandths := strings.CutSuffix(text, "m")
	cores, err := strconv.ParseFloat(text, 64)
	if err != nil || !(cores >= 0) {
		return errors.New("want a number of cores, such as 2, 0.5 or 500m")
	}
	if thousandths {
		cores /= 1000
	}
	*v = coresValue(cores)
	return nil
}

// listValue is a list flag, separated by commas or white space. The first use replaces the default; further uses
// append to the list.
type listValue struct {
	list *[]string
	set  bool
}

func listOf(list *[]string) flag.Value { return &listValue{list: list} }

func (v *listValue) String() string {
	if v.list == nil {
		return ""
	}
	return strings.Join(*v.list, ",")
}

func (v *listValue) Set(s string) error {
	if !v.set {
		*v.list, v.set = nil, true
	}
	*v.list = append(*v.list, strings.FieldsFunc(s, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })...)
	return nil
}
