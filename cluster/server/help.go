package server

import (
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
)

func isHelpFlag(arg string) bool { return arg == "-h" || arg == "-help" || arg == "--help" }

func (c *Command) synopsis() string { return strings.TrimSpace(c.Name + " " + c.Args) }

// usage lists the commands.
func (p *Program) usage(w io.Writer) {
	if p.Tool != nil {
		fmt.Fprint(w, "Overtime is a game session server.\n\nUsage:\n\n")
	} else {
		fmt.Fprintf(w, "%s is a game server built with Overtime. The default command is serve.\n\nUsage:\n\n", p.name())
	}
	for _, cmd := range p.commands() {
		fmt.Fprintf(w, "  %s %-24s %s\n", p.name(), cmd.synopsis(), cmd.Summary)
	}
	fmt.Fprint(w, "\nEvery flag is also an environment variable: --max-matches is OVERTIME_MAX_MATCHES.\n"+
		"In place of a file with keys or settings, env:NAME reads the variable NAME.\n")
}

func help(c *Call) error {
	if len(c.Args) == 0 || c.Args[0] == "help" || isHelpFlag(c.Args[0]) {
		c.program.usage(c.Stdout)
		return nil
	}
	cmd := c.program.lookup(c.Args[0])
	if cmd == nil {
		return fmt.Errorf("unknown command %q", c.Args[0])
	}
	return cmd.Run(c.helpCall(cmd, c.Stdout))
}

// helpCall returns a call that makes cmd define its flags and print its help to w.
func (c *Call) helpCall(cmd *Command, w io.Writer) *Call {
	return &Call{
		Process: Process{Stdout: w, Stderr: w}, Args: []string{"-h"}, Flags: newFlags(cmd.Name),
		Context: c.Context, Force: c.Force, program: c.program, command: cmd, allHelp: true,
	}
}

// flagGroup is a section of a command's help.
type flagGroup struct {
	title string
	names []string
}

// group lists the flags that define adds under a title in the help.
func (c *Call) group(title string, define func()) {
	before := map[string]bool{}
	c.Flags.VisitAll(func(f *flag.Flag) { before[f.Name] = true })
	define()
	g := flagGroup{title: title}
	c.Flags.VisitAll(func(f *flag.Flag) {
		if !before[f.Name] {
			g.names = append(g.names, f.Name)
		}
	})
	c.groups = append(c.groups, g)
}

// printHelp writes the command's help to standard output.
func (c *Call) printHelp() {
	cmd, name := c.command, c.program.name()
	fmt.Fprintf(c.Stdout, "Usage: %s %s\n", name, cmd.synopsis())
	if cmd.Summary != "" {
		fmt.Fprintf(c.Stdout, "\n%s%s.\n", strings.ToUpper(cmd.Summary[:1]), cmd.Summary[1:])
	}
	groups := append(slices.Clone(c.groups), flagGroup{"Logs", []string{"log-format", "log-level"}})
	rest := flagGroup{title: "Flags"}
	c.Flags.VisitAll(func(f *flag.Flag) {
		if !slices.ContainsFunc(groups, func(g flagGroup) bool { return slices.Contains(g.names, f.Name) }) {
			rest.names = append(rest.names, f.Name)
		}
	})
	short := c.common != nil && !c.allHelp
	if short {
		groups = []flagGroup{{"Common flags", c.common}}
	}
	for _, g := range slices.Insert(groups, 0, rest) {
		if len(g.names) > 0 {
			fmt.Fprintf(c.Stdout, "\n%s:\n", g.title)
		}
		for _, name := range g.names {
			f := c.Flags.Lookup(name)
			value, usage := flag.UnquoteUsage(f)
			if !slices.Contains([]string{"", "false", "0", "0s"}, f.DefValue) {
				usage += " (default " + f.DefValue + ")"
			}
			fmt.Fprintf(c.Stdout, "  --%-24s %s\n", strings.TrimSpace(name+" "+value), usage)
		}
	}
	if cmd.Example != "" {
		fmt.Fprintf(c.Stdout, "\nExample:\n  %s %s %s\n", name, cmd.Name, cmd.Example)
	}
	if short {
		fmt.Fprintf(c.Stdout, "\nFor all flags, run: %s help %s\n", name, cmd.Name)
	}
}
