package loop

// The tests that need package gametest are in package loop_test, because that imports this one.

type (
	Duel  = duel
	Vault = vault
)

var (
	DuelDef    = duelDef
	VaultRules = vaultRules
	Till       = till
	Coach      = coach
)
