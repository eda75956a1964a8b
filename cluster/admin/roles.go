package admin

import (
	"fmt"
	"slices"
	"strings"
)

// Role is what a caller may do. The admin key has RoleAdmin, and the read-only one RoleRead.
type Role uint8

// Roles, each with the rights of the ones before.
const (
	RoleNone Role = iota
	RoleRead      // sees everything that is no secret
	RoleModerator
	RoleSupport
	RoleAdmin
)

var roleNames = []string{"none", "read", "moderator", "support", "admin"}

func (r Role) String() string { return roleNames[r] }

// ParseRole returns the role that a person has by a name.
func ParseRole(name string) (Role, error) {
	if i := slices.Index(roleNames, name); i > 0 {
		return Role(i), nil
	}
	return 0, fmt.Errorf("role %.64q: want read, moderator, support or admin", name)
}

// operations has the ids of the API's operations, each under its least role.
var operations = [...][]string{
	RoleRead: strings.Fields(`openapi metrics listProblems listNodes getNode listRegions getLobby getStore
		listMatches getMatch getMatchDiagnostics listResults listDeliveries listWorlds getWorld listWorldHistory
		listQueues listTickets explainTicket findPlayers getPlayer getPlayerDiagnostics getBoard listGrantKinds
		listReports getReport listBans`),
	RoleModerator: strings.Fields(`reviewReport closeReport reopenReport watchMatch createReplayLink
		kickPlayer liftKick banPlayer unbanPlayer annulPlayer`),
	RoleSupport: strings.Fields(`sendGrant cancelGrant correctSave annulMatch sendMessage listAudit`),
	RoleAdmin: strings.Fields(`createMatch deleteMatch pauseMatch endMatch sendEvent signTokens getMatchState
		deleteReplay createTicket getTicket deleteTicket acceptTicket declineTicket deletePlayer
		exportWorld exportWorldHistory importWorld restoreWorld resetWorld deleteWorld moveWorld releaseWorldSaves
		retryWorld drainNode undrainNode reloadNode removeDeadNodes`),
}

// LeastRole returns the least role that may call an operation. It is RoleAdmin for one that is not listed.
func LeastRole(operation string) (_ Role, listed bool) {
	for role, ids := range operations {
		if slices.Contains(ids, operation) {
			return Role(role), true
		}
	}
	return RoleAdmin, false
}

// sharedKey returns the OpenAPI document's name for the least shared key that has a role's rights.
func (r Role) sharedKey() string {
	if r > RoleRead {
		return "operate"
	}
	return r.String()
}
