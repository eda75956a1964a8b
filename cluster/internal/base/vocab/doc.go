// Package vocab is the vocabulary that the parts of a node share: matches and queries for them, errors, and counters.
// The admin API shows these types, and calls between nodes carry them, so their JSON must stay compatible.
package vocab
