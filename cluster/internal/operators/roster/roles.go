package roster

import (
	"fmt"
	"slices"
	"strings"
)

// A Role has the rights of those before it.
type Role int

// The roles.
const (
	Read Role = iota
	Moderator
	Support
	Admin
)

var roleNames = []string{"read", "moderator", "support", "admin"}

func (r Role) String() string { return roleNames[r] }

// ParseRole returns the role with a name.
func ParseRole(name string) (Role, error) {
	if i := slices.Index(roleNames, name); i >= 0 {
		return Role(i), nil
	}
	return 0, fmt.Errorf("role %.64q: want read, moderator, support or admin", name)
}

// operations has the ids of the admin API's operations, each under its least role.
var operations = [...][]string{
	Read: strings.Fields(`openapi metrics listProblems listNodes getNode listRegions getLobby getStore
		listMatches getMatch getMatchDiagnostics listResults listDeliveries listWorlds getWorld listWorldHistory
		listQueues listTickets explainTicket findPlayers getPlayer getPlayerDiagnostics getBoard listGrantKinds
		listReports getReport`),
	Moderator: strings.Fields(`reviewReport closeReport reopenReport watchMatch createReplayLink
		kickPlayer banPlayer unbanPlayer annulPlayer`),
	Support: strings.Fields(`sendGrant cancelGrant correctSave annulMatch sendMessage listAudit`),
	Admin: strings.Fields(`createMatch deleteMatch pauseMatch endMatch sendEvent signTokens getMatchState deleteReplay
		createTicket getTicket deleteTicket acceptTicket declineTicket deletePlayer
		exportWorld exportWorldHistory importWorld restoreWorld resetWorld deleteWorld moveWorld releaseWorldSaves
		drainNode undrainNode reloadNode removeDeadNodes`),
}

// LeastRole returns the least role that may call an operation. It is Admin for one that is not listed.
func LeastRole(operation string) (_ Role, listed bool) {
	for role, ids := range operations {
		if slices.Contains(ids, operation) {
			return Role(role), true
		}
	}
	return Admin, false
}

// May reports whether the role may call an operation.
func (r Role) May(operation string) bool {
	least, _ := LeastRole(operation)
	return r >= least
}
