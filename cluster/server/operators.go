package server

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/operators/roster"
)

// addOperator prints nothing but the key to Stdout, so that a script can take it.
func addOperator(c *Call) error {
	file := c.Flags.String("operators", c.program.Config.Operators, "`FILE` with the operators; created if necessary")
	roleName := c.Flags.String("role", "", "`ROLE` of the person: read, moderator, support or admin")
	noKey := c.Flags.Bool("no-key", false, "make no key: NAME is an email address, for which the sign-in proxy vouches")
	args, err := c.Parse(1, 1)
	if err != nil {
		return err
	}
	name, path := text.Value(args[0]), text.Path(*file)
	if path == "" {
		return errors.New("--operators is missing: name the file, such as operators.json")
	}
	role, err := admin.ParseRole(*roleName)
	if err != nil {
		return fmt.Errorf("--%w", err)
	}
	key := ""
	if !*noKey {
		key = roster.NewKey()
	}
	if err := roster.Add(path, name, role, key); err != nil {
		return err
	}
	if *noKey {
		fmt.Fprintf(c.Stderr, "Added %s as %s to %s.\n", name, role, path)
		return nil
	}
	fmt.Fprintf(c.Stderr, "Added %s as %s to %s. Their key is shown only this once:\n", name, role, path)
	_, err = fmt.Fprintln(c.Stdout, key)
	return err
}
