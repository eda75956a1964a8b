// Package address reads the addresses that operators write, and makes those that others are told: of listeners, of this machine, and of the
// WebSocket for players. It also has the table in which rate limits keep their state for each client address.
package address
