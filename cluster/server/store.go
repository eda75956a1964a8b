package server

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster"
)

// copyStore copies players' progress from one database to another.
func copyStore(c *Call) error {
	args, err := c.Parse(2, 2)
	if err != nil {
		return err
	}
	rows, err := cluster.CopyStore(c.Context, args[0], args[1])
	if err != nil {
		return Failure(err)
	}
	_, err = fmt.Fprintf(c.Stdout, "copied %d rows\n", rows)
	return err
}
