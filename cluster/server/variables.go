package server

import (
	"flag"
	"io"
	"regexp"
	"slices"
	"strings"
)

// serviceVariable matches what Kubernetes sets for a service whose name begins with "overtime".
var serviceVariable = regexp.MustCompile(
	`_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT(_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$`)

// unknownVariables returns the OVERTIME_ variables that no command reads, which are usually misspelled. It considers
// all commands, because one env file may serve several.
func (c *Call) unknownVariables() (unknown []string) {
	known := []string{"OVERTIME_ADMIN_KEY", "OVERTIME_ADMIN_READ_KEY"}
	c.Flags.VisitAll(func(f *flag.Flag) {
		known = append(known, variable(f.Name), strings.TrimPrefix(f.Value.String(), "env:"))
	})
	program := *c.program
	program.Flags = nil // defining them again would reset their values
	c = &Call{Process: c.Process, Context: c.Context, Force: c.Force, program: &program}
	commands := c.program.commands()
	if c.program.Tool == nil {
		commands = commands[len(c.program.Commands):] // a game's own command might do its work before it calls Parse
	}
	for _, cmd := range commands {
		call := c.helpCall(&cmd, io.Discard)
		_ = cmd.Run(call) // returns flag.ErrHelp
		call.Flags.VisitAll(func(f *flag.Flag) { known = append(known, variable(f.Name)) })
	}
	for _, e := range c.Env {
		name, value, _ := strings.Cut(e, "=")
		ours := strings.HasPrefix(name, variable("")) && !serviceVariable.MatchString(name)
		if ours && value != "" && !slices.Contains(known, name) {
			unknown = append(unknown, name)
		}
	}
	slices.Sort(unknown)
	return unknown
}
