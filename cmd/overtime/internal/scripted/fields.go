package scripted

import (
	"fmt"
	"slices"
	"strings"
)

// The exported fields of cluster.Config, in three lists.
var (
	// mirrored are those that server.ts has under the same name, in lower camel case.
	mirrored = strings.Fields(`Handler Services SignIn OnAuth OnResult OnDelete Boards Bots Durable Queues Players`)

	// derived follow from the game's folder and from the command.
	derived = strings.Fields(`Games Page Rules Runtimes OnStart Version`)

	// flags has the flag of serve that sets each of the others.
	flags = map[string]string{
		"Listen": "listen", "Admin": "admin", "AdminKey": "admin-key-file", "AdminReadKey": "admin-read-key-file",
		"AdminKeyFile": "admin-key-file", "ReadKeyFile": "admin-read-key-file", "Public": "public-url",
		"Origins": "origins", "TLSCert": "tls-cert", "TLSKey": "tls-key", "AdminTLSCert": "admin-tls-cert",
		"AdminTLSKey": "admin-tls-key", "Domains": "domain", "ACMEURL": "acme-url", "ACMEEmail": "acme-email",
		"Data": "data", "SecretFile": "secret-file", "Record": "record", "RecordMaxBytes": "record-max-size",
		"RecordMaxAge": "record-max-age", "ReplayMaxBytes": "replay-max-size", "ReplayMaxAge": "replay-max-age",
		"NoGuests": "guests", "Webhook": "webhook", "Rooms": "rooms", "UnpolledTickets": "unpolled-tickets",
		"Store": "store", "NewStore": "new-store", "Gossip": "gossip", "ClusterName": "cluster-name",
		"Advertise": "advertise", "AdvertiseLink": "advertise-link", "Join": "join", "Link": "link",
		"Region": "region", "Zone": "zone", "Proxy": "route", "NoCompression": "no-compression",
		"TrustedProxies": "proxies", "ProxyHeader": "proxy-header", "TwoNodes": "two-nodes",
		"NoForcedRecovery": "no-forced-recovery", "ConfirmFormat": "confirm-format", "GuestExpiry": "guest-expiry",
		"History": "history", "MaxMatches": "max-matches", "MaxWorlds": "max-worlds", "MaxPlayers": "max-players",
		"ReservedCores": "reserved-cores", "MaxRedundant": "max-redundant", "PlayerRate": "player-rate",
		"AdminRate": "admin-rate", "EmptyAfter": "empty-after", "SeatHold": "seat-hold", "StopWithin": "grace",
		"AddressRate": "address-rate", "AddressCodes": "address-codes", "AddressMatches": "address-matches",
		"Log": "log-level", "Operators": "operators",
	}
)

// unmirrored returns the error for a field of server(...) that is not mirrored.
func unmirrored(name string) error {
	is := func(field string) bool { return strings.EqualFold(field, name) }
	for field, flag := range flags {
		if is(field) {
			return fmt.Errorf("%s is not a field of server(...): set it with the flag --%s", name, flag)
		}
	}
	if slices.ContainsFunc(derived, is) && !is("OnStart") { // the module itself runs at the start
		return fmt.Errorf("%s follows from the game's folder; remove it from server(...)", name)
	}
	var all []string
	for _, field := range mirrored {
		all = append(all, strings.ToLower(field[:1])+field[1:])
	}
	return fmt.Errorf("server(...) has no field %.64q, but only %s", name, strings.Join(all, ", "))
}
