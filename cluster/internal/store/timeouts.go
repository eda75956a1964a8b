package store

import "strings"

// Settings of PostgreSQL that hosted databases use to bound ordinary queries.
const (
	workTimeouts = `'statement_timeout', 'lock_timeout', 'transaction_timeout'`
	idleTimeout  = `'idle_in_transaction_session_timeout'`
)

// liftTimeouts turns timeouts off for a transaction whose duration grows with the data. They return when it ends, so
// other clients of a pooler keep theirs. Unlike SET, it skips unknown settings: transaction_timeout needs version 17.
func (c *conn) liftTimeouts(names ...string) {
	if c.postgres {
		c.exec(`SELECT set_config(name, '0', true) FROM pg_settings WHERE name IN (` + strings.Join(names, ", ") + `)`)
	}
}
