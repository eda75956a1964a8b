package server

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"

	"github.com/overtime-server/overtime/cluster/internal/tools/contract"
)

// checkClients says what the current version of a game would break in clients of earlier ones.
func checkClients(c *Call) error {
	name := c.Flags.String("game", "", "`NAME` of the game to read from a folder; by default its program's first")
	args, err := c.Parse(1, -1)
	if err != nil {
		return err
	}
	released := make([]contract.Contract, len(args))
	for i, arg := range args {
		if released[i], err = c.readContract(arg, *name); err != nil {
			return fmt.Errorf("%s: %v", arg, err) // without the exit code of a game's program
		}
	}
	games, failed := map[string]contract.Contract{}, 0
	for _, old := range released {
		current, known := games[old.Game]
		if !known {
			if current, err = c.currentContract(old.Game); err != nil {
				return fmt.Errorf("the current version: %v", err)
			}
			games[old.Game] = current
		}
		if !c.reportBreaks(old, current, released) {
			failed++
		}
	}
	if failed > 0 {
		return Failure(errors.New("old clients would break: undo these changes, or refuse those clients"))
	}
	return nil
}

// reportBreaks prints the verdict on one old version, and returns whether its clients work or are refused.
func (c *Call) reportBreaks(old, current contract.Contract, released []contract.Contract) (ok bool) {
	say := func(format string, args ...any) { fmt.Fprintln(c.Stdout, escapeControls(fmt.Sprintf(format, args...))) }
	clients, breaks := fmt.Sprintf("clients of %s version %d", old.Game, old.Version), contract.Breaks(old, current)
	refused, keeper := old.Version < current.MinClient, contract.KeptBy(old, current, released)
	finish := refused && keeper != 0
	if refused && !finish {
		say("ok: %s are told to update (Def.MinClient is %d)", clients, current.MinClient)
		return true
	}
	for _, goType := range contract.Unchecked(old, current) {
		say("warning: the constants of %s are not compared: only the overtime command reads them", goType)
	}
	var caveat string
	warn := func(format string, args ...any) {
		say("warning: "+format, args...)
		caveat = "; see the warnings"
	}
	if change := contract.LogicChange(old, current); change != "" {
		warn("%s; installed %s predict with the old logic, and are corrected wherever it differs", change, clients)
	}
	switch {
	case refused:
	case current.LargePayloads && !old.LargePayloads:
		warn("Def.LargePayloads is new; %s are told to update if their library is too old for it", clients)
	case old.LargePayloads && !current.LargePayloads:
		warn("Def.LargePayloads is gone; %s can no longer send long commands", clients)
	}
	switch differs := !refused && contract.StaticDiffers(old, current); {
	case differs && current.Pinned != nil:
		breaks = append(breaks, "static: new matches have another level (Def.Static)")
	case differs:
		warn("the level (Def.Static) has changed; %s that have their own copy show the old one", clients)
	}
	switch {
	case len(breaks) == 0 && finish:
		say("ok: %s finish their matches, and are told to update for the next one%s", clients, caveat)
		return true
	case len(breaks) == 0:
		say("ok: %s work with version %d%s", clients, current.Version, caveat)
		return true
	}
	say("%s would break:", clients)
	for _, line := range breaks {
		say("  %s", line)
	}
	switch {
	case finish:
		say("their running matches must finish on the old nodes: remove %d from Def.Loads, and drain those nodes",
			keeper)
	case current.Version > old.Version:
		say("to refuse them, set Def.MinClient to %d", old.Version+1)
	default:
		say("to refuse them, set Def.Version and Def.MinClient to %d", old.Version+1)
	}
	return false
}

// readContract reads a file, or builds the game in a folder.
func (c *Call) readContract(path, game string) (contract.Contract, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return contract.Contract{}, errors.Unwrap(err)
	case !info.IsDir():
		file, err := os.ReadFile(path)
		if err != nil {
			return contract.Contract{}, errors.Unwrap(err)
		}
		return contract.Parse(file)
	case c.program.Tool == nil:
		return contract.Contract{}, errors.New(`only the overtime command can build a folder; name a file from "types"`)
	}
	return c.printedContract(game, func(types *Call) error {
		_, err := c.program.Tool.Delegate(types, path, "")
		return err
	})
}

// currentContract returns the contract of the program's game, or for a tool, of the game in the current folder.
func (c *Call) currentContract(game string) (contract.Contract, error) {
	return c.printedContract(game, types)
}

// printedContract has run execute the command "types --lang json", and reads its output.
func (c *Call) printedContract(game string, run func(*Call) error) (contract.Contract, error) {
	var out bytes.Buffer
	call := *c
	call.Flags, call.Stdout = flag.NewFlagSet("types", flag.ContinueOnError), &out
	if call.Args = []string{"--lang", "json"}; game != "" {
		call.Args = append(call.Args, "--", game)
	}
	err := run(&call)
	if exit, ok := errors.AsType[*ExitError](err); ok && exit.Err == nil || err == nil && out.Len() == 0 {
		err = errors.New(`its program cannot run "types --lang json"`) // and has said why
	}
	if err != nil {
		return contract.Contract{}, err
	}
	return contract.Parse(out.Bytes())
}
