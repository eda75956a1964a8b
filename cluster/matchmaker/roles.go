package matchmaker

import (
	"maps"
	"slices"
)

const (
	maxRoles     = 8
	maxRoleSeats = 127 // of one role in one team
)

func checkRoles(roles map[string]int, teams shape) error {
	if len(roles) == 0 {
		return nil
	}
	names := slices.Sorted(maps.Keys(roles))
	if err := checkNames("roles", names, maxRoles); err != nil {
		return err
	}
	total := 0
	for _, name := range names {
		if n := roles[name]; n < 1 || n > maxRoleSeats {
			return wrong("roles."+name, "is %d, must be 1 to %d", n, maxRoleSeats)
		}
		total += roles[name]
	}
	if teams == nil {
		return wrong("roles", "requires size, the total number of players")
	}
	for _, n := range teams {
		if n != total {
			return wrong("roles", "add up to %d seats, but a team has %d", total, n)
		}
	}
	return nil
}
